import LogModel
import LogScan
import Synchronization

/// One tenant's data without what tombstones cover: every answer made from it is as if those entries were gone.
///
/// Lists of streams and labels come from directories, which know no single rows: they lose the streams that are covered as a whole. One
/// whose entries are covered by a line filter is listed until they are gone from the segments.
public struct TombstonedSnapshot: LogSnapshot {
    let inner: any LogSnapshot
    let tombstones: [Tombstone]

    public init(_ inner: any LogSnapshot, without tombstones: [Tombstone]) {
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
    public var history: SnapshotHistory? { inner.history?.variant(tombstones.map(\.id)) }

    public func extents(in time: TimeRange) -> [StoredExtent] { inner.extents(in: time) }

    public func scan(_ request: ScanRequest, _ hints: ScanHints) throws(StorageError) -> any LogScan {
        var hints = hints
        if let accepts = hints.usesErrorIndex {
            let tests = try tombstones.map { (tombstone) throws(StorageError) in try tombstone.errorTest(for: request, in: inner) }
            hints.usesErrorIndex = { stream, time in accepts(stream, time) && !tests.contains { $0(stream, time) } }
        }
        let plain = try inner.scan(request, hints)
        guard let (concerning, eraser) = try covering(request.time, plain.streams) else { return plain }
        // What filters cover is told from whole rows only.
        var rowHints = eraser.needsRows ? .wholeRows(at: hints.times) : hints.ofColumnsOnly
        rowHints.usesErrorIndex = hints.usesErrorIndex
        return TombstonedScan(try inner.scan(request, rowHints), concerning, eraser)
    }

    /// Tombstones of that time, and what finds the rows they cover; nil where nothing that lies there is covered.
    private func covering(_ time: TimeRange, _ streams: StreamList) throws(StorageError) -> ([Tombstone], RowEraser)? {
        let concerning = tombstones.filter { !$0.time.intersection(time).isEmpty }
        if concerning.isEmpty { return nil }
        let eraser = try Self.eraser(concerning, streams)
        return eraser.isIdle ? nil : (concerning, eraser)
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

/// A scan whose batches have covered rows taken out of their selection.
struct TombstonedScan: LogScan {
    private let inner: any LogScan
    private let tombstones: [Tombstone]
    private let concerned: Set<Int>
    /// Erasers that no thread uses at the moment.
    private let idle: ErasersAtRest

    private final class ErasersAtRest: Sendable {
        // Sendable: an eraser is either in `erasers`, under the lock, or with exactly one reader.
        private struct Unchecked: @unchecked Sendable { let eraser: RowEraser }

        private let erasers = Mutex<[Unchecked]>([])

        func take() -> RowEraser? { erasers.withLock { $0.popLast() }?.eraser }

        func give(_ eraser: RowEraser) {
            let one = Unchecked(eraser: eraser)
            erasers.withLock { $0.append(one) }
        }
    }

    init(_ inner: any LogScan, _ tombstones: [Tombstone], _ eraser: RowEraser) {
        self.inner = inner
        self.tombstones = tombstones
        concerned = eraser.concerned
        idle = ErasersAtRest()
        idle.give(eraser)
    }

    var streams: StreamList { inner.streams }
    var units: [ScanUnit] { inner.units }
    var planning: QueryStatistics { inner.planning }
    var indexedErrors: [ErrorIndex] { inner.indexedErrors }

    func readAhead(mayStopEarly: Bool) -> (any UnitReadAhead)? { inner.readAhead(mayStopEarly: mayStopEarly) }

    /// Covered rows would be counted.
    func time(ofRow rows: Int) -> Timestamp? { nil }

    func read(_ unit: Int, within time: TimeRange, into batch: inout LogBatch, statistics: inout QueryStatistics) throws(StorageError) {
        try inner.read(unit, within: time, into: &batch, statistics: &statistics)
        var eraser: RowEraser
        if let rested = idle.take() { eraser = rested } else { eraser = try TombstonedSnapshot.eraser(tombstones, streams) }
        let covered = try Self.covered(&eraser, batch)
        idle.give(eraser)
        if !covered.isEmpty { batch.selection = RowLists.difference(batch.selection, covered, count: batch.count) }
    }

    /// What directories know of streams that lose rows is no longer true.
    func knownVolumes(_ buckets: TimeBuckets) -> KnownVolumes {
        var known = inner.knownVolumes(buckets)
        known.volumes.removeAll { concerned.contains($0.stream) }
        for unit in units.indices { known.unitsToRead[unit, default: []].formUnion(concerned) }
        return known
    }

    /// Streams that lose rows are read.
    func knownCounts(_ uses: MinuteUses, names: Set<String>?, groups: [Int?]) throws(StorageError) -> KnownCounts {
        try inner.knownCounts(uses, names: names, groups: groups.enumerated().map { concerned.contains($0) ? nil : $1 })
    }

    static func covered(_ eraser: inout RowEraser, _ batch: LogBatch) throws(StorageError) -> [UInt32] {
        do throws(QueryError) { return try eraser.rows(of: batch) } catch {
            throw StorageError(.unavailable, "cannot apply a delete request: \(error.message)")
        }
    }
}
