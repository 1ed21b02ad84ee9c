import LogQL

extension Query {
    /// Parses the LogQL of a search box, where a range may be a variable of Grafana such as
    /// `[$__auto]`. Such a range becomes a minute.
    public init(typed text: String) throws(SyntaxError) {
        do {
            self = try Query(parsing: text)
        } catch {
            // The padding keeps the positions in error messages.
            let filled = text.replacing(/\[\s*+\$__(?:auto|interval|rate_interval|range)\s*+\]/) {
                "[1m]" + String(repeating: " ", count: $0.0.count - "[1m]".count)
            }
            self = try Query(parsing: filled)
        }
    }
}
