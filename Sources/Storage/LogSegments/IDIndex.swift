import LogModel

/// Which blocks of a segment hold a long hexadecimal value, such as a trace id (docs/format/segment.md, "ID index").
///
/// It is laid out by hash, so that one small page answers for all blocks of a group. A value costs 12.5 bits, and a block that lacks it is
/// named with a probability of 1 in 1,536.
public enum IDIndex {
    /// The index of consecutive blocks.
    public struct Group: Equatable, Sendable {
        var blocks: Range<Int>
        public var pages: [SegmentDirectory.ColumnRange]
    }

    static let groupBlocksMax = 1 << valueBits

    private static let valueBits = 10
    private static let fractionBits: UInt64 = 22
    private static let pageKeys = 8192

    /// Returns the page of a hash, its position within the page as a fraction, and its fingerprint.
    @inline(__always)
    private static func split(_ hash: UInt64, pages: Int) -> (page: Int, fraction: UInt32, fingerprint: UInt32) {
        let product = (hash >> 32) &* UInt64(truncatingIfNeeded: pages)
        return (
            Int(truncatingIfNeeded: product >> 32), UInt32(truncatingIfNeeded: product) >> (32 - fractionBits),
            UInt32(truncatingIfNeeded: hash >> 16) & UInt32(groupBlocksMax - 1)
        )
    }

    @inline(__always)
    private static func bucket(_ fraction: UInt32, of buckets: Int) -> Int {
        Int(truncatingIfNeeded: (UInt64(fraction) &* UInt64(truncatingIfNeeded: buckets)) >> fractionBits)
    }

    static func page(of hash: UInt64, in group: Group) -> SegmentDirectory.ColumnRange {
        group.pages[split(hash, pages: group.pages.count).page]
    }

    /// Collects the values of a group.
    struct Builder {
        /// Hashes whose low 16 bits are replaced by the block.
        private var keys: [UInt64] = []

        var count: Int { keys.count }

        /// - Parameter block: counted from the first of the group.
        mutating func add(_ hashes: [UInt64], block: Int) { keys += hashes.lazy.map { $0 & ~0xFFFF | UInt64(block) } }

        /// Returns the pages, and leaves the builder empty.
        mutating func finish() -> [[UInt8]] {
            defer { keys = [] }
            let count = (keys.count + pageKeys - 1) / pageKeys
            var pages = [[UInt32]](repeating: [], count: count)
            for page in pages.indices { pages[page].reserveCapacity(keys.count / count + 512) }
            for key in keys {
                let (page, fraction, fingerprint) = split(key, pages: count)
                pages[page].append(fraction << UInt32(valueBits) | fingerprint ^ UInt32(truncatingIfNeeded: key & 0xFFFF))
            }
            return pages.map(encode)
        }
    }

    /// A page is the number of buckets and of values, the size of each bucket in unary, and the values.
    private static func encode(_ entries: [UInt32]) -> [UInt8] {
        let buckets = min(1 << fractionBits, entries.count + entries.count / 2 + 1)
        var starts = [Int32](repeating: 0, count: buckets + 1)
        for entry in entries { starts[bucket(entry >> UInt32(valueBits), of: buckets) + 1] += 1 }
        for bucket in 0..<buckets { starts[bucket + 1] += starts[bucket] }
        var sorted = entries
        for entry in entries {
            let bucket = bucket(entry >> UInt32(valueBits), of: buckets)
            sorted[Int(starts[bucket])] = entry
            starts[bucket] += 1
        }
        var sizes = [UInt8](repeating: 0, count: (buckets + entries.count + 7) / 8)
        var values = [UInt8](repeating: 0, count: (entries.count * valueBits + 7) / 8 + 1)
        var (lastBucket, kept) = ([Int32](repeating: -1, count: groupBlocksMax), 0)
        for entry in sorted {
            let (bucket, value) = (bucket(entry >> UInt32(valueBits), of: buckets), Int(entry) & (groupBlocksMax - 1))
            if lastBucket[value] == Int32(bucket) { continue }
            lastBucket[value] = Int32(bucket)
            sizes[(bucket + kept) >> 3] |= 1 << UInt8((bucket + kept) & 7)
            let (byte, shifted) = ((kept * valueBits) >> 3, value << ((kept * valueBits) & 7))
            values[byte] |= UInt8(truncatingIfNeeded: shifted)
            values[byte + 1] |= UInt8(truncatingIfNeeded: shifted >> 8)
            kept += 1
        }
        var page: [UInt8] = []
        page.append(varint: buckets)
        page.append(varint: kept)
        return page + sizes.prefix((buckets + kept + 7) / 8) + values.prefix((kept * valueBits + 7) / 8)
    }

    /// Returns the blocks that may hold the value with this hash.
    static func blocks(holding hash: UInt64, in group: Group, page: [UInt8]) throws(FormatError) -> [Int] {
        try page.withBytes { bytes throws(FormatError) in
            var reader = ByteReader(bytes)
            let (buckets, count) = (try reader.varintCount(), try reader.varintCount())
            guard buckets <= 1 << fractionBits, count <= bytes.count else { throw FormatError(.invalid("a page of the ID index"), at: 0) }
            let (sizes, values) = (try reader.bytes(count: (buckets + count + 7) / 8), try reader.bytes(count: (count * valueBits + 7) / 8))
            let (_, fraction, fingerprint) = split(hash, pages: group.pages.count)
            let wanted = bucket(fraction, of: buckets)
            // A zero ends a bucket, and a one is a value.
            var (bit, bucket, found) = (0, 0, [Int]())
            while (bit + UInt64.bitWidth) >> 3 <= sizes.count {
                let ended = (~sizes.loadUnaligned(fromByteOffset: bit >> 3, as: UInt64.self)).nonzeroBitCount
                if bucket + ended >= wanted { break }
                bucket += ended
                bit += UInt64.bitWidth
            }
            while bit >> 3 < sizes.count && bucket <= wanted {
                defer { bit += 1 }
                if sizes[bit >> 3] >> UInt8(bit & 7) & 1 == 0 {
                    bucket += 1
                } else if bucket == wanted {
                    guard bit - bucket < count else { throw FormatError(.invalid("a page of the ID index"), at: bit >> 3) }
                    let at = (bit - bucket) * valueBits
                    let value = (Int(values[at >> 3]) | Int(values[at >> 3 + 1]) << 8) >> (at & 7) & (groupBlocksMax - 1)
                    if value ^ Int(fingerprint) < group.blocks.count { found.append(group.blocks.lowerBound + (value ^ Int(fingerprint))) }
                }
            }
            return found
        }
    }
}
