import LogCatalog
import LogHead
import LogModel
import LogScan
import LogSegments
import LogStorage

/// The rows of one stream as they are stored, for the intake, which compares a push with them.
extension StoreSnapshot {
    /// Returns the reference by which another entry replaces a row of ``storedRows(of:in:limit:)``.
    public static func reference(ofRow row: Int, in columns: EntryColumns) -> UInt64 {
        Replacements.Entry(row, of: columns).reference
    }

    /// Returns rows with their tags, ascending by time. Blocks on I/O.
    ///
    /// - Parameter limit: applies to each segment block and each head.
    public func storedRows(of labels: Labels, in time: TimeRange, limit: RowDemand.Limit)
        throws(StorageError) -> EntryColumns
    {
        var found = HeadColumns()
        found.tagKey = view.cache.tagKey(of: view.tenant)
        var meter = Meter()
        func add(_ rows: [(columns: EntryColumns, rows: Range<Int>)]) throws(StorageError) {
            var kept = EntryColumns()
            var room = limit.rows
            var parts: [(columns: EntryColumns, rows: Range<Int>)] = []
            for (columns, rows) in limit.isNewestFirst ? rows.reversed() : rows where room > 0 {
                let taken: Range<Int> = limit.isNewestFirst ? rows.suffix(room) : rows.prefix(room)
                room -= taken.count
                parts.append((columns, taken))
            }
            for (columns, rows) in limit.isNewestFirst ? parts.reversed() : parts {
                kept.append(columns, rows: rows)
            }
            try StorageError.underBudget { () throws(BudgetError) in
                try meter.reserve(2 * kept.memoryBytes)
            }
            if kept.isEmpty { return }
            found.append(PushedEntries([StreamBatch(labels: labels, entries: kept)]))
        }
        let isFull = { !limit.isNewestFirst && found.streams.first?.rows ?? 0 >= limit.rows }
        for source in sources(in: time) where !isFull() {
            try forEachRun(of: labels, in: time, of: source) {
                (columns, rows) throws(StorageError) in
                try add([(columns, rows)])
                return !isFull()
            }
        }
        for head in view.heads {
            guard let stream = head.number(of: labels, hash: labels.hashValue) else { continue }
            var runs: [(columns: EntryColumns, rows: Range<Int>)] = []
            head.forEachSortedRun(of: stream, in: time) {
                runs.append((head.chunks[$0.chunk], $0.rows))
            }
            try add(runs)
        }
        var rows = EntryColumns()
        if !found.streams.isEmpty { found.appendSorted(0, to: &rows) }
        return rows
    }

    /// - Parameter body: returns whether to go on.
    private func forEachRun(
        of labels: Labels, in time: TimeRange, of source: ScanSource,
        _ body: (EntryColumns, Range<Int>) throws(StorageError) -> Bool
    ) throws(StorageError) {
        let matching: LabelMatching
        do {
            matching = try LabelMatching(labels.pairs.map { Matcher($0.name, .equal, $0.value) })
        } catch { throw StorageError(wrapping: error) }
        let reader = try view.cache.reader(source.segment)
        let table = reader.directory.streams
        let matches = table.select(matching)
        let local = (0..<table.count).first { matches?[$0] != false && table.labels($0) == labels }
        guard let local else { return }
        for (number, block) in reader.directory.blocks.enumerated() {
            var end = 0
            for run in block.runs {
                end += run.rows
                guard run.stream == local, time.overlaps(first: run.first, last: run.last) else {
                    continue
                }
                try StorageError.underBudget(Budget.check)
                var entries = EntryColumns()
                try view.cache.scratch.with { (scratch) throws(StorageError) in
                    _ = try reader.readEntries(number, into: &entries, scratch: scratch)
                }
                let rows = entries.timestamps.rows(in: time, of: end - run.rows..<end)
                guard try body(entries, rows) else { return }
            }
        }
    }
}
