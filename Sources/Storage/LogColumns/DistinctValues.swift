import Glibc

/// Numbers distinct values in the order they come; gives up when they are more than `most`.
struct DistinctValues {
    private(set) var values: [UInt64] = []
    private(set) var codes: [Int64] = []

    /// The ends of a value, which are all of a short one.
    private struct Key: Equatable {
        var first: UInt64
        var last: UInt64 = 0
        var count: Int

        /// - Parameter room: bytes that may be read.
        @inline(__always)
        init(_ bytes: UnsafePointer<UInt8>, _ count: Int, room: Int) {
            self.count = count
            first = 0
            if room < 8 {
                for at in 0..<count { first |= UInt64(bytes[at]) &<< UInt64(8 &* at) }
                return
            }
            let (raw, half) = (UnsafeRawPointer(bytes), UInt64(truncatingIfNeeded: 4 &* min(count, 8)))
            first = UInt64(littleEndian: raw.loadUnaligned(as: UInt64.self)) & ~((UInt64.max &<< half) &<< half)
            last = raw.loadUnaligned(fromByteOffset: max(0, count &- 8), as: UInt64.self) & UInt64(truncatingIfNeeded: (8 &- count) >> 63)
        }

        @inline(__always)
        func hash(_ bytes: UnsafePointer<UInt8>) -> Int {
            var hash = ByteHash.mix(first &+ UInt64(truncatingIfNeeded: count))
            var at = 8
            while at &+ 8 < count {
                hash = ByteHash.mix(hash ^ UnsafeRawPointer(bytes + at).loadUnaligned(as: UInt64.self))
                at &+= 8
            }
            return Int(truncatingIfNeeded: ByteHash.mix(hash ^ last))
        }
    }

    var count: Int { values.count }

    init?(_ texts: StoredTexts, most: Int) { self.init(SlotValues(texts), texts.bytes.buffer.baseAddress!, most: most) }

    init?(_ slots: SlotValues, _ lines: UnsafePointer<UInt8>, most: Int) {
        var values: [UInt64] = []
        codes = [Int64](unsafeUninitializedCapacity: slots.count) { codes, filled in
            values = [UInt64](unsafeUninitializedCapacity: most) { values, distinct in
                guard let found = Self.fill(slots, lines, most, values, codes) else { return }
                (distinct, filled) = (found, slots.count)
            }
        }
        if codes.count < slots.count { return nil }
        self.values = values
    }

    private static func fill(
        _ slots: SlotValues, _ lines: UnsafePointer<UInt8>, _ most: Int, _ values: UnsafeMutableBufferPointer<UInt64>,
        _ codes: UnsafeMutableBufferPointer<Int64>
    ) -> Int? {
        // Room for twice as many as may be, and more for few: a place that is taken costs a wrong guess.
        let mask = 1 << (Int.bitWidth - max(2 * most + 1, min(16 * most, 4095)).leadingZeroBitCount) - 1
        let table = UnsafeMutablePointer<UInt32>.allocate(capacity: mask + 1)
        let keys = UnsafeMutablePointer<Key>.allocate(capacity: most + 1)
        defer {
            table.deallocate()
            keys.deallocate()
        }
        table.initialize(repeating: 0, count: mask + 1)
        let ranges = slots.ranges
        let end = lines + SlotValues.end(ranges.last ?? 0)
        var distinct = 0
        let isComplete = slots.allSatisfy(in: lines) { index, value, count in
            let key = Key(value, count, room: max(count, end - value))
            var at = key.hash(value) & mask
            while table[at] != 0 {
                let known = Int(table[at]) &- 1
                if keys[known] == key && (count <= 16 || memcmp(lines + SlotValues.start(values[known]), value, count) == 0) {
                    break
                }
                at = (at &+ 1) & mask
            }
            if table[at] == 0 {
                // Ids show early that they do not repeat.
                if distinct == most || most < ranges.count && index < 256 && index >= 64 && distinct * 10 > index * 9 { return false }
                (keys[distinct], values[distinct]) = (key, ranges[index])
                distinct += 1
                table[at] = UInt32(distinct)
            }
            codes[index] = Int64(table[at]) &- 1
            return true
        }
        return isComplete ? distinct : nil
    }
}
