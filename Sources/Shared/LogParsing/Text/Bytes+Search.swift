#if canImport(Glibc)
    import Glibc
#else
    import Darwin
#endif

extension UnsafeRawBufferPointer {
    /// Where a byte stands at or behind `from`.
    package func index(of byte: UInt8, from: Int = 0) -> Int? {
        guard from < count, let base = baseAddress, let found = memchr(base + from, Int32(byte), count - from) else { return nil }
        return base.distance(to: found)
    }
}
