import LogModel
import LogQL

extension Query {
    /// Parses the LogQL of a search box, where a range may be a variable of Grafana such as
    /// `[$__auto]`. Such a range becomes `variableSeconds`, which is below 100.
    public init(typed text: String, variableSeconds: Int64 = 60) throws(SyntaxError) {
        let range = variableSeconds * Int64.nanosecondsPerSecond
        self = try Query(parsing: Self.fillingVariables(in: text, step: range, range: range))
    }

    /// Replaces `[$__range]` by the range, and `[$__auto]` and its synonyms by the step. Strings and
    /// comments stay. All durations are nanoseconds.
    ///
    /// - Parameter offset: is added after each step that has no offset.
    public static func fillingVariables(
        in text: String, step: Int64, range: Int64, offset: Int64 = 0
    ) -> String {
        guard text.contains("$__") else { return text }
        let token =
            /"(?:[^"\\]|\\.)*+"?|`[^`]*+`?|#.*+|\[\s*+\$__(auto|interval|rate_interval|range)\s*+\]/
        let ownOffset = /(?:\s|#.*+)*+(?i:offset)/
        return text.replacing(token.matchingSemantics(.unicodeScalar)) { match -> String in
            guard let name = match.1 else { return String(match.0) }
            let isStep = name != "range"
            let filled = "[\(max(1, (isStep ? step : range) / 1_000_000))ms]"
            let rest = text[match.range.upperBound...]
            if isStep, offset > 0, rest.prefixMatch(of: ownOffset) == nil {
                return "\(filled) offset \(offset)ns"
            }
            // The padding keeps the positions in error messages.
            return filled + String(repeating: " ", count: max(0, match.0.count - filled.count))
        }
    }
}
