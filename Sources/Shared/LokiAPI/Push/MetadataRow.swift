import LogModel

/// The structured metadata of one entry while it is read; its buffers are reused from entry to entry.
struct MetadataRow {
    private struct Pair {
        /// The first eight bytes of the name, which decide most comparisons.
        var prefix: UInt64
        var range: Range<Int>
        var name: Range<Int>
        /// A hash of the name as it was sent, if that was not normal; else 0.
        var spelling: Int

        @inline(__always)
        func compare(_ other: Pair, in bytes: UnsafeRawBufferPointer) -> Int {
            if prefix != other.prefix { return prefix < other.prefix ? -1 : 1 }
            return ByteOrder.compare(UnsafeRawBufferPointer(rebasing: bytes[name]), UnsafeRawBufferPointer(rebasing: bytes[other.name]))
        }

        /// Returns its length.
        func copy(from bytes: UnsafeRawBufferPointer, to out: UnsafeMutablePointer<UInt8>) -> Int {
            UnsafeMutableRawBufferPointer(start: out, count: range.count).copyMemory(from: UnsafeRawBufferPointer(rebasing: bytes[range]))
            return range.count
        }
    }

    /// The pairs as they were added, each in the form of ``MetadataCodec``.
    private var bytes: [UInt8] = []
    private var normalName: [UInt8] = []
    private var pairs: [Pair] = []
    /// Pairs that every row has, sorted: those of an OTLP resource and scope.
    private var basePairs: [Pair] = []
    private var base = (end: 0, byteCount: 0, hasCollision: false)
    /// The last row in the form of ``MetadataCodec``.
    private(set) var encoded: [UInt8] = []

    /// Bytes of names and values.
    private(set) var byteCount = 0

    /// Whether a pair whose normalized name is taken gets a suffix, instead of replacing the other.
    private let keepsCollisions: Bool
    /// Whether the row, or its base, has got such a suffix.
    private(set) var hasCollision = false

    init(keepsCollisions: Bool = false) { self.keepsCollisions = keepsCollisions }

    /// Whether there is nothing to encode.
    var isEmpty: Bool { pairs.isEmpty && basePairs.isEmpty }

    /// The pairs that were added since the base.
    var count: Int { pairs.count }

    /// Ends a row; the next one begins with the base.
    mutating func clear() {
        bytes.removeLast(bytes.count - base.end)
        byteCount = base.byteCount
        hasCollision = base.hasCollision
        pairs.removeAll(keepingCapacity: true)
        encoded.removeAll(keepingCapacity: true)
    }

    /// Makes what is there the beginning of every row to come. A pair added later replaces one of the same name.
    mutating func setBase() {
        pairs = basePairs + pairs
        sort()
        (basePairs, pairs, base) = (pairs, [], (bytes.count, byteCount, hasCollision))
    }

    /// Normalises the name and drops the pair when the value is empty.
    mutating func add(name: UnsafeRawBufferPointer, value: UnsafeRawBufferPointer) throws(APIError) {
        if pairs.count == pairs.capacity && pairs.count >= 1024 { try Budget.current?.memory.reserve(push: 100 * pairs.count) }
        if MetadataName.isNormal(name) { return add(normal: name, value: value) }
        var normal = exchange(&normalName, with: [])
        normal.removeAll(keepingCapacity: true)
        MetadataName.append(name, to: &normal)
        normal.withUnsafeBytes { add(normal: $0, value: value, spelling: keepsCollisions ? KeyedHash.of(name) : 0) }
        normalName = normal
    }

    /// - Precondition: the name is normalized.
    mutating func add(normal name: UnsafeRawBufferPointer, value: UnsafeRawBufferPointer, spelling: Int = 0) {
        if value.isEmpty { return }
        let start = bytes.count
        bytes.append(counted: name, and: value)
        var nameStart = start + 1
        while bytes[nameStart - 1] >= 0x80 { nameStart += 1 }
        let prefix =
            name.count >= 8
            ? UInt64(bigEndian: name.loadUnaligned(as: UInt64.self)) : name.reduce(0) { $0 << 8 | UInt64($1) } << (64 - 8 * name.count)
        pairs.append(Pair(prefix: prefix, range: start..<bytes.count, name: nameStart..<nameStart + name.count, spelling: spelling))
        byteCount += name.count + value.count
    }

    /// Writes `encoded`, sorted by name; of a name given twice the last value stays.
    mutating func encode() {
        if isEmpty { return }
        sort()
        bytes.withUnsafeBytes { [pairs, basePairs] bytes in
            encoded.append(atMost: bytes.count) { out in
                var (next, count) = (0, 0)
                for pair in pairs {
                    while next < basePairs.count, case let order = basePairs[next].compare(pair, in: bytes), order <= 0 {
                        if order < 0 { count += basePairs[next].copy(from: bytes, to: out + count) }
                        next += 1
                    }
                    count += pair.copy(from: bytes, to: out + count)
                }
                for pair in basePairs[next...] { count += pair.copy(from: bytes, to: out + count) }
                return count
            }
        }
    }

    /// Sorts `pairs` by name and keeps the last of each name.
    private mutating func sort() {
        var collisions: [Pair] = []
        bytes.withUnsafeBytes { bytes in
            if pairs.indices.dropFirst().allSatisfy({ pairs[$0 - 1].compare(pairs[$0], in: bytes) < 0 }) { return }
            // The sort is stable.
            pairs.sort { $0.compare($1, in: bytes) < 0 }
            var kept = 0
            for index in pairs.indices {
                let pair = pairs[index]
                if index + 1 == pairs.count || pair.compare(pairs[index + 1], in: bytes) != 0 {
                    pairs[kept] = pair
                    kept += 1
                } else if keepsCollisions, case let next = pairs[index + 1], pair.spelling != next.spelling,
                    !bytes[pair.range].elementsEqual(bytes[next.range])
                {
                    collisions.append(pair)
                }
            }
            pairs.removeLast(pairs.count - kept)
        }
        if !collisions.isEmpty { keep(collisions) }
    }

    /// Adds pairs whose names are taken, under names with a suffix.
    private mutating func keep(_ collisions: [Pair]) {
        var names = UniqueNames(taken: (basePairs + pairs).map { Array(bytes[$0.name]) })
        for pair in collisions {
            let name = names.claim(Array(bytes[pair.name]))
            var valueStart = pair.name.upperBound + 1
            while bytes[valueStart - 1] >= 0x80 { valueStart += 1 }
            let value = Array(bytes[valueStart..<pair.range.upperBound])
            name.withUnsafeBytes { name in value.withUnsafeBytes { add(normal: name, value: $0) } }
        }
        hasCollision = true
        sort()
    }
}
