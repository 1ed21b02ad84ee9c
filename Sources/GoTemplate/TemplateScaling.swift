/// A template that only multiplies or divides one field by a whole number, as a change of units does. Query planners use it.
///
///     {{ divf .duration_ms 1000 }}
public struct TemplateScaling: Sendable {
    private let multiplier: Int64
    private let divisor: Int64
    /// The most digits that a field may have after its point, so that `divf` does not round the quotient.
    private let scaleMax: Int

    /// Nil if the nodes do anything else, or if quotients can have infinitely many digits.
    init?(_ nodes: [TemplateNode]) {
        guard nodes.count == 1, case .action(let pipe) = nodes[0], pipe.declarations.isEmpty, pipe.commands.count == 1 else { return nil }
        let arguments = pipe.commands[0].arguments
        guard arguments.count == 3, case .identifier(_, let function, _) = arguments[0] else { return nil }
        guard case .field(_, let names, _) = arguments[1], names.count == 1, case .number(_, let number) = arguments[2] else { return nil }
        guard let factor = number.int, factor > 0, factor < GoDecimal.exactIntegerLimit else { return nil }
        switch function {
        case "mulf":
            multiplier = factor
            divisor = 1
            scaleMax = GoDecimal.divisionDigits
        case "divf":
            guard let digits = Self.fractionDigits(ofInverseOf: factor) else { return nil }
            multiplier = 1
            divisor = factor
            scaleMax = GoDecimal.divisionDigits - digits
        default: return nil
        }
    }

    /// The number that the template writes for a field of `digits / 10^scale`; nil if only the template can tell.
    public func value(digits: Int64, scale: Int) -> Double? {
        guard scale <= scaleMax else { return nil }
        guard let numerator = Self.exactProduct(digits, multiplier),
            let denominator = Self.exactProduct(Int64(GoDecimal.powersOfTen[scale]), divisor)
        else { return nil }
        // The decimal result is exact, and so are both operands: either way it is rounded once.
        return numerator / denominator
    }

    private static func exactProduct(_ first: Int64, _ second: Int64) -> Double? {
        let (product, overflows) = first.multipliedReportingOverflow(by: second)
        return overflows || product.magnitude >= GoDecimal.exactIntegerLimit ? nil : Double(product)
    }

    /// The digits after the point of `1 / number`; nil if they are more than a division gives.
    private static func fractionDigits(ofInverseOf number: Int64) -> Int? {
        GoDecimal.powersOfTen[...GoDecimal.divisionDigits].firstIndex { $0.isMultiple(of: UInt64(number)) }
    }
}
