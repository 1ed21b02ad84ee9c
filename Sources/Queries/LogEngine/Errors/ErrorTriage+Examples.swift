import LogModel
import LogQL
import LogScan

extension ErrorTriage {
    /// Other errors may share the timestamp of an example.
    private static let linesPerExample = 8

    /// Returns the rows with their last and first lines in the range.
    func withExamples(
        _ rows: some Sequence<ErrorRow>, matching matchers: [Matcher] = []
    ) async throws(QueryError) -> [ErrorRow] {
        var rows = Array(rows)
        if rows.isEmpty { return [] }
        let cache = ErrorRowCache("examples \(LogQuery(matchers: matchers))", context)
        let known = cache?.unchangedRows() ?? [:]
        for (index, row) in rows.enumerated() {
            let cached = known[row.instants]?.first { $0.newest == row.newest }
            rows[index].example = cached?.example
            rows[index].firstExample = cached?.firstExample
        }
        if !scope.isPlain { try await readExamples(of: &rows, matching: matchers) }
        for (index, row) in rows.enumerated() {
            var (newest, any) = (row.newest.query, row.key.query)
            newest.matchers += matchers
            any.matchers += matchers
            if row.example == nil {
                rows[index].example = try await line(of: newest, at: row.inRange.last)
            }
            if row.firstExample == nil {
                rows[index].firstExample = try await line(of: any, at: row.inRange.first)
            }
        }
        cache?.keep(Dictionary(grouping: rows, by: \.instants))
        return rows
    }

    /// Reads the missing examples in one scan, unless too many errors have their timestamps.
    private func readExamples(
        of rows: inout [ErrorRow], matching matchers: [Matcher]
    ) async throws(QueryError) {
        let missing = rows.indices.filter { rows[$0].example == nil }
        let byTime = Dictionary(grouping: missing) { rows[$0].inRange.last }
        let byFirstTime = Dictionary(grouping: missing) { rows[$0].inRange.first }
        let times = Set(byTime.keys).union(byFirstTime.keys).sorted()
        guard let first = times.first, let last = times.last else { return }
        let services = Matcher(services: missing.map { rows[$0].key.service })
        let request = LogQueryRequest(
            query: LogQuery(matchers: matchers + [services]).errorVariants,
            time: TimeRange(first: first, last: last),
            limit: 2 * Self.linesPerExample * missing.count, direction: .backward)
        var bytes = 0
        try await context.forEachLine(of: request, at: times) { line in
            let key = ErrorKey(
                service: line.labels[ErrorLabel.service] ?? "",
                fingerprint: line.entry.parsed[ErrorLabel.fingerprint] ?? "",
                variant: line.entry.parsed[ErrorLabel.variant] ?? "")
            for index in byTime[line.entry.time] ?? []
            where rows[index].example == nil && rows[index].newest == key {
                rows[index].example = line
                bytes += line.byteCount
            }
            for index in byFirstTime[line.entry.time] ?? []
            where rows[index].firstExample == nil && rows[index].key.covers(key) {
                rows[index].firstExample = line
                bytes += line.byteCount
            }
        }
        try context.reserve(bytes)
    }
}

extension ErrorRow {
    fileprivate var instants: TimeRange { TimeRange(first: inRange.first, last: inRange.last) }
}
