import LogModel

/// A set of streams whose memory is reserved in the current budget.
public struct DistinctStreams {
    /// In the order of their first insertion.
    public private(set) var streams: [Labels] = []
    private var index = HashIndex()
    private var meter = Meter()

    public init() {}

    public mutating func insert(_ labels: Labels) throws(BudgetError) {
        let hash = labels.encoded.withUnsafeBytes { KeyedHash.of($0) }
        if index.number(hash, where: { streams[$0] == labels }) != nil { return }
        try meter.reserve(labels.memoryBytes + 40)
        index.add(hash)
        streams.append(labels)
    }

    /// Returns the streams in the order of their text.
    public func sorted() throws(BudgetError) -> [Labels] {
        // The text is built once for each stream, not for each comparison.
        let bytes = streams.reduce(0) { $0 + $1.encoded.count + 3 * $1.count }
        let keys = Budget.reservation()
        try keys.reserve(bytes + 44 * streams.count)
        defer { withExtendedLifetime(keys) {} }
        var texts = ByteTexts()
        texts.reserveCapacity(texts: streams.count, bytes: bytes)
        for (number, labels) in streams.enumerated() {
            if number & 0xFFF == 0 { try Budget.check() }
            var text = labels.description
            // Positions in `ByteTexts` have 32 bits.
            guard texts.bytes.count + text.utf8.count <= UInt32.max else { throw .tooLarge(setting: "memory.max", limit: Int(UInt32.max)) }
            text.withUTF8 { texts.append($0) }
        }
        return texts.sorted().map { streams[$0] }
    }
}
