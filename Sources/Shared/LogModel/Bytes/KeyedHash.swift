/// A hash of bytes for tables that are asked for every row: a multiplication for sixteen bytes, where `Hasher` takes several times as long.
/// Its keys are those of the process, so texts cannot be made beforehand to meet in one place.
public enum KeyedHash {
    private static let keys = (key(1), key(2), key(3))

    public static func of(_ bytes: UnsafeRawBufferPointer) -> Int { Int(truncatingIfNeeded: of(bytes, keys: keys)) }

    /// The same in every process, for IDs and samples; not for the place in a table.
    public static func stable(_ bytes: UnsafeRawBufferPointer, seed: UInt64 = 0) -> UInt64 {
        of(bytes, keys: (mix(seed ^ 0x9E37_79B9_7F4A_7C15, 0xD6E8_FEB8_6659_FD93), 0xA076_1D64_78BD_642F, 0xE703_7ED1_A0B4_28DB))
    }

    @inline(__always)
    private static func of(_ bytes: UnsafeRawBufferPointer, keys: (UInt64, UInt64, UInt64)) -> UInt64 {
        let count = bytes.count
        func word(_ at: Int) -> UInt64 { bytes.loadUnaligned(fromByteOffset: min(at, count &- 8), as: UInt64.self) }
        var hash = keys.0
        if count < 8 {
            hash = mix(bytes.reduce(0) { $0 << 8 | UInt64($1) } ^ keys.1, hash)
        } else if count <= 16 {
            hash = mix(word(0) ^ keys.1, word(8) ^ hash)
        } else {
            var at = 0
            while at < count {
                hash = mix(word(at) ^ keys.1, word(at &+ 8) ^ hash)
                at &+= 16
            }
        }
        return mix(hash ^ keys.1, keys.2 ^ UInt64(count))
    }

    private static func key(_ number: Int) -> UInt64 { UInt64(truncatingIfNeeded: number.hashValue) }

    private static func mix(_ a: UInt64, _ b: UInt64) -> UInt64 {
        let product = a.multipliedFullWidth(by: b)
        return product.high ^ product.low
    }
}
