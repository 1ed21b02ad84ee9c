import LogModel
import LokiAPI

/// The streams of a time range in a stable order, from which an import takes a few at a time: Loki decompresses a block of every
/// stream that a query selects, however short its range is.
struct StreamList {
    struct Group {
        let indices: Range<Int>
        let selector: String
        /// The streams have no lines outside it.
        var lifetime = TimeRange.all
    }

    /// Loki 2 rejects queries above 5 KiB.
    private static let selectorBytesMax = 4000

    /// A sort key for each item, on one line. Its first character tells the two kinds of list apart.
    let positions: [String]
    /// Streams without a label that a selector can name.
    private(set) var unselectable: [Labels] = []
    private var keys: [Labels] = []
    private var indexOfKey: [Labels: Int] = [:]
    private var lifetimes: [Int: TimeRange] = [:]
    private var nameSets: Set<[String]> = []
    private var partition: [String] = []

    init(streams: Set<Labels>) {
        let wanted = streams.filter { !$0.has("__aggregated_metric__") && !$0.has("__pattern__") }
        let items = Set(wanted.map(StreamSelector.key)).filter { !$0.isEmpty }.map { key in
            // Streams with the same label names are adjacent.
            (key: key, position: GoQuote.quoted(key.pairs.map(\.name).joined(separator: ",") + " " + key.description))
        }
        let sorted = items.sorted { Labels.bytesLess($0.position, $1.position) }
        positions = sorted.map(\.position)
        keys = sorted.map(\.key)
        indexOfKey = Dictionary(uniqueKeysWithValues: zip(keys, keys.indices))
        nameSets = Set(keys.map { $0.pairs.map(\.name) })
        unselectable = wanted.filter { StreamSelector.key($0).isEmpty }.sorted()
    }

    /// For a source that does not list its streams: each item stands for all streams of a label.
    init(labels: [String]) {
        partition = StreamSelector.partition(by: labels)
        positions = partition.indices.map { "#\(1_000_000 + $0)" }
    }

    /// Records the streams of one part of the range. Call it for all parts, in ascending order.
    mutating func add(_ streams: Set<Labels>, activeIn part: TimeRange) {
        for index in streams.compactMap({ indexOfKey[StreamSelector.key($0)] }) {
            lifetimes[index, default: part].end = part.end
        }
    }

    /// The number of items up to and including a position; 0 for a position in the other kind of list.
    func count(through position: String) -> Int {
        position.first == positions.first?.first ? positions.count { !Labels.bytesLess(position, $0) } : 0
    }

    /// As many items from the beginning of `indices` as one selector can name.
    func group(_ indices: Range<Int>) -> Group {
        let first = indices.lowerBound
        if keys.isEmpty {
            return Group(indices: first..<first + 1, selector: partition[first])
        }
        let names = keys[first].pairs.map(\.name)
        let absent = Set(nameSets.filter(Set(names).isStrictSubset).compactMap { $0.first { !names.contains($0) } }).sorted()
        var members = keys[indices].prefix { $0.pairs.map(\.name) == names }
        var selector = StreamSelector.matching(Array(members), absent: absent)
        while members.count > 1, selector.utf8.count > Self.selectorBytesMax || selector.contains("(?s).+") {
            members = members.prefix(members.count / 2)
            selector = StreamSelector.matching(Array(members), absent: absent)
        }
        let ranges = members.indices.map { lifetimes[$0] ?? TimeRange.all }
        let lifetime = ranges.reduce(ranges[0]) { TimeRange(start: min($0.start, $1.start), end: max($0.end, $1.end)) }
        return Group(indices: members.indices, selector: selector + StreamSelector.userStreams, lifetime: lifetime)
    }

    /// Without the rows that belong to other groups. Rows of a stream that is not listed are kept.
    func rows(_ rows: [LogRow], of group: Group) -> [LogRow] {
        var isMember: [Labels: Bool] = [:]
        return rows.filter { row in
            if let known = isMember[row.labels] { return known }
            let index = indexOfKey[StreamSelector.key(ImportedRow.pushed(row).labels)]
            let isKept = index.map(group.indices.contains) ?? true
            isMember[row.labels] = isKept
            return isKept
        }
    }
}
