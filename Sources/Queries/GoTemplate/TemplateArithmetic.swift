import LogModel

/// A template that only computes with numeric fields and constants. It is evaluated for many rows at once, one function after the other.
///
///     {{ divf .bytes .duration_ms }}
///     {{ sub .end .start | mulf 0.001 }}
public struct TemplateArithmetic: Sendable {
    private indirect enum Expression {
        case field(Int)
        case constant(Double)
        case call(Function, [Expression])
    }

    /// Each computes as the ``TemplateFunction`` of its name does.
    private enum Function: String {
        case int, add, sub, mul, div, mod, min, max
        case float64, minf, maxf, ceil, floor
        case addf, subf, mulf, divf

        var arity: ClosedRange<Int> {
            switch self {
            case .int, .float64, .ceil, .floor: 1...1
            case .sub, .div, .mod: 2...2
            default: 1...TemplateArithmetic.sizeMax
            }
        }
    }

    /// Of the operands, which bounds the depth and the memory of an evaluation.
    private static let sizeMax = 32

    /// The names of its fields, in the order of the columns that ``values(of:)`` takes.
    public private(set) var fields: [String] = []
    private var root = Expression.constant(0)
    private var size = 0

    /// Nil if the nodes do anything else.
    init?(_ nodes: [TemplateNode]) {
        guard nodes.count == 1, case .action(let pipe) = nodes[0], let root = expression(.pipe(pipe)), !fields.isEmpty else { return nil }
        self.root = root
    }

    private mutating func expression(_ operand: TemplateOperand) -> Expression? {
        size += 1
        guard size <= Self.sizeMax else { return nil }
        switch operand {
        case .field(_, let names, _) where names.count == 1:
            let name = String(decoding: names[0], as: UTF8.self)
            if !fields.contains(name) { fields.append(name) }
            return fields.firstIndex(of: name).map(Expression.field)
        case .number(_, let number):
            guard let value = number.int.map(Double.init) ?? number.float, abs(value) < Double(GoDecimal.exactIntegerLimit) else {
                return nil
            }
            return .constant(value)
        case .pipe(var pipe) where pipe.declarations.isEmpty:
            guard var operands = pipe.commands.popLast()?.arguments else { return nil }
            if !pipe.commands.isEmpty { operands.append(.pipe(pipe)) }
            guard case .identifier(_, let name, _)? = operands.first else { return operands.count == 1 ? expression(operands[0]) : nil }
            guard let function = Function(rawValue: name), function.arity.contains(operands.count - 1) else { return nil }
            let arguments = operands.dropFirst().compactMap { expression($0) }
            return arguments.count == operands.count - 1 ? .call(function, arguments) : nil
        default: return nil
        }
    }

    /// Returns the number that the template writes for each row; NaN where it fails, or only the template can tell.
    ///
    /// - Parameter columns: by field, equally long. No value is written with leading zeros, which would make it octal.
    public func values(of columns: [[ScaledInteger]]) -> [Double] {
        precondition(columns.count == fields.count && columns.allSatisfy { $0.count == columns[0].count })
        var rows = Rows(columns: columns, isUnknown: Array(repeating: false, count: columns[0].count))
        var values = rows.floats(root)
        for row in values.indices where rows.isUnknown[row] { values[row] = .nan }
        return values
    }

    /// Evaluates expressions as the type that a function converts its arguments to.
    private struct Rows {
        let columns: [[ScaledInteger]]
        var isUnknown: [Bool]

        mutating func integers(_ expression: Expression) -> [Int64] {
            switch expression {
            case .call(.int, let arguments), .call(.add, let arguments): fold(arguments.map { integers($0) }, &+)
            case .call(.sub, let arguments): fold(arguments.map { integers($0) }, &-)
            case .call(.mul, let arguments): fold(arguments.map { integers($0) }, &*)
            case .call(.min, let arguments): fold(arguments.map { integers($0) }, Swift.min)
            case .call(.max, let arguments): fold(arguments.map { integers($0) }, Swift.max)
            case .call(.div, let arguments):
                fold(arguments.map { integers($0) }) { $1 == 0 ? nil : $0.dividedReportingOverflow(by: $1).partialValue }
            case .call(.mod, let arguments):
                fold(arguments.map { integers($0) }) { $1 == 0 ? nil : $0.remainderReportingOverflow(dividingBy: $1).partialValue }
            case .field(let field): map(columns[field], or: 0) { WideDecimal($0).truncated }
            default: map(floats(expression), or: 0) { Int64(exactly: $0.rounded(.towardZero)) }
            }
        }

        mutating func floats(_ expression: Expression) -> [Double] {
            switch expression {
            case .constant(let value): Array(repeating: value, count: isUnknown.count)
            case .field: map(decimals(expression), or: 0) { $0.double }
            case .call(.float64, let arguments): floats(arguments[0])
            case .call(.ceil, let arguments): floats(arguments[0]).map { $0.rounded(.up) }
            case .call(.floor, let arguments): floats(arguments[0]).map { $0.rounded(.down) }
            case .call(.minf, let arguments): fold(arguments.map { floats($0) }, Swift.min)
            case .call(.maxf, let arguments): fold(arguments.map { floats($0) }, Swift.max)
            case .call(.addf, let arguments): map(fold(arguments.map { decimals($0) }) { $0.adding($1) }, or: 0) { $0.double }
            case .call(.subf, let arguments): map(fold(arguments.map { decimals($0) }) { $0.adding($1.negated) }, or: 0) { $0.double }
            case .call(.mulf, let arguments): map(fold(arguments.map { decimals($0) }) { $0.multiplied(by: $1) }, or: 0) { $0.double }
            case .call(.divf, let arguments): map(fold(arguments.map { decimals($0) }) { $0.divided(by: $1) }, or: 0) { $0.double }
            case .call: integers(expression).map { Double($0) }
            }
        }

        /// Each is the shortest decimal of the argument as a Double.
        private mutating func decimals(_ expression: Expression) -> [WideDecimal] {
            switch expression {
            case .field(let field):
                return map(columns[field], or: .zero) { $0.digits.magnitude < GoDecimal.exactIntegerLimit ? WideDecimal($0) : nil }
            case .constant(let value):
                let decimal = WideDecimal(value)
                return map(isUnknown, or: .zero) { _ in decimal }
            case .call: return map(floats(expression), or: .zero) { WideDecimal($0) }
            }
        }

        @inline(__always)
        private mutating func map<Input, Output>(_ values: [Input], or filler: Output, _ convert: (Input) -> Output?) -> [Output] {
            values.indices.map { row in
                if let converted = convert(values[row]) { return converted }
                isUnknown[row] = true
                return filler
            }
        }

        @inline(__always)
        private mutating func fold<Value>(_ arguments: [[Value]], _ step: (Value, Value) -> Value?) -> [Value] {
            var totals = arguments[0]
            for argument in arguments.dropFirst() {
                for row in totals.indices {
                    if let next = step(totals[row], argument[row]) { totals[row] = next } else { isUnknown[row] = true }
                }
            }
            return totals
        }
    }
}
