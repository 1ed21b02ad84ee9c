import LogModel

/// The groups of a range aggregation with their states, numbered in the order of their arrival. Their labels share one buffer.
struct GroupTable: Sendable {
    /// A group's share of the index, with the unused capacity of its arrays.
    private static let groupBytes = 48
    /// So many groups are merged at once, which bounds the scratch memory.
    private static let mergedGroupsMax = 1024

    private var labels = NumberedTexts()
    /// One for each field of `stats`, or else only one. All have samples in the same groups and panes.
    private(set) var columns: [any GroupStates]
    /// The same states without any group.
    private let emptyStates: [any GroupStates]

    init(_ emptyStates: [any GroupStates]) {
        self.emptyStates = emptyStates
        columns = emptyStates
    }

    var states: any GroupStates { columns[0] }
    private var stateBytes: Int { columns.reduce(0) { $0 + $1.byteCount } }
    var count: Int { labels.count }

    /// An estimate of its memory.
    var byteCount: Int { count * Self.groupBytes + labels.texts.bytes.count * 3 / 2 + stateBytes }

    /// Whether its 32-bit offsets may overflow soon.
    var isOverfull: Bool { labels.texts.bytes.count > 1 << 30 || stateBytes > 1 << 34 }

    /// Returns its groups, and keeps none.
    mutating func removeAll() -> GroupTable { exchange(&self, with: GroupTable(emptyStates)) }

    /// Returns the number of the group with these encoded labels, which may be a new one.
    mutating func number(of encoded: UnsafeRawBufferPointer) -> Int { labels.number(of: encoded).number }

    mutating func numbers(of batch: ByteTexts) -> [Int] { labels.numbers(of: batch, at: Array(0..<batch.count)) }

    func labels(of number: Int) -> Labels { labels.texts.withBytes(number) { Labels(encodedUnchecked: $0) } }

    /// By group.
    var encodedLabels: ByteTexts { labels.texts }

    mutating func add(_ samples: UnsafeBufferPointer<Sample>, to column: Int) { columns[column].add(samples) }

    mutating func compact(_ context: QueryContext) throws(QueryError) {
        for column in columns.indices { try columns[column].compact(context) }
    }

    /// Merges those groups of another table whose labels have one of the hashes.
    mutating func merge(_ other: GroupTable, hashes: ClosedRange<UInt64>) {
        if count == 0 && hashes == .min ... .max {
            self = other
            return
        }
        for start in stride(from: 0, to: other.count, by: Self.mergedGroupsMax) {
            let batch = start..<min(other.count, start + Self.mergedGroupsMax)
            let sources =
                hashes == .min ... .max ? Array(batch) : batch.filter { other.labels.texts.withBytes($0) { Self.has($0, in: hashes) } }
            mergeStates(of: other, from: sources, into: labels.numbers(of: other.labels.texts, at: sources))
        }
    }

    private mutating func mergeStates(of other: GroupTable, from sources: [Int], into targets: [Int]) {
        for column in columns.indices { columns[column].merge(other.columns[column], from: sources, into: targets) }
    }

    /// Gives each group other labels, and merges those that become equal.
    mutating func relabel(_ encoded: ByteTexts) {
        let old = removeAll()
        mergeStates(of: old, from: Array(0..<old.count), into: labels.numbers(of: encoded, at: Array(0..<old.count)))
    }

    /// Merges the next group that ``encode(_:bytesMax:)`` has written, if its labels have one of the hashes.
    mutating func mergeGroup(_ reader: inout ByteReader, hashes: ClosedRange<UInt64>, _ mapping: PaneMapping) throws(FormatError) {
        let encoded = try reader.encodedLabels()
        let group = Self.has(encoded, in: hashes) ? number(of: encoded) : nil
        for column in columns.indices { try columns[column].merge(&reader, into: group, mapping) }
    }

    /// Appends the groups that have samples, for a peer or the result cache. Returns false, and stops, when `out` exceeds the maximum.
    @discardableResult
    func encode(_ out: inout [UInt8], bytesMax: Int = .max) -> Bool {
        for number in 0..<count {
            let start = out.count
            labels.texts.withBytes(number) { encoded in
                out.append(varint: encoded.count)
                out += encoded
            }
            let hasSamples = columns.allSatisfy { $0.encode(number, to: &out) }
            if !hasSamples { out.removeLast(out.count - start) }
            if out.count > bytesMax { return false }
        }
        return true
    }

    private static func has(_ encoded: UnsafeRawBufferPointer, in hashes: ClosedRange<UInt64>) -> Bool {
        hashes == .min ... .max || hashes.contains(UInt64(truncatingIfNeeded: KeyedHash.of(encoded)))
    }
}
