/// The values of a slot where they stand in the lines of a block: nothing is copied.
struct SlotValues {
    /// Start in the low half, end in the high half.
    var ranges: [UInt64] = []
    /// For each the number of its row.
    var rows: [UInt32] = []

    var count: Int { ranges.count }

    /// Bytes of the shortest and of the longest value.
    var lengths: (shortest: Int, longest: Int) {
        var (shortest, longest) = (Int.max, 0)
        for range in ranges {
            shortest = min(shortest, Self.count(range))
            longest = max(longest, Self.count(range))
        }
        return (shortest, longest)
    }

    @inline(__always)
    static func range(_ start: Int, _ end: Int) -> UInt64 { UInt64(truncatingIfNeeded: start | end << 32) }

    @inline(__always)
    static func start(_ range: UInt64) -> Int { Int(range & 0xFFFF_FFFF) }
    @inline(__always)
    static func end(_ range: UInt64) -> Int { Int(range >> 32) }
    @inline(__always)
    static func count(_ range: UInt64) -> Int { end(range) &- start(range) }
}

extension SlotValues {
    init(_ texts: StoredTexts, rows: [UInt32] = []) {
        self.init(ranges: (0..<texts.count).map { Self.range($0 == 0 ? 0 : Int(texts.ends[$0 - 1]), Int(texts.ends[$0])) }, rows: rows)
    }
}
