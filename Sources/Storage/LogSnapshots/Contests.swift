import LogModel
import LogSegments

/// Where sources of a scan may hold the same rows: what is known of it, and what has to be looked for.
struct Contests {
    /// A stream in one of its sources.
    struct Place: Hashable {
        var source: Int
        var stream: Int
    }

    /// Two segments of which nobody has looked yet what they share.
    struct Pair {
        var earlier: Int
        var later: Int
        /// The number that the stream has in the later one.
        var local: Int32
    }

    /// A stream of which some time has to be looked at.
    struct Contest {
        var stream: Int
        /// From the first to the last such moment.
        var time: TimeRange
    }

    /// Ascending by stream. Most streams have none, so that they cost only their entry in `numbers`.
    private(set) var all: [Contest] = []
    /// By stream: its place in `all`, or -1.
    private var numbers: [Int32]
    /// Rows of segments that are known to be copies or replaced, by their number in the stream: lists that ascend, which may have rows in common.
    private(set) var known: [Place: [[UInt32]]] = [:]
    /// Where there may be more.
    private(set) var open = Set<Place>()
    /// What has to be read to find them: `open`, and the earlier places that overlap those.
    private(set) var compared = Set<Place>()
    /// By stream.
    private(set) var pairs: [Int: [Pair]] = [:]

    /// So many sources of a stream are compared each with each, and more if few of them overlap.
    private static let sourcesMost = 32
    /// Its entry in a growing array, and the duplicate finder's tasks for it.
    private static let contestBytes = 64

    private let segments: [UInt64]
    private let copies: KnownCopies?
    private var ofPair: [KnownCopies.Pair: KnownCopies.Streams] = [:]

    /// - Parameters:
    ///   - segments: their numbers; what comes behind them among the sources are heads.
    ///   - copies: nil: everything is looked for anew.
    ///   - mayReplace: false if no row of the extent replaces another.
    init(
        _ places: StreamPlaces, segments: [UInt64], time: TimeRange, copies: KnownCopies?, meter: inout Meter,
        mayReplace: (StreamPlaces.Extent) -> Bool
    ) throws(BudgetError) {
        (self.segments, self.copies) = (segments, copies)
        numbers = Array(repeating: -1, count: places.count)
        for stream in 0..<places.count where places.mayOverlap(stream) {
            let before = compared.count + known.count
            if let contested = compare(places.extents(stream), of: stream, time, mayReplace) {
                try meter.reserve(Self.contestBytes)
                numbers[stream] = Int32(all.count)
                all.append(Contest(stream: stream, time: contested))
            }
            try meter.reserve(200 * (compared.count + known.count - before) + 48 * (pairs.isEmpty ? 0 : pairs[stream]?.count ?? 0))
        }
        ofPair = [:]
    }

    /// The place of a stream in ``all``.
    func number(of stream: Int) -> Int? { numbers[stream] < 0 ? nil : Int(numbers[stream]) }

    /// Returns the time that has to be looked at, if any.
    private mutating func compare(
        _ extents: [StreamPlaces.Extent], of stream: Int, _ time: TimeRange, _ mayReplace: (StreamPlaces.Extent) -> Bool
    ) -> TimeRange? {
        var contested: TimeRange?
        let sorted = extents.sorted { $0.first < $1.first }
        let isCrowded = sorted.count > Self.sourcesMost && Self.overlaps(among: sorted) > 2 * sorted.count
        // Of those that begin earlier, the ones that are not over; in a crowd only the one that ends last.
        var running: [StreamPlaces.Extent] = []
        for extent in sorted {
            running.removeAll { $0.last < extent.first }
            for other in running {
                let last = min(extent.last, other.last)
                let common = TimeRange(start: extent.first, end: last == .max ? .max : last + 1).intersection(time)
                if common.isEmpty { continue }
                let (earlier, later) = extent.source < other.source ? (extent, other) : (other, extent)
                if !isCrowded && isKnown(earlier, later, of: stream, common) { continue }
                open.insert(Place(source: later.source, stream: stream))
                if mayReplace(later) || mayReplace(earlier) { open.insert(Place(source: earlier.source, stream: stream)) }
                compared.insert(Place(source: later.source, stream: stream))
                compared.insert(Place(source: earlier.source, stream: stream))
                let known = contested ?? common
                contested = TimeRange(start: min(known.start, common.start), end: max(known.end, common.end))
            }
            if isCrowded, let longest = running.first {
                if longest.last >= extent.last { continue }
                running = []
            }
            running.append(extent)
        }
        guard isCrowded && contested != nil else { return contested }
        let all = extents.map { Place(source: $0.source, stream: stream) }
        open.formUnion(all)
        compared.formUnion(all)
        return contested
    }

    /// The number of overlapping pairs among extents that ascend by their first time.
    private static func overlaps(among sorted: [StreamPlaces.Extent]) -> Int {
        sorted.indices.reduce(0) { sum, index in
            let end = (index + 1..<sorted.count).partition { sorted[$0].first <= sorted[index].last }
            return sum + end - index - 1
        }
    }

    private mutating func isKnown(_ earlier: StreamPlaces.Extent, _ later: StreamPlaces.Extent, of stream: Int, _ time: TimeRange) -> Bool {
        guard let copies, later.source < segments.count else { return false }
        let pair = KnownCopies.Pair(earlier: segments[earlier.source], later: segments[later.source])
        if ofPair[pair] == nil { ofPair[pair] = copies.streams(pair) }
        if let shared = ofPair[pair]![later.local], shared.time.intersection(time) == time {
            if !shared.rows.isEmpty { known[Place(source: later.source, stream: stream), default: []].append(shared.rows) }
            if !shared.replacedRows.isEmpty {
                known[Place(source: earlier.source, stream: stream), default: []].append(shared.replacedRows)
            }
            return true
        }
        pairs[stream, default: []].append(Pair(earlier: earlier.source, later: later.source, local: later.local))
        return false
    }
}
