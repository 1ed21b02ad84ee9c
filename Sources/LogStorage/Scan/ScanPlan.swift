import LogCatalog
import LogModel
import Synchronization

/// The streams that a selector picks of a snapshot, numbered across its segments and heads.
///
/// A query asks for it more than once: to learn what it would read, then to read it.
final class ScanPlan: Sendable {
    /// Where rows of one stream stand: a segment or a head, by the order of arrival.
    struct Extent: Sendable {
        var source: Int
        /// The number of the stream there.
        var local: Int32
        var first: Timestamp
        var last: Timestamp
        var rows: Int
    }

    let streams: [Labels]
    let readers: [SegmentReader]
    /// Per source, readers before heads: its stream number → number in `streams`, -1 where it does not match.
    let numbers: [[Int32]]
    /// By stream: the first time that counts, all before it has expired.
    let starts: [Timestamp]
    let duplicates: DuplicateFinder

    /// - Parameter isPlain: nothing counts that earlier scans have found.
    init(_ snapshot: StoreSnapshot, matching: LabelMatching, time: TimeRange, isPlain: Bool) throws(StorageError) {
        try snapshot.gaps.check(time)
        var readers: [SegmentReader] = []
        var segments: [UInt64] = []
        for segment in snapshot.segments where time.overlaps(first: segment.record.firstTime, last: segment.record.lastTime) {
            readers.append(try snapshot.cache.reader(segment))
            segments.append(segment.record.id)
        }
        var index = HashIndex()
        var extents: [[Extent]] = []
        var streams: [Labels] = []
        var starts: [Timestamp] = []
        /// -1 for a stream of which nothing is left here.
        func number(_ labels: Labels, _ hash: Int, _ extent: Extent) -> Int32 {
            let number = index.number(hash) { streams[$0] == labels } ?? streams.count
            let start = number < streams.count ? starts[number] : snapshot.horizon.start(of: labels)
            if extent.last < start { return -1 }
            if number == streams.count {
                starts.append(start)
                index.add(hash)
                streams.append(labels)
                extents.append([])
            }
            extents[number].append(extent)
            return Int32(number)
        }
        var numbers: [[Int32]] = []
        for (source, reader) in readers.enumerated() {
            let table = reader.directory.streams
            var map = [Int32](repeating: -1, count: table.count)
            let selected = table.select(matching)
            let known = reader.streamsKnown()
            for id in 0..<table.count where selected?[id] != false {
                let (first, last) = (table.firsts[id], table.lasts[id])
                guard time.overlaps(first: first, last: last) else { continue }
                let labels = known?[id].labels ?? table.labels(id)
                let extent = Extent(source: source, local: Int32(id), first: first, last: last, rows: Int(table.rows[id]))
                map[id] = number(labels, known?[id].hash ?? labels.hashValue, extent)
            }
            numbers.append(map)
        }
        for (offset, head) in snapshot.heads.enumerated() {
            var map = [Int32](repeating: -1, count: head.streams.count)
            for (id, stream) in head.streams.enumerated() {
                guard time.overlaps(first: stream.first, last: stream.last), matching.matches(stream.labels) else { continue }
                let extent = Extent(
                    source: readers.count + offset, local: Int32(id), first: stream.first, last: stream.last, rows: stream.rows)
                map[id] = number(stream.labels, stream.labels.hashValue, extent)
            }
            numbers.append(map)
        }
        (self.streams, self.readers, self.numbers, self.starts) = (streams, readers, numbers, starts)
        duplicates = DuplicateFinder(
            readers: readers, segments: segments, heads: snapshot.heads, numbers: numbers, extents: extents, time: time,
            cache: snapshot.cache, isPlain: isPlain)
    }
}

/// The plan that a snapshot made last.
final class LastPlan: Sendable {
    private struct Made {
        var matchers: [Matcher]
        var time: TimeRange
        var isPlain: Bool
        var plan: ScanPlan
    }

    private let last = Mutex<Made?>(nil)

    func plan(_ snapshot: StoreSnapshot, _ matching: LabelMatching, _ time: TimeRange, isPlain: Bool) throws(StorageError) -> ScanPlan {
        let known = last.withLock { $0 }
        if let known, known.time == time, known.isPlain == isPlain, known.matchers == matching.matchers { return known.plan }
        let plan = try ScanPlan(snapshot, matching: matching, time: time, isPlain: isPlain)
        last.withLock { $0 = Made(matchers: matching.matchers, time: time, isPlain: isPlain, plan: plan) }
        return plan
    }
}
