import LogQL
import LogScan

/// A line filter as storage understands it.
enum LineConditions {
    static func condition(_ filter: LineFilter) -> LineCondition {
        let alternatives = filter.alternatives.map { operand(filter.operation, $0) }
        return LineCondition(
            .some(alternatives.map(\.factors)), isExact: alternatives.allSatisfy(\.isExact), isNegative: filter.operation.isNegative)
    }

    private static func operand(_ operation: LineFilter.Operation, _ operand: LineFilter.Operand) -> (factors: LineFactors, isExact: Bool) {
        guard case .text(let bytes) = operand else { return (.anything, false) }
        switch operation {
        case .contains, .notContains: return (bytes.isEmpty ? .anything : .needle(LineNeedle(bytes)), true)
        case .matches, .notMatches:
            let regex = RegexFactors(String(decoding: bytes, as: UTF8.self))
            return (regex.factors, regex.isExact)
        case .pattern, .notPattern:
            let pattern = PatternText(parsing: bytes)
            if pattern.consecutiveFault != nil { return (.anything, false) }
            // An empty pattern matches empty lines only: nothing that a line must hold.
            return (
                .every(
                    pattern.parts.map { part in
                        if case .literal(let literal) = part { .needle(LineNeedle(literal)) } else { .anything }
                    }), false
            )
        }
    }
}
