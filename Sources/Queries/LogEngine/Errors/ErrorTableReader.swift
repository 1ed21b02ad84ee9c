import LogModel
import LogQL
import LogScan

/// Reads the ``ErrorTable``s of many periods at once. A table has all groups, or only the needed
/// ones if all would crowd the result cache.
struct ErrorTableReader {
    private let matchers: [Matcher]
    private let keys: Set<ErrorKey>
    private let needed: ErrorKeySet
    private let areWhole: Bool
    private let context: QueryContext
    private let groupsMax: Int

    init(
        _ matchers: [Matcher], needing keys: Set<ErrorKey>, areWhole: Bool, _ context: QueryContext
    ) {
        self.matchers = matchers
        self.keys = keys
        self.areWhole = areWhole
        self.context = context
        needed = ErrorKeySet(keys)
        groupsMax = max(keys.count, (context.parts?.valueBytesMax ?? 0) / 4 / ErrorTable.groupBytes)
    }

    /// The memory for the tables of one ``tables(of:)``.
    var batchBytesMax: Int { context.budget.memoryShare(1.0 / 8, atMost: 32 << 20) }

    /// Visits the periods within the times that storage has summarized.
    func forEachSummarized(
        within times: [TimeRange], _ body: (TimeRange, ErrorTable) -> Void
    ) throws(QueryError) {
        try context.forEachErrorSummary(matching: matchers, within: times) {
            body($0, table(of: $1))
        }
    }

    private func table(of summary: ErrorSummary) -> ErrorTable {
        let streams = summary.streamKeys
        var table = ErrorTable()
        for (kind, first, last) in summary.entries {
            var key = streams[kind.stream]
            key.fingerprint = summary.texts[kind.fingerprint]
            if !areWhole { key.variant = kind.variantDigits }
            let span = ErrorSpan([first, last], version: summary.texts[kind.version])
            add(span, of: key, to: &table, groupsMax: groupsMax)
        }
        return table
    }

    /// Reads adjacent periods with one scan, so that their segments are requested together.
    ///
    /// - Parameter periods: ascending and disjoint.
    func tables(of periods: [TimeRange]) async throws(QueryError) -> [ErrorTable] {
        var tables = [ErrorTable](repeating: ErrorTable(), count: periods.count)
        var reserved = 0
        defer { context.release(reserved) }
        let scan = try ErrorScan(LogQuery(matchers: matchers), context: context)
        let stepEnd = { @Sendable (time: Timestamp) in
            periods[periods.partition { $0.end <= time }].end - 1
        }
        for time in TimeRange.all.gaps(between: TimeRange.all.gaps(between: periods)) {
            try await scan.forEachEntry(in: time, stepEnd: stepEnd) {
                (key, _, version, entry) throws(QueryError) in
                var rest = entry.times
                while let first = rest.first {
                    let place = periods.partition { $0.end <= first }
                    let own = rest[..<rest.partition { $0 < periods[place].end }]
                    rest = rest[own.endIndex...]
                    let before = tables[place].byteCount
                    let isCrowded = periods.count > 1 && reserved > batchBytesMax
                    add(
                        ErrorSpan(own, version: version), of: key, to: &tables[place],
                        groupsMax: isCrowded ? keys.count : groupsMax)
                    let growth = tables[place].byteCount - before
                    if growth > 0 { try context.reserve(growth) }
                    if growth < 0 { context.release(-growth) }
                    reserved += growth
                }
            }
        }
        return tables
    }

    private func add(
        _ span: ErrorSpan, of key: ErrorKey, to table: inout ErrorTable, groupsMax: Int
    ) {
        guard table.asked == nil else {
            needed.forEach(covering: key) { table.spans[$0, default: ErrorSpan()].merge(span) }
            return
        }
        table.spans[areWhole ? key.whole : key, default: ErrorSpan()].merge(span)
        if table.spans.count > groupsMax {
            table = ErrorTable(spans: table.spans(of: needed), asked: keys)
        }
    }
}
