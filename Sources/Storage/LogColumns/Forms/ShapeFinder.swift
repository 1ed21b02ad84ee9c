import Glibc

/// Finds what all values of a slot have in common: separators at the same places, or the same start and end.
enum ShapeFinder {
    private static let partsMax = 12

    private static func isWord(_ byte: UInt8) -> Bool {
        byte &- 48 < 10 || (byte | 0x20) &- 97 < 26 || byte >= 0x80
    }

    /// Eight bytes at a time, as far as they are `readable`.
    @inline(__always)
    private static func wordEnd(_ lines: UnsafePointer<UInt8>, _ start: Int, _ end: Int, readable: Int) -> Int {
        let ones: UInt64 = 0x0101_0101_0101_0101
        var at = start
        while at < end && at &+ 8 <= readable {
            let eight = UInt64(littleEndian: UnsafeRawPointer(lines + at).loadUnaligned(as: UInt64.self))
            let (low, small) = (eight & (0x7F &* ones), eight & (0x7F &* ones) | 0x20 &* ones)
            // Below 0x80 a sum has its highest bit from a certain byte on.
            let isDigit = (low &+ 0x50 &* ones) & ~(low &+ 0x46 &* ones)
            let isLetter = (small &+ 0x1F &* ones) & ~(small &+ 0x05 &* ones)
            let others = ~(eight | isDigit | isLetter) & (0x80 &* ones)
            if others != 0 { return min(end, at &+ others.trailingZeroBitCount >> 3) }
            at &+= 8
        }
        while at < end && isWord(lines[at]) { at &+= 1 }
        return min(end, at)
    }

    /// `10.0.0.1:80` → parts between ".", ".", ".", ":". Nil: the values differ in their separators, or there are none.
    static func split(_ values: SlotValues, _ lines: UnsafePointer<UInt8>) -> ([[UInt8]], [SlotValues])? {
        guard let separators = separators(values.ranges[0], lines) else { return nil }
        let (count, words) = (values.count, separators.count - 1)
        let (bytes, lengths) = (Array(separators.joined()), separators.map(\.count))
        // Part after part.
        let all = [UInt64](unsafeUninitializedCapacity: count * words) { out, filled in
            let readable = SlotValues.end(values.ranges[count - 1])
            let isComplete = values.allSatisfy(in: lines) { [out] index, value, own in
                var (at, next) = (value - lines, 0)
                let end = at &+ own
                for part in 0...words {
                    if end &- at < lengths[part] { return false }
                    for _ in 0..<lengths[part] {
                        if lines[at] != bytes[next] { return false }
                        (at, next) = (at &+ 1, next &+ 1)
                    }
                    if part == words { break }
                    let start = at
                    at = wordEnd(lines, at, end, readable: readable)
                    if at == start { return false }
                    out[part &* count &+ index] = SlotValues.range(start, at)
                }
                return at == end
            }
            filled = isComplete ? count * words : 0
        }
        if all.isEmpty { return nil }
        let parts = (0..<words).map { SlotValues(ranges: Array(all[$0 * count..<($0 + 1) * count]), rows: values.rows) }
        return (separators, parts)
    }

    private static func separators(_ range: UInt64, _ lines: UnsafePointer<UInt8>) -> [[UInt8]]? {
        let end = SlotValues.end(range)
        var separators: [[UInt8]] = []
        var at = SlotValues.start(range)
        while true {
            let start = at
            while at < end && !isWord(lines[at]) { at += 1 }
            separators.append(Array(UnsafeBufferPointer(start: lines + start, count: at - start)))
            if at == end { break }
            while at < end && isWord(lines[at]) { at += 1 }
            if separators.count > partsMax { return nil }
        }
        return separators.count >= 3 ? separators : nil
    }

    /// `u0682074` → "u" and the rest, where all begin and end alike. Nil: too little is gained.
    static func trim(_ values: SlotValues, _ lines: UnsafePointer<UInt8>) -> ([[UInt8]], SlotValues)? {
        let first = values.ranges[0]
        let (start, count) = (lines + SlotValues.start(first), SlotValues.count(first))
        var (prefix, suffix) = (count, count)
        var shortest = count
        for range in values.ranges {
            let (value, length) = (lines + SlotValues.start(range), SlotValues.count(range))
            shortest = min(shortest, length)
            prefix = min(prefix, length)
            suffix = min(suffix, length)
            var at = 0
            while at < prefix && value[at] == start[at] { at += 1 }
            prefix = at
            at = 0
            while at < suffix && value[length - 1 - at] == start[count - 1 - at] { at += 1 }
            suffix = at
            if prefix + suffix == 0 { return nil }
        }
        // Digits in common stay with the number they belong to.
        while prefix > 0 && start[prefix - 1] &- 48 < 10 { prefix -= 1 }
        while suffix > 0 && start[count - suffix] &- 48 < 10 { suffix -= 1 }
        suffix = min(suffix, shortest - prefix)
        if prefix + suffix == 0 { return nil }
        var part = values
        for index in part.ranges.indices {
            let range = part.ranges[index]
            part.ranges[index] = UInt64(SlotValues.start(range) + prefix) | UInt64(SlotValues.end(range) - suffix) << 32
        }
        return (
            [
                Array(UnsafeBufferPointer(start: start, count: prefix)),
                Array(UnsafeBufferPointer(start: start + (count - suffix), count: suffix)),
            ], part
        )
    }
}
