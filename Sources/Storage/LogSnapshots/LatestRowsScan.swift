import LogHead
import LogModel
import LogScan
import LogSegments

/// A scan in which a stream has one row for each timestamp: the one with the highest ``SampleLine/revision(of:)``,
/// and of those the one that arrived last. Between the nodes of a cluster, arrival is not the order of the pushes.
struct LatestRowsScan: UnindexedScan {
    private struct Place: Hashable {
        var stream: Int
        var time: Timestamp
    }

    private struct Span {
        var unit: Int
        var first: Timestamp
        var last: Timestamp
    }

    private let inner: StoreScan
    /// By unit, the others that have one of its streams at the same time.
    private var rivals: [Int: Set<Int>] = [:]

    init(_ snapshot: StoreSnapshot, _ request: ScanRequest, _ hints: ScanHints) throws(StorageError) {
        // A row that fails a filter still replaces one that passes it.
        var unfiltered = request
        unfiltered.predicate = .all([])
        let hints = request.predicate.conjuncts.isEmpty && hints.lineTesters.isEmpty ? hints.ofColumnsOnly : .wholeRows(at: hints.times)
        inner = try StoreScan(snapshot, unfiltered, hints)
        for spans in Self.spans(in: inner) {
            var open: [Span] = []
            for span in spans.sorted(by: { $0.first < $1.first }) {
                open.removeAll { $0.last < span.first }
                for other in open where other.unit != span.unit {
                    rivals[other.unit, default: []].insert(span.unit)
                    rivals[span.unit, default: []].insert(other.unit)
                }
                open.append(span)
            }
        }
    }

    /// Returns, by stream, the times that it has in each unit.
    private static func spans(in scan: StoreScan) -> [[Span]] {
        var spans = [[Span]](repeating: [], count: scan.streams.count)
        for (unit, part) in scan.parts.enumerated() {
            switch part {
            case .block(let source, let block):
                let numbers = scan.numbers[source]
                for run in scan.readers[source].directory.blocks[block].runs where numbers[run.stream] >= 0 {
                    spans[Int(numbers[run.stream])].append(Span(unit: unit, first: run.first, last: run.last))
                }
            case .head(let source, let slices):
                let head = scan.heads[source - scan.readers.count]
                for slice in slices {
                    let first = max(head.streams[slice.stream].first, scan.units[unit].first)
                    let last = min(head.streams[slice.stream].last, scan.units[unit].last)
                    spans[Int(scan.numbers[source][slice.stream])].append(Span(unit: unit, first: first, last: last))
                }
            }
        }
        return spans
    }

    var streams: StreamList { inner.streams }
    var units: [ScanUnit] { inner.units }
    var planning: QueryStatistics { inner.planning }

    func need(ofEditsIn unit: Int) throws(StorageError) -> PendingEdit.Need? { try inner.need(ofEditsIn: unit) }

    func readAhead(mayStopEarly: Bool) -> (any UnitReadAhead)? { inner.readAhead(mayStopEarly: mayStopEarly) }

    func read(_ unit: Int, within time: TimeRange, into batch: inout LogBatch, statistics: inout QueryStatistics) throws(StorageError) {
        var elsewhere = Set<Place>()
        let own = time.intersection(TimeRange(start: units[unit].first, end: units[unit].last.saturatingAdd(1)))
        for rival in rivals[unit] ?? [] {
            var uncounted = QueryStatistics()
            try inner.read(rival, within: own, into: &batch, statistics: &uncounted)
            Self.forEachRow(of: batch) { place, _ in elsewhere.insert(place) }
        }
        try inner.read(unit, within: time, into: &batch, statistics: &statistics)
        batch.openRows = .untested
        var contested = Set<Place>()
        var previous: Place?
        Self.forEachRow(of: batch) { place, _ in
            if place == previous || !elsewhere.isEmpty && elsewhere.contains(place) { contested.insert(place) }
            previous = place
        }
        if contested.isEmpty { return }
        var rowsBefore = try winners(of: contested, in: unit, within: own)
        var replaced: [UInt32] = []
        Self.forEachRow(of: batch) { place, row in
            guard contested.contains(place) else { return }
            if rowsBefore[place] != 0 { replaced.append(UInt32(row)) }
            rowsBefore[place]? -= 1
        }
        batch.selection = RowLists.difference(batch.selection, replaced, count: batch.count)
    }

    /// Returns, for each place whose valid row is in this unit, how many of the unit's rows in that place precede it.
    private func winners(of places: Set<Place>, in unit: Int, within time: TimeRange) throws(StorageError) -> [Place: Int] {
        var whole = inner
        whole.hints = .wholeRows(at: inner.hints.times)
        var batch = LogBatch()
        var uncounted = QueryStatistics()
        var revisions: [Place: Int] = [:]
        var winners: [Place: Int] = [:]
        for other in (rivals[unit] ?? []).union([unit]).sorted(by: { units[$0].arrival < units[$1].arrival }) {
            try whole.read(other, within: time, into: &batch, statistics: &uncounted)
            var counts: [Place: Int] = [:]
            Self.forEachRow(of: batch) { place, row in
                guard places.contains(place) else { return }
                defer { counts[place, default: 0] += 1 }
                let revision = SampleLine.revision(of: Array(batch.lines[batch.lineRange(row)]))
                guard revision >= revisions[place] ?? 0 else { return }
                revisions[place] = revision
                winners[place] = other == unit ? counts[place, default: 0] : nil
            }
        }
        return winners
    }

    /// Visits the selected rows in ascending order.
    @inline(__always)
    private static func forEachRow(of batch: LogBatch, _ body: (Place, _ row: Int) -> Void) {
        if batch.runs.isEmpty { return }
        guard let selection = batch.selection else {
            for run in batch.runs { for row in run.rows { body(Place(stream: run.stream, time: batch.timestamps[row]), row) } }
            return
        }
        var run = 0
        for row in selection.lazy.map({ Int($0) }) {
            while batch.runs[run].rows.upperBound <= row { run += 1 }
            body(Place(stream: batch.runs[run].stream, time: batch.timestamps[row]), row)
        }
    }
}
