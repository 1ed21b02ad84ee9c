import LogModel
import LogQL
import PlainSearch

extension AlertCondition {
    /// The search with the window in the place of Grafana's variables.
    var searchInWindow: String {
        guard search.contains("$__") else { return search }
        let variable = /\[\s*\$__(?:auto|interval|rate_interval|range)\s*\]/
        return search.replacing(variable, with: "[\(DurationText.prometheus(window))]")
    }

    /// The table that has its values.
    var table: StatsSearch {
        var clause = measure
        if !by.isEmpty { clause += " by " + by.joined(separator: ", ") }
        if !filter.isEmpty { clause += " | filter " + filter }
        return StatsSearch(lines: search, clause: clause)
    }

    /// Moves the parts of a `stats` clause from the search to their own keys, and spells out the
    /// measure.
    mutating func normalize(hasServiceNames: Bool) throws(SyntaxError) {
        measure = measure.trimmingSpaces()
        filter = filter.trimmingSpaces()
        if let stats = StatsSearch(search) {
            let (clause, typed) = try stats.parsed(hasServiceNames: hasServiceNames)
            take(clause, typed)
        }
        if measure.isEmpty { measure = "count()" }
        guard let kind = ErrorRate.Kind(rawValue: measure) else { return }
        let rate = ErrorRate(kind, of: search)
        search = rate.lines
        measure = rate.measure.text
    }

    private mutating func take(_ clause: StatsClause, _ typed: TypedClause) {
        search = typed.lines
        // A histogram has no single value to compare.
        if measure.isEmpty, let buckets = clause.buckets { measure = "p95(\(buckets.field))" }
        let chosen = zip(typed.measures, clause.measures).first {
            ["", $0.text, $1.name].contains(measure)
        }
        if let (column, _) = chosen { measure = typed.expanded(column).text }
        if by.isEmpty {
            by = zip(clause.groups, typed.groups).filter { $0.0.field != clause.buckets?.field }
                .map(\.1)
        }
        var filters = clause.buckets == nil ? typed.filters.map { typed.expanded($0).text } : []
        if !filter.isEmpty { filters.append(filter) }
        filter = filters.map { filters.count > 1 ? "(\($0))" : $0 }.joined(separator: " and ")
    }
}
