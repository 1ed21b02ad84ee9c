import LogModel

/// The groups of a range aggregation with their states, numbered in the order of their arrival. Their labels share one buffer.
struct GroupTable: Sendable {
    /// A group's share of the index, with the unused capacity of its arrays.
    private static let groupBytes = 48
    /// So many groups are merged at once, which bounds the scratch memory.
    private static let mergedGroupsMax = 1024

    private var labels = NumberedTexts()
    private(set) var states: any GroupStates
    /// The same states without any group.
    private let emptyStates: any GroupStates

    init(_ emptyStates: any GroupStates) {
        self.emptyStates = emptyStates
        states = emptyStates
    }

    var count: Int { labels.count }

    /// An estimate of its memory.
    var byteCount: Int { count * Self.groupBytes + labels.texts.bytes.count * 3 / 2 + states.byteCount }

    /// Whether its 32-bit offsets may overflow soon.
    var isOverfull: Bool { labels.texts.bytes.count > 1 << 30 || states.byteCount > 1 << 34 }

    /// Returns its groups, and keeps none.
    mutating func removeAll() -> GroupTable { exchange(&self, with: GroupTable(emptyStates)) }

    /// Returns the number of the group with these encoded labels, which may be a new one.
    mutating func number(of encoded: UnsafeRawBufferPointer) -> Int { labels.number(of: encoded).number }

    mutating func numbers(of batch: ByteTexts) -> [Int] { labels.numbers(of: batch, at: Array(0..<batch.count)) }

    func labels(of number: Int) -> Labels { labels.texts.withBytes(number) { Labels(encodedUnchecked: $0) } }

    /// By group.
    var encodedLabels: ByteTexts { labels.texts }

    mutating func add(_ samples: UnsafeBufferPointer<Sample>) { states.add(samples) }

    mutating func compact(_ context: QueryContext) throws(QueryError) { try states.compact(context) }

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
            states.merge(other.states, from: sources, into: labels.numbers(of: other.labels.texts, at: sources))
        }
    }

    /// Gives each group other labels, and merges those that become equal.
    mutating func relabel(_ encoded: ByteTexts) {
        let old = removeAll()
        states.merge(old.states, from: Array(0..<old.count), into: labels.numbers(of: encoded, at: Array(0..<old.count)))
    }

    /// Merges the next group that ``encode(_:bytesMax:)`` has written, if its labels have one of the hashes.
    mutating func mergeGroup(_ reader: inout ByteReader, hashes: ClosedRange<UInt64>, _ mapping: PaneMapping) throws(FormatError) {
        let encoded = try reader.encodedLabels()
        let group = Self.has(encoded, in: hashes) ? number(of: encoded) : nil
        try states.merge(&reader, into: group, mapping)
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
            if !states.encode(number, to: &out) { out.removeLast(out.count - start) }
            if out.count > bytesMax { return false }
        }
        return true
    }

    private static func has(_ encoded: UnsafeRawBufferPointer, in hashes: ClosedRange<UInt64>) -> Bool {
        hashes == .min ... .max || hashes.contains(UInt64(truncatingIfNeeded: KeyedHash.of(encoded)))
    }
}
