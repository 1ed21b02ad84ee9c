import CShims
import LogModel
import LogScan

/// Which three neighbouring bytes stand somewhere in the texts of a block, hashed to bits. ASCII letters count in lower case.
///
/// One bit for each is enough: a needle of a dozen bytes asks for ten of them.
struct GramBuilder: Sendable {
    private static let bitsMost = 1 << 17
    private static let bitsLeast = 1 << 9
    private var words = [UInt64](repeating: 0, count: bitsMost / 64)

    mutating func add(_ text: UnsafePointer<UInt8>, _ count: Int) {
        if count >= 3 { shim_add_trigrams(text, count, &words) }
    }

    mutating func formUnion(_ other: GramBuilder) {
        words.withUnsafeMutableBufferPointer { words in
            for (place, word) in other.words.enumerated() { words[place] |= word }
        }
    }

    /// As small as leaves half of the bits clear, or so; empty: no text had three bytes.
    func finish() -> [UInt8] {
        var words = words
        var set = words.reduce(0) { $0 + $1.nonzeroBitCount }
        if set == 0 { return [] }
        while words.count * 64 > Self.bitsLeast && set * 5 < words.count * 64 {
            // Halves upon each other: the same as if the hash had been taken modulo the half.
            let half = words.count / 2
            words = (0..<half).map { words[$0] | words[$0 + half] }
            set = words.reduce(0) { $0 + $1.nonzeroBitCount }
        }
        var bytes: [UInt8] = []
        bytes.reserveCapacity(words.count * 8)
        for word in words { bytes.append(uint64: word) }
        return bytes
    }
}

enum GramFilter {
    @inline(__always)
    static func lower(_ byte: UInt8) -> UInt32 { UInt32(byte &- 65 < 26 ? byte | 0x20 : byte) }

    static func lowercased(_ byte: UInt8) -> UInt8 { UInt8(truncatingIfNeeded: lower(byte)) }

    @inline(__always)
    static func bit(_ gram: UInt32) -> Int { Int((gram &* 0x9E37_79B1) >> 15) }

    /// Where the grams of a piece stand in the largest filter; none: it has less than three bytes.
    static func bits(_ piece: ArraySlice<UInt8>) -> [Int] {
        piece.indices.dropLast(2).map { bit(lower(piece[$0]) << 16 | lower(piece[$0 + 1]) << 8 | lower(piece[$0 + 2])) }
    }

    /// False: no text holds the piece with these ``bits(_:)``, in whatever case. - Parameter filter: empty, or a power of two of bytes.
    static func mayHold(_ filter: ArraySlice<UInt8>, _ bits: [Int]) -> Bool {
        if bits.isEmpty { return true }
        if filter.isEmpty { return false }
        let mask = filter.count * 8 - 1
        return bits.allSatisfy { filter[filter.startIndex + ($0 & mask) >> 3] & 1 << UInt8($0 & 7) != 0 }
    }
}

/// The keys of a block's Bloom filter and of the ID index. Columns leave few of them, and a ``KeySurvey`` the others.
struct KeyBuilder {
    private var hashes: [UInt64] = []
    /// For the ``IDIndex``.
    private(set) var ids: [UInt64] = []
    private var recentIDs: [UInt64] = []
    private static let recentIDsMax = 1 << 14

    @inline(__always)
    mutating func add(_ packed: UnsafePointer<UInt8>, _ bytes: Int, width: Int) {
        guard SegmentFormat.shortHexWidths.contains(width) else { return }
        let hash = KeyFilter.hash(packed, bytes, width: width)
        // Lines of one request stand together.
        if hashes.last != hash { hashes.append(hash) }
    }

    mutating func add(_ hash: UInt64) { hashes.append(hash) }

    /// Skips a key that was added recently, which keeps most repetitions out of the ID index's input.
    mutating func addID(_ hash: UInt64) {
        if recentIDs.isEmpty { recentIDs = Array(repeating: 0, count: Self.recentIDsMax) }
        let place = Int(truncatingIfNeeded: hash) & (Self.recentIDsMax - 1)
        if recentIDs[place] == hash && hash != 0 { return }
        recentIDs[place] = hash
        ids.append(hash)
    }

    /// Six bits a key; empty: no key.
    func finish() -> [UInt8] {
        if hashes.isEmpty { return [] }
        var bytes = [UInt8](repeating: 0, count: (hashes.count * KeyFilter.bitsPerKey + 63) / 64 * 8)
        bytes.withUnsafeMutableBufferPointer { bytes in
            for hash in hashes {
                for probe in 0..<KeyFilter.probes {
                    let bit = KeyFilter.bit(hash, probe, bits: bytes.count * 8)
                    bytes[bit >> 3] |= 1 << UInt8(bit & 7)
                }
            }
        }
        return bytes
    }
}

enum KeyFilter {
    static let bitsPerKey = 6
    static let probes = 4
    private static var factors: SIMD4<UInt64> { SIMD4(1, 0xD6E8_FEB8_6659_FD93, 0xE703_7ED1_A0B4_28DB, 0x8EBC_6AF0_9C88_C6E3) }

    @inline(__always)
    static func hash(_ packed: UnsafePointer<UInt8>, _ bytes: Int, width: Int) -> UInt64 {
        ByteHash.mix(ByteHash.hash(packed, bytes) &+ UInt64(width))
    }

    @inline(__always)
    static func bit(_ hash: UInt64, _ probe: Int, bits: Int) -> Int {
        let turned = hash &* factors[probe]
        return Int(turned.multipliedFullWidth(by: UInt64(bits)).high)
    }

    /// Of a value of hexadecimal digits; nil: there are others.
    static func hash(digits: ArraySlice<UInt8>) -> UInt64? {
        guard !digits.isEmpty, ByteClasses(digits).isSubset(of: [.digit, .lowerHex, .upperHex]) else { return nil }
        var packed = [UInt8](repeating: 0, count: (digits.count + 1) / 2)
        return digits.withUnsafeBufferPointer { digits in
            packed.withUnsafeMutableBufferPointer { packed in
                HexText.pack(digits.baseAddress!, digits.count, into: packed.baseAddress!)
                return hash(packed.baseAddress!, packed.count, width: digits.count)
            }
        }
    }

    /// False: one of the hashes was not left by any value.
    static func mayHold(_ filter: ArraySlice<UInt8>, _ hashes: [UInt64]) -> Bool {
        hashes.allSatisfy { hash in
            !filter.isEmpty
                && (0..<probes).allSatisfy { probe in
                    let bit = bit(hash, probe, bits: filter.count * 8)
                    return filter[filter.startIndex + bit >> 3] & 1 << UInt8(bit & 7) != 0
                }
        }
    }
}
