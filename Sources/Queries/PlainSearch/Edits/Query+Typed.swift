import LogQL

extension Query {
    /// Parses the LogQL of a search box, where a range may be a variable of Grafana such as
    /// `[$__auto]`. Such a range becomes `variableRange`, which has at most 7 characters.
    public init(typed text: String, variableRange: String = "1m") throws(SyntaxError) {
        do {
            self = try Query(parsing: text)
        } catch {
            let range = "[\(variableRange)]"
            // The padding keeps the positions in error messages.
            let filled = text.replacing(/\[\s*+\$__(?:auto|interval|rate_interval|range)\s*+\]/) {
                range + String(repeating: " ", count: $0.0.count - range.count)
            }
            self = try Query(parsing: filled)
        }
    }
}
