/// A template that only multiplies or divides one field by positive constants, as a change of units does. Query planners use it.
///
///     {{ divf .bytes 1024 1024 }}
///     {{ .duration_ms | mulf 0.001 }}
public struct TemplateScaling: Sendable {
    /// `coefficient / 10^scale`, with the arithmetic of ``GoDecimal`` while the coefficient fits.
    private struct Decimal {
        var coefficient: UInt128
        var scale: Int

        func multiplied(by factor: UInt64, scale added: Int) -> Decimal? {
            let (product, overflows) = coefficient.multipliedReportingOverflow(by: UInt128(factor))
            return overflows ? nil : Decimal(coefficient: product, scale: scale + added)
        }

        /// The same value with so many more digits after the point.
        func padded(by digits: Int) -> Decimal? {
            GoDecimal.powersOfTen.indices.contains(digits) ? multiplied(by: GoDecimal.powersOfTen[digits], scale: digits) : nil
        }

        func divided(by divisor: Constant) -> Decimal? {
            let digits = GoDecimal.divisionDigits
            if let inverse = divisor.inverse, scale + inverse.scale <= digits {
                return multiplied(by: inverse.coefficient, scale: inverse.scale)
            }
            guard let dividend = padded(by: digits + divisor.scale - scale) else { return nil }
            let (quotient, remainder) = dividend.coefficient.quotientAndRemainder(dividingBy: UInt128(divisor.coefficient))
            return Decimal(coefficient: 2 * remainder >= divisor.coefficient ? quotient + 1 : quotient, scale: digits)
        }
    }

    private struct Constant: Sendable {
        let coefficient: UInt64
        let scale: Int
        /// Nil if it has too many digits.
        let inverse: (coefficient: UInt64, scale: Int)?

        init?(_ operand: TemplateOperand) {
            guard case .number(_, let number) = operand, let value = number.int.map(Double.init) ?? number.float else { return nil }
            guard let (coefficient, exponent) = (try? GoDecimal(value))?.positiveWord else { return nil }
            self.coefficient = coefficient
            scale = -exponent
            let digits = GoDecimal.powersOfTen.firstIndex { $0.isMultiple(of: coefficient) }
            inverse = digits.map { (GoDecimal.powersOfTen[$0] / coefficient, $0 + exponent) }
        }
    }

    private let constants: [Constant]
    private let divides: Bool

    /// Nil if the nodes do anything else.
    init?(_ nodes: [TemplateNode]) {
        guard nodes.count == 1, case .action(let pipe) = nodes[0] else { return nil }
        if Self.isField(.pipe(pipe)) {
            constants = []
            divides = false
            return
        }
        guard pipe.declarations.isEmpty, let call = pipe.commands.last, case .identifier(_, let function, _)? = call.arguments.first
        else { return nil }
        var operands = Array(call.arguments.dropFirst())
        if pipe.commands.count > 1 {
            var piped = pipe
            piped.commands.removeLast()
            operands.append(.pipe(piped))
        }
        divides = function == "divf"
        guard let field = operands.firstIndex(where: Self.isField), function == "mulf" || divides && field == 0 else { return nil }
        operands.remove(at: field)
        constants = operands.compactMap(Constant.init)
        guard constants.count == operands.count else { return nil }
    }

    /// `.name` or `(float64 .name)`.
    private static func isField(_ operand: TemplateOperand) -> Bool {
        if case .field(_, let names, _) = operand { return names.count == 1 }
        guard case .pipe(let pipe) = operand, pipe.declarations.isEmpty, pipe.commands.count == 1 else { return false }
        var arguments = pipe.commands[0].arguments[...]
        if case .identifier(_, "float64", _)? = arguments.first { arguments.removeFirst() }
        return arguments.count == 1 && arguments.allSatisfy(isField)
    }

    /// The number that the template writes for a field of `digits / 10^scale`; nil if only the template can tell.
    public func value(digits: Int64, scale: Int) -> Double? {
        // The template reads the field as a Double.
        guard digits.magnitude < GoDecimal.exactIntegerLimit else { return nil }
        var result = Decimal(coefficient: UInt128(digits.magnitude), scale: scale)
        for constant in constants {
            let next = divides ? result.divided(by: constant) : result.multiplied(by: constant.coefficient, scale: constant.scale)
            guard let next else { return nil }
            result = next
        }
        guard let result = result.padded(by: max(0, -result.scale)), result.scale < GoDecimal.powersOfTen.count else { return nil }
        let magnitude = GoDecimal.nearestDouble(result.coefficient, over: GoDecimal.powersOfTen[result.scale])
        return digits < 0 && magnitude != 0 ? -magnitude : magnitude
    }
}
