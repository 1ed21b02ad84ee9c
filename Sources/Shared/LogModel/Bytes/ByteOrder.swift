#if canImport(Glibc)
    import Glibc
#else
    import Darwin
#endif

/// Byte strings in byte order: as Go, and `memcmp`, compare them.
public enum ByteOrder {
    /// Below 0, 0 or above 0 as `a` comes before, with or behind `b`.
    @inline(__always)
    public static func compare(_ a: UnsafeRawBufferPointer, _ b: UnsafeRawBufferPointer) -> Int {
        let shared = min(a.count, b.count)
        let difference = shared == 0 ? 0 : Int(memcmp(a.baseAddress!, b.baseAddress!, shared))
        return difference != 0 ? difference : a.count - b.count
    }

    @inline(__always)
    public static func areEqual(_ a: UnsafeRawBufferPointer, _ b: UnsafeRawBufferPointer) -> Bool {
        a.count == b.count && (a.isEmpty || a.baseAddress == b.baseAddress || memcmp(a.baseAddress!, b.baseAddress!, a.count) == 0)
    }
}
