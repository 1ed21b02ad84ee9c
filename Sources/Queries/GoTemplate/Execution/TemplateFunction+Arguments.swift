/// Go's rules for the number and the types of arguments.
extension TemplateFunction {
    /// - Precondition: ``countError(_:arguments:isPiped:)`` has accepted so many arguments.
    func parameter(_ index: Int) -> Parameter { index < parameters.count ? parameters[index] : rest ?? .any }

    /// Nil if it takes so many arguments, besides the value of a pipeline.
    func countError(_ name: String, arguments: Int, isPiped: Bool) -> String? {
        let count = arguments + (isPiped ? 1 : 0)
        if rest != nil {
            return count >= parameters.count ? nil : "wrong number of args for \(name): want at least \(parameters.count) got \(arguments)"
        }
        return count == parameters.count ? nil : "wrong number of args for \(name): want \(parameters.count) got \(count)"
    }
}

extension TemplateFunction.Parameter {
    /// Go converts no value to the type of a parameter.
    func accepts(_ value: TemplateValue) -> Bool {
        switch value {
        case .text: self == .string || self == .any
        case .bool: self == .bool || self == .any
        case .integer(_, .int): self == .int || self == .any
        case .integer(_, .duration): self == .duration || self == .any
        case .float: self == .float || self == .any
        case .time: self == .time || self == .any
        case .location: self == .location || self == .any
        default: self == .any
        }
    }

    /// The error for a value that it does not accept.
    func mismatch(_ value: TemplateValue) -> String {
        if case .null = value { return "invalid value; expected \(rawValue)" }
        return "wrong type for value; expected \(rawValue); got \(value.typeName)"
    }

    /// A literal takes the type of its parameter.
    func value(ofLiteral operand: TemplateOperand) throws(TemplateFunction.Failure) -> TemplateValue {
        typealias Failure = TemplateFunction.Failure
        switch (self, operand) {
        case (.any, .null): return .null
        case (_, .null): throw Failure("cannot assign nil to \(rawValue)")
        case (.any, .string(_, _, let bytes)), (.string, .string(_, _, let bytes)): return .text(bytes)
        case (.any, .bool(_, let value)), (.bool, .bool(_, let value)): return .bool(value)
        case (.any, .number(_, let number)):
            if number.prefersFloat, let value = number.float { return .float(value) }
            guard let value = number.int else { throw Failure("\(number.text) overflows int") }
            return .integer(value, .int)
        case (.int, .number(_, let number)), (.duration, .number(_, let number)):
            guard let value = number.int else { throw Failure("expected integer; found \(operand.text)") }
            return .integer(value, self == .int ? .int : .duration)
        case (.float, .number(_, let number)):
            guard let value = number.float ?? number.int.map({ Double($0) }) else { throw Failure("expected float; found \(operand.text)") }
            return .float(value)
        case (.string, _): throw Failure("expected string; found \(operand.text)")
        case (.bool, _): throw Failure("expected bool; found \(operand.text)")
        case (.int, _), (.duration, _): throw Failure("expected integer; found \(operand.text)")
        case (.float, _): throw Failure("expected float; found \(operand.text)")
        case (.any, _), (.time, _), (.location, _): throw Failure("can't handle \(operand.text) for arg of type \(rawValue)")
        }
    }
}

extension TemplateOperand {
    var isLiteral: Bool {
        switch self {
        case .null, .bool, .number, .string: true
        case .dot, .field, .variable, .identifier, .pipe, .chain: false
        }
    }
}
