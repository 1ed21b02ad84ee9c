/// A hash of bytes for tables that are asked for every row: a multiplication for sixteen bytes, where `Hasher` takes several times as long.
/// Its keys are those of the process, so texts cannot be made beforehand to meet in one place.
public enum KeyedHash {
    private static let keys = (key(1), key(2), key(3))

    public static func of(_ bytes: UnsafeRawBufferPointer) -> Int {
        let (keys, count) = (keys, bytes.count)
        func word(_ at: Int) -> UInt64 { bytes.loadUnaligned(fromByteOffset: min(at, count &- 8), as: UInt64.self) }
        var hash = keys.0
        if count < 8 {
            hash = mix(bytes.reduce(0) { $0 << 8 | UInt64($1) } ^ keys.1, hash)
        } else {
            for at in stride(from: 0, to: count, by: 16) { hash = mix(word(at) ^ keys.1, word(at &+ 8) ^ hash) }
        }
        return Int(truncatingIfNeeded: mix(hash ^ keys.1, keys.2 ^ UInt64(count)))
    }

    private static func key(_ number: Int) -> UInt64 { UInt64(truncatingIfNeeded: number.hashValue) }

    private static func mix(_ a: UInt64, _ b: UInt64) -> UInt64 {
        let product = a.multipliedFullWidth(by: b)
        return product.high ^ product.low
    }
}
