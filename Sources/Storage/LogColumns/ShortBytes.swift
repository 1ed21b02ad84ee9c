import Glibc

/// Copies and compares bytes that are mostly few: two words that may overlap cost less than a call.
enum ShortBytes {
    @inline(__always)
    static func copy(_ from: UnsafePointer<UInt8>, to: UnsafeMutablePointer<UInt8>, _ count: Int) {
        if count > 16 { return to.update(from: from, count: count) }
        let (source, target) = (UnsafeRawPointer(from), UnsafeMutableRawPointer(to))
        if count >= 8 {
            let first = source.loadUnaligned(as: UInt64.self)
            let last = source.loadUnaligned(fromByteOffset: count &- 8, as: UInt64.self)
            target.storeBytes(of: first, as: UInt64.self)
            target.storeBytes(of: last, toByteOffset: count &- 8, as: UInt64.self)
        } else if count >= 4 {
            let first = source.loadUnaligned(as: UInt32.self)
            let last = source.loadUnaligned(fromByteOffset: count &- 4, as: UInt32.self)
            target.storeBytes(of: first, as: UInt32.self)
            target.storeBytes(of: last, toByteOffset: count &- 4, as: UInt32.self)
        } else if count > 0 {
            let (first, middle, last) = (from[0], from[count >> 1], from[count &- 1])
            to[0] = first
            to[count >> 1] = middle
            to[count &- 1] = last
        }
    }

    @inline(__always)
    static func areEqual(_ a: UnsafePointer<UInt8>, _ b: UnsafePointer<UInt8>, _ count: Int) -> Bool {
        @inline(__always)
        func agree<Word: BitwiseCopyable & Equatable>(_ word: Word.Type, at: Int) -> Bool {
            UnsafeRawPointer(a + at).loadUnaligned(as: word) == UnsafeRawPointer(b + at).loadUnaligned(as: word)
        }
        if count > 16 { return memcmp(a, b, count) == 0 }
        if count >= 8 { return agree(UInt64.self, at: 0) && agree(UInt64.self, at: count &- 8) }
        if count >= 4 { return agree(UInt32.self, at: 0) && agree(UInt32.self, at: count &- 4) }
        return count == 0 || a[0] == b[0] && a[count >> 1] == b[count >> 1] && a[count &- 1] == b[count &- 1]
    }
}
