import CShims

/// The values of a slot where they stand in the lines of a block: nothing is copied.
struct SlotValues {
    /// Start in the low half, end in the high half.
    var ranges: [UInt64] = []
    /// For each the number of its row: only times ask for them.
    var rows: () -> [UInt32] = { [] }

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

    /// Whether all pass, in their order. Each stands in another line, so those to come are fetched meanwhile.
    @inline(__always)
    func allSatisfy(in lines: UnsafePointer<UInt8>, _ passes: (_ index: Int, _ value: UnsafePointer<UInt8>, _ count: Int) -> Bool) -> Bool {
        let ranges = ranges
        for index in ranges.indices {
            if index &+ 12 < ranges.count {
                shim_prefetch(lines + Self.start(ranges[index &+ 12]))
                shim_prefetch(lines + Self.end(ranges[index &+ 12]))
            }
            if !passes(index, lines + Self.start(ranges[index]), Self.count(ranges[index])) { return false }
        }
        return true
    }

    /// A number of each; nil: one has none.
    @inline(__always)
    func numbers(in lines: UnsafePointer<UInt8>, _ number: (_ index: Int, _ value: UnsafePointer<UInt8>, _ count: Int) -> Int64?)
        -> [Int64]?
    {
        let numbers = [Int64](unsafeUninitializedCapacity: count) { numbers, filled in
            let isComplete = allSatisfy(in: lines) { [numbers] index, value, count in
                guard let number = number(index, value, count) else { return false }
                numbers[index] = number
                return true
            }
            filled = isComplete ? count : 0
        }
        return numbers.count == count ? numbers : nil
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
        self.init(ranges: (0..<texts.count).map { Self.range($0 == 0 ? 0 : Int(texts.ends[$0 - 1]), Int(texts.ends[$0])) }, rows: { rows })
    }
}
