import LogQL
import LogScan

/// A line filter as storage understands it.
enum LineConditions {
    static func condition(_ filter: LineFilter) -> LineCondition {
        let alternatives = filter.alternatives.map { operand(filter.operation, $0) }
        return LineCondition(
            .some(alternatives.map(\.factors)), isExact: alternatives.allSatisfy(\.isExact), isNegative: filter.operation.isNegative)
    }

    /// Returns what proves a match although the condition is not exact; nil: nothing does.
    static func sufficientFactors(_ filter: LineFilter) -> LineFactors? {
        guard [.matches, .notMatches].contains(filter.operation), case .text(let pattern)? = filter.alternatives.first else { return nil }
        return CaseVariants.commonSpellings(of: String(decoding: pattern, as: UTF8.self))
    }

    /// More alternatives cost more than they rule out.
    private static let octetsMax = 16

    /// An IPv4 address has one spelling, so a line has the octets that all addresses of the pattern begin with.
    static func factors(_ pattern: IPPattern) -> LineFactors {
        guard pattern.isVersion4 else { return .anything }
        var prefix = ""
        for shift in stride(from: 24, through: 0, by: -8) {
            let octets = UInt8(truncatingIfNeeded: pattern.lowest >> shift)...UInt8(truncatingIfNeeded: pattern.highest >> shift)
            let end = shift > 0 ? "." : ""
            if octets.count > octetsMax { break }
            if octets.count > 1 { return .some(octets.map { .needle(LineNeedle(Array("\(prefix)\($0)\(end)".utf8))) }) }
            prefix += "\(octets.lowerBound)\(end)"
        }
        return prefix.isEmpty ? .anything : .needle(LineNeedle(Array(prefix.utf8)))
    }

    private static func operand(_ operation: LineFilter.Operation, _ operand: LineFilter.Operand) -> (factors: LineFactors, isExact: Bool) {
        let bytes: [UInt8]
        switch operand {
        case .text(let text): bytes = text
        case .ip(let text): return (IPPattern(parsing: text).map(factors) ?? .anything, false)
        }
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
