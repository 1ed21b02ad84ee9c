import LogCatalog
import LogHead
import LogModel
import LogScan
import LogSegments
import LogWAL

/// Picks the entries of a head that a ``RowDemand`` asks for.
struct RowSelector {
    private static let pieceBytes = 4 << 20

    private let demand: RowDemand
    private let matchings: [LabelMatching]

    init(_ demand: RowDemand) throws(StorageError) {
        self.demand = demand
        do { matchings = try demand.selections.map { try LabelMatching($0.matchers) } } catch { throw StorageError(wrapping: error) }
    }

    /// Passes a tenant's entries in a piece of a node's WAL to `emit`.
    func select(from piece: LogPiece, ofNode node: UInt64, tenant: String, _ emit: (PushedEntries) throws(StorageError) -> Void)
        throws(StorageError)
    {
        var head = HeadColumns()
        for record in try piece.records(ofNode: node) where record.tenant == tenant { head.append(record.entries) }
        try select(from: head, after: HeadColumns.Mark(), emit)
    }

    /// Passes the entries after a mark to `emit`, a few megabytes at a time; those of a stream stay in their order.
    func select(from head: HeadColumns, after mark: HeadColumns.Mark, _ emit: (PushedEntries) throws(StorageError) -> Void)
        throws(StorageError)
    {
        let wanted = head.streams.indices.compactMap { number -> (stream: Int, conditions: [[LineCondition]])? in
            let stream = head.streams[number]
            guard stream.first < demand.time.end || demand.time.end == .max, stream.last >= demand.time.start else { return nil }
            let conditions = matchings.indices.filter { matchings[$0].matches(stream.labels) }.map { demand.selections[$0].conditions }
            return conditions.isEmpty ? nil : (number, conditions.contains([]) ? [] : conditions)
        }
        let time = demand.limit.map { self.time(ofFirst: $0, among: wanted.map(\.stream), in: head) } ?? demand.time
        var (streams, columns) = ([PushedEntries.Stream](), EntryColumns())
        for (stream, conditions) in wanted {
            func close() {
                let start = streams.last?.rows.upperBound ?? 0
                if start < columns.count {
                    streams.append(PushedEntries.Stream(labels: head.streams[stream].labels, rows: start..<columns.count))
                }
            }
            func emitIfFull() throws(StorageError) {
                guard columns.memoryBytes + 128 * streams.count >= Self.pieceBytes else { return }
                close()
                try StorageError.underBudget(Budget.check)
                try emit(PushedEntries(streams: exchange(&streams, with: []), columns: exchange(&columns, with: EntryColumns())))
            }
            if demand.detail == .streams {
                let empty = UnsafeRawBufferPointer(start: nil, count: 0)
                for time in [head.streams[stream].first, head.streams[stream].last] {
                    columns.append(time: time, line: empty, metadata: empty)
                }
                try emitIfFull()
            } else {
                try head.forEachRun(of: stream) { run throws(StorageError) in
                    append(mark.newRows(of: run), of: head.chunks[run.chunk], in: time, passing: conditions, to: &columns)
                    try emitIfFull()
                }
            }
            close()
        }
        // An interrupted search has an arbitrary result.
        try StorageError.underBudget(Budget.check)
        if !streams.isEmpty { try emit(PushedEntries(streams: streams, columns: columns)) }
    }

    /// - Parameter conditions: a row has to pass all of any one list; none: every row passes.
    private func append(
        _ rows: Range<Int>, of chunk: EntryColumns, in time: TimeRange, passing conditions: [[LineCondition]], to out: inout EntryColumns
    ) {
        if rows.isEmpty { return }
        // The last nanosecond of all belongs to a range without end.
        func isInTime(_ at: Timestamp) -> Bool { at >= time.start && (at < time.end || time.end == .max) }
        if conditions.isEmpty && demand.detail == .lines && chunk.timestamps[rows].allSatisfy(isInTime) {
            return out.append(chunk, rows: rows)
        }
        chunk.lines.withUnsafeBytes { lines in
            chunk.metadata.withUnsafeBytes { allMetadata in
                for row in rows where isInTime(chunk.timestamps[row]) {
                    let line = UnsafeRawBufferPointer(rebasing: lines[chunk.lineRange(row)])
                    let metadata = UnsafeRawBufferPointer(rebasing: allMetadata[chunk.metadataRange(row)])
                    let passes = { (all: [LineCondition]) in
                        all.allSatisfy { $0.verdict(found: LineSearch.holds($0.factors, line)) != .fails }
                    }
                    // The row that it replaces may pass.
                    guard conditions.isEmpty || conditions.contains(where: passes) || JoinTag.mayReplace(metadata) else { continue }
                    if demand.detail == .lines {
                        out.append(time: chunk.timestamps[row], line: line, metadata: metadata)
                    } else {
                        LineDigest.with(line) { out.append(time: chunk.timestamps[row], line: $0, metadata: metadata) }
                    }
                }
            }
        }
    }

    /// Narrows the time to that of the first distinct entries, including all that have the timestamp of the last one.
    private func time(ofFirst limit: RowDemand.Limit, among streams: [Int], in head: HeadColumns) -> TimeRange {
        var (time, best) = (demand.time, [Timestamp]())
        func narrow() {
            guard best.count >= limit.rows else { return }
            if limit.isNewestFirst { best.sort(by: >) } else { best.sort() }
            best.removeLast(best.count - limit.rows)
            if limit.isNewestFirst {
                time.start = best[limit.rows - 1]
            } else {
                time.end = min(time.end, best[limit.rows - 1].saturatingAdd(1))
            }
        }
        for stream in streams {
            var times: [Timestamp] = []
            head.forEachSortedRun(of: stream, in: time) { times += head.chunks[$0.chunk].timestamps[$0.rows] }
            best += limit.isNewestFirst ? times.suffix(limit.rows) : times.prefix(limit.rows)
            if best.count / 2 >= limit.rows { narrow() }
        }
        narrow()
        return time
    }
}
