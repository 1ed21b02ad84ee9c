import LineStages
import LogModel
import LogQL
import LogScan

/// Counts errors by variant, and folds floods of variants into families before they fill memory.
struct ErrorTally {
    private static let unfoldedMax = 8192

    private(set) var rows: [ErrorKey: ErrorRow] = [:]
    private var nextFold = unfoldedMax
    private let resolutions: ErrorResolutions
    private let context: QueryContext

    init(resolutions: ErrorResolutions, context: QueryContext) {
        self.resolutions = resolutions
        self.context = context
    }

    /// - Parameter name: gives the counts an entry of their own in the result cache.
    mutating func count(
        _ query: LogQuery, in time: TimeRange, as name: String = "counts"
    ) async throws(QueryError) {
        let scan = try ErrorScan(query, context: context)
        let grid = TrendGrid(time)
        // Resolved families decide how a period with a flood is folded.
        let families = resolutions.marks.keys.filter { $0.family != nil && resolutions[$0] != nil }
        let text = families.sorted().reduce("\(name) \(query)") { "\($0) \($1.query)" }
        guard grid.grain > 1, scan.isCacheable, let cache = ErrorRowCache(text, on: grid, context)
        else { return try await count(scan, in: time, on: grid) }

        let periods = Self.settledPeriods(of: time, on: grid, cache.history)
        var settled = cache.unchangedRows().filter { periods.contains($0.key) }
        var reserved = 0
        defer { context.release(reserved) }
        for period in periods {
            if settled[period] == nil {
                var part = ErrorTally(resolutions: resolutions, context: context)
                try await part.count(scan, in: period, on: grid)
                settled[period] = Array(part.rows.values)
                reserved += part.rows.count * ErrorRow.bytes
            }
            for row in settled[period] ?? [] { try add(row) }
        }
        cache.keep(settled)
        for edge in time.gaps(between: periods) { try await count(scan, in: edge, on: grid) }
    }

    /// Leaves out what moves with the clock: the range's edges, new lines and the ends of retention.
    private static func settledPeriods(
        of time: TimeRange, on grid: TrendGrid, _ history: SnapshotHistory
    ) -> [TimeRange] {
        let last = min(time.end - 1, history.now).saturatingSubtract(grid.grain)
        let inner = TimeRange(start: grid.cell(of: time.start).end, end: grid.cell(of: last).start)
        return inner.gaps(between: history.version.expiries.map { grid.cell(of: $0) })
    }

    private mutating func count(
        _ scan: ErrorScan, in time: TimeRange, on grid: TrendGrid
    ) async throws(QueryError) {
        try await scan.forEachEntry(in: time, stepEnd: grid.lastTime(ofPartAt:)) {
            (key, title, version, entry) throws(QueryError) in
            try add(ErrorRow(key, title: title, version: version, entry: entry, on: grid))
        }
    }

    /// Adds the groups of the stored summaries within a time, each with the count 1. Returns the
    /// periods that those cover.
    mutating func addSummaries(
        matching matchers: [Matcher], in time: TimeRange
    ) throws(QueryError) -> [TimeRange] {
        var periods: [TimeRange] = []
        var failure: QueryError?
        try context.forEachErrorSummary(matching: matchers, within: [time]) { period, summary in
            guard failure == nil, summary.titles.count == summary.entries.count else { return }
            periods.append(period)
            do throws(QueryError) {
                for row in ErrorRow.rows(of: summary) { try add(row) }
            } catch { failure = error }
        }
        if let failure { throw failure }
        return periods
    }

    mutating func add(_ row: ErrorRow) throws(QueryError) {
        if let known = rows.index(forKey: row.key) { return rows.values[known].add(row) }
        try context.reserve(ErrorRow.bytes)
        rows[row.key] = row
        if rows.count >= nextFold { fold() }
    }

    /// - Parameter others: groups of another time, which count towards a flood too.
    mutating func fold(with others: [ErrorKey] = []) {
        let countBefore = rows.count
        for (service, keys) in Dictionary(grouping: Array(rows.keys) + others, by: \.service) {
            let known = resolutions.families(of: service).union(keys.compactMap(\.family))
            if known.isEmpty && keys.count < ErrorFamily.membersMin { continue }
            let families = ErrorFamily.fold(keys.map(\.variant), known: known)
            for key in keys {
                guard let family = families[key.variant], let row = rows.removeValue(forKey: key)
                else { continue }
                let folded = ErrorKey(service: service, family: family)
                rows[folded, default: ErrorRow(folded)].add(row)
            }
        }
        context.release((countBefore - rows.count) * ErrorRow.bytes)
        nextFold = 2 * rows.count + Self.unfoldedMax
    }
}
