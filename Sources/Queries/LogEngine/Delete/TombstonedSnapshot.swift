import LogModel
import LogScan
import Synchronization

/// One tenant's data without what tombstones cover: every answer made from it is as if those entries were gone, and those of
/// the masks were masked.
///
/// Lists of streams and labels come from directories, which know no single rows: they lose the streams that are covered as a whole. One
/// whose entries are covered by a line filter is listed until they are gone from the segments.
public struct TombstonedSnapshot: LogSnapshot {
    let inner: any LogSnapshot
    let tombstones: [Tombstone]
    private let masks: PendingMasks

    public init(_ inner: any LogSnapshot, without tombstones: [Tombstone], masks: PendingMasks = .none) {
        self.masks = masks
        self.inner = inner
        self.tombstones = tombstones
    }

    public func streams(matching: LabelMatching?, in time: TimeRange) throws(StorageError) -> [Labels] {
        let all = try inner.streams(matching: matching, in: time)
        let whole = tombstones.filter { !$0.needsRows && !$0.time.intersection(time).isEmpty }
        if whole.isEmpty { return all }
        // By the tombstones that take a stream: the streams of which something lies between them.
        var left: [[Int]: Set<Labels>] = [:]
        var kept: [Labels] = []
        for stream in all {
            let takers = whole.indices.filter { whole[$0].matching.matches(stream) }
            if takers.isEmpty {
                kept.append(stream)
                continue
            }
            if left[takers] == nil {
                var streams = Set<Labels>()
                for gap in time.gaps(between: takers.map { whole[$0].time }) {
                    streams.formUnion(try inner.streams(matching: matching, in: gap))
                }
                left[takers] = streams
            }
            if left[takers]?.contains(stream) == true { kept.append(stream) }
        }
        return kept
    }

    public func collectLabels(into found: inout DistinctLabels, matching: LabelMatching?, in time: TimeRange) throws(StorageError) {
        if tombstones.allSatisfy({ $0.needsRows || $0.time.intersection(time).isEmpty }) {
            return try inner.collectLabels(into: &found, matching: matching, in: time)
        }
        try found.insert(contentsOf: streams(matching: matching, in: time))
    }

    /// A cached result holds for the same tombstones only.
    public var history: SnapshotHistory? { inner.history?.variant((tombstones + masks.searches).map(\.id)) }

    public func forEachErrorSummary(
        matching: LabelMatching, within times: [TimeRange], _ body: ErrorSummary.Visitor
    ) throws(StorageError) {
        let edited = (tombstones + masks.searches).map(\.time)
        let intact = TimeRange.all.gaps(between: TimeRange.all.gaps(between: times) + edited)
        try inner.forEachErrorSummary(matching: matching, within: intact, body)
    }

    public func extents(in time: TimeRange) -> [StoredExtent] { inner.extents(in: time) }

    public func scan(_ request: ScanRequest, _ hints: ScanHints) throws(StorageError) -> any LogScan {
        let isInTime = { (tombstone: Tombstone) in !tombstone.time.intersection(request.time).isEmpty }
        let deletes = tombstones.filter(isInTime)
        // A mask changes only lines and metadata.
        let readsLines = hints.readsLines(for: request) || hints.readsLineLengths || request.isPlain
        let names = hints.readsMetadata ? hints.metadataNames?.union(request.labelNames) : request.labelNames
        let searches = readsLines || names?.isEmpty != true ? masks.searches.filter(isInTime) : []
        let all = deletes + searches
        if all.isEmpty { return try inner.scan(request, hints) }
        var hints = hints
        if let accepts = hints.usesErrorIndex {
            let tests = try all.map { (tombstone) throws(StorageError) in try tombstone.errorTest(for: request, in: inner) }
            hints.usesErrorIndex = { stream, time in accepts(stream, time) && !tests.contains { $0(stream, time) } }
        }
        if let accepts = hints.outcomes?.accepts {
            hints.outcomes?.accepts = { stream, time in
                accepts(stream, time) && !all.contains { $0.mayCover(stream, in: time) }
            }
        }
        var edited = request
        edited.edits += all.map(\.edit)
        return TombstonedScan(
            inner: try inner.scan(edited, hints), deletes: Erasers(deletes), searches: Erasers(searches), masks: masks,
            onlyNames: readsLines ? nil : names)
    }

    static func both(_ a: LabelMatching, _ b: LabelMatching) throws(StorageError) -> LabelMatching {
        do throws(RegexError) { return try LabelMatching(a.matchers + b.matchers) } catch {
            throw StorageError(.unavailable, error.description)
        }
    }

    static func eraser(_ tombstones: [Tombstone], _ streams: StreamList) throws(StorageError) -> RowEraser {
        do throws(QueryError) { return try RowEraser(tombstones, streams: streams) } catch {
            throw StorageError(.unavailable, "cannot apply a delete request: \(error.message)")
        }
    }
}

/// The erasers of one scan that no thread uses at the moment.
private final class Erasers: Sendable {
    // Sendable: an eraser is either in `idle`, under the lock, or with exactly one reader.
    private struct Unchecked: @unchecked Sendable { let eraser: RowEraser }

    private let tombstones: [Tombstone]
    private let idle = Mutex<[Unchecked]>([])

    init(_ tombstones: [Tombstone]) { self.tombstones = tombstones }

    func rows(of batch: LogBatch, _ streams: StreamList, upTo need: PendingEdit.Need) throws(StorageError) -> [UInt32] {
        var eraser: RowEraser
        if let rested = idle.withLock({ $0.popLast() }) {
            eraser = rested.eraser
        } else {
            eraser = try TombstonedSnapshot.eraser(tombstones, streams)
        }
        let rows = try TombstonedScan.covered(&eraser, batch, upTo: need)
        let used = Unchecked(eraser: eraser)
        idle.withLock { $0.append(used) }
        return rows
    }
}

/// A scan whose batches have covered rows taken out of their selection, or masked.
struct TombstonedScan: LogScan {
    fileprivate let inner: any LogScan
    fileprivate let deletes: Erasers
    fileprivate let searches: Erasers
    fileprivate let masks: PendingMasks
    /// Set if the query reads nothing but this metadata, which the masks may leave as it is.
    fileprivate let onlyNames: Set<String>?

    var streams: StreamList { inner.streams }
    var units: [ScanUnit] { inner.units }
    var planning: QueryStatistics { inner.planning }
    var indexedErrors: [ErrorIndex] { inner.indexedErrors }
    var summarizedOutcomes: [OutcomeSummary] { inner.summarizedOutcomes }

    func need(ofEditsIn unit: Int) throws(StorageError) -> PendingEdit.Need? { try inner.need(ofEditsIn: unit) }

    func readAhead(mayStopEarly: Bool) -> (any UnitReadAhead)? { inner.readAhead(mayStopEarly: mayStopEarly) }

    func time(ofRow rows: Int) throws(StorageError) -> Timestamp? { try inner.time(ofRow: rows) }

    func read(_ unit: Int, within time: TimeRange, into batch: inout LogBatch, statistics: inout QueryStatistics) throws(StorageError) {
        try inner.read(unit, within: time, into: &batch, statistics: &statistics)
        guard let need = try inner.need(ofEditsIn: unit) else { return }
        let covered = try deletes.rows(of: batch, streams, upTo: need)
        if !covered.isEmpty { batch.selection = RowLists.difference(batch.selection, covered, count: batch.count) }
        if let onlyNames, !masks.mayChangeMetadata(onlyNames, of: batch) {
            return MetadataDictionary.narrow(&batch, to: onlyNames.contains)
        }
        try masks.apply(to: searches.rows(of: batch, streams, upTo: need), of: &batch, streams)
    }

    func knownVolumes(_ buckets: TimeBuckets) throws(StorageError) -> KnownVolumes { try inner.knownVolumes(buckets) }

    func count(_ demand: CountRequest, _ take: (CountedRows) throws -> Void) throws -> [Bool] {
        try inner.count(demand, take)
    }

    static func covered(_ eraser: inout RowEraser, _ batch: LogBatch, upTo need: PendingEdit.Need = .unfilteredRows) throws(StorageError)
        -> [UInt32]
    {
        do throws(QueryError) { return try eraser.rows(of: batch, upTo: need) } catch {
            throw StorageError(.unavailable, "cannot apply a delete request: \(error.message)")
        }
    }
}
