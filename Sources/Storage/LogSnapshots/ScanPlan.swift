import LogCatalog
import LogColumns
import LogHead
import LogModel
import LogRetention
import LogScan
import LogSegments
import LogStorage
import ObjectStores
import Synchronization

/// The streams that a selector picks of a snapshot, numbered across its segments and heads.
///
/// A query asks for it more than once: to learn what it would read, then to read it.
final class ScanPlan: Sendable {
    let streams: StreamList
    /// Of the ``SelectedSegments``.
    let readers: [SegmentReader]
    /// Per source, readers before heads: its stream number → number in `streams`, -1 where it does not match.
    let numbers: [[Int32]]
    /// Per segment, for each stream whether it is in the snapshot's share; nil: all are. The others count as not matching.
    let owned: [[Bool]?]
    /// Per source, its place in the arrival order, which all shares of a query agree on.
    let ranks: [Int]
    /// By stream: the first time that counts, all before it has expired.
    let starts: [Timestamp]
    let duplicates: DuplicateFinder
    /// See ``SelectedSegments/skipped``.
    let skipped: QueryStatistics
    /// Their files must not be deleted while a reader may reopen them.
    let segments: [LiveSegment]
    /// Small segments as a whole, where no page cache has them.
    private let prefetched: [Prefetch]
    private let memory = Budget.reservation()
    private let budget = Budget.current
    private let sharedBytes: Int

    /// Per stream, in arrays that have just grown: its places, start, and what the duplicate finder and the evaluator keep of it.
    private static let streamBytes = 64
    /// Per stream, while the streams are numbered.
    private static let hashBytes = 40

    /// Of a plain request, nothing counts that earlier scans have found.
    init(_ snapshot: StoreSnapshot, _ request: ScanRequest, probe: SummaryProbe?) throws(StorageError) {
        let (matching, time, isPlain) = (request.matching, request.time, request.isPlain)
        try snapshot.view.gaps.check(time)
        let selected = try SelectedSegments(snapshot, request, probe: probe)
        let (readers, segments) = (selected.segments.map(\.reader), selected.segments.map(\.source.segment))
        var (places, index, meter) = (StreamPlaces(), HashIndex(), Meter(memory))
        var (held, starts, numbers) = ([Labels](), [Timestamp](), [[Int32]]())
        var heldRoom = snapshot.view.cache.memory.share(1.0 / 32, atMost: 64 << 20)
        /// -1 for a stream of which nothing is left here.
        func number(_ labels: Labels, _ hash: Int, local: Int, last: Timestamp) throws(BudgetError) -> Int32 {
            let number = index.number(hash) { ($0 < held.count ? held[$0] : places.labels($0)) == labels } ?? places.count
            let start = number < places.count ? starts[number] : snapshot.view.horizon.start(of: labels)
            if last < start { return -1 }
            try meter.reserve(number < places.count ? 24 : Self.streamBytes + Self.hashBytes + (heldRoom > 0 ? labels.memoryBytes : 0))
            if number == places.count {
                starts.append(start)
                index.add(hash)
                if heldRoom > 0 {
                    held.append(labels)
                    heldRoom -= labels.memoryBytes
                }
            }
            places.add(number, source: numbers.count, local: local)
            return Int32(number)
        }
        var (owned, ranks) = ([[Bool]?](), [Int]())
        try StorageError.underBudget { () throws(BudgetError) in
            for segment in selected.segments {
                try Budget.check()
                let (table, source) = (segment.reader.directory.streams, segment.source)
                try meter.reserve(5 * table.count + 160 * segment.reader.directory.blocks.count)
                places.tables.append(table)
                var map = [Int32](repeating: -1, count: table.count)
                // Making all label sets pays only for a query that needs a good part of them.
                let wanted = (0..<table.count).filter {
                    segment.matching?[$0] != false && time.overlaps(first: table.firsts[$0], last: table.lasts[$0])
                }
                let known = segment.reader.streamsKnown(mayBuild: wanted.count * 4 >= table.count)
                for id in wanted {
                    let labels = known?[id].labels ?? table.labels(id)
                    map[id] = try number(labels, known?[id].hash ?? labels.hashValue, local: id, last: table.lasts[id])
                }
                numbers.append(map)
                owned.append(source.ownedStreams(of: table))
                ranks.append(source.part?.rank ?? segment.place)
            }
        }
        places.heads = snapshot.view.heads
        duplicates = try StorageError.underBudget { [memory] () throws(BudgetError) in
            for head in snapshot.view.heads {
                var map = [Int32](repeating: -1, count: head.streams.count)
                for (id, stream) in head.streams.enumerated() {
                    guard time.overlaps(first: stream.first, last: stream.last), matching.matches(stream.labels) else { continue }
                    map[id] = try number(stream.labels, stream.labels.hashValue, local: id, last: stream.last)
                }
                numbers.append(map)
            }
            try Budget.check()
            index = HashIndex()
            memory.release(Self.hashBytes * places.count)
            return try DuplicateFinder(
                readers: readers, segments: segments.map(\.record.id), numbers: numbers, places: places, time: time,
                cache: snapshot.view.cache, tenant: snapshot.view.tenant, isPlain: isPlain, meter: &meter)
        }
        streams =
            held.count == places.count ? StreamList(held) : StreamList(count: places.count, held: held) { [places] in places.labels($0) }
        for (source, owned) in owned.enumerated() {
            if let owned { numbers[source] = zip(numbers[source], owned).map { $1 ? $0 : -1 } }
        }
        self.ranks = ranks + snapshot.view.heads.indices.map { 1 << 30 + $0 }
        (self.readers, self.segments, self.numbers, self.starts) = (readers, segments, numbers, starts)
        (self.owned, self.prefetched) = (owned, selected.segments.compactMap(\.prefetch))
        (skipped, sharedBytes) = (selected.skipped, selected.sharedBytes)
    }

    deinit { budget?.countShared(-sharedBytes) }
}

/// The plan that a snapshot made last.
final class LastPlan: Sendable {
    private struct Made {
        var matchers: [Matcher]
        var time: TimeRange
        var isPlain: Bool
        var probe: SummaryProbe?
        var edits: [PendingEdit]
        var plan: ScanPlan
    }

    private let last = Mutex<Made?>(nil)

    func plan(_ snapshot: StoreSnapshot, _ request: ScanRequest, probe: SummaryProbe?) throws(StorageError) -> ScanPlan {
        let (matching, time, isPlain) = (request.matching, request.time, request.isPlain)
        let known = last.withLock { known in
            // Another plan's memory is released before the new one needs its own.
            let isSame = known?.time == time && known?.isPlain == isPlain && known?.matchers == matching.matchers && known?.probe == probe
            if !isSame || known?.edits.elementsEqual(request.edits, by: ===) != true { known = nil }
            return known?.plan
        }
        if let known { return known }
        let plan = try ScanPlan(snapshot, request, probe: probe)
        let made = Made(matchers: matching.matchers, time: time, isPlain: isPlain, probe: probe, edits: request.edits, plan: plan)
        last.withLock { $0 = made }
        return plan
    }
}
