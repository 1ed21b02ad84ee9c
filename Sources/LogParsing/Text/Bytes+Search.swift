#if canImport(Glibc)
    import Glibc
#else
    import Darwin
#endif

extension UnsafeRawBufferPointer {
    /// Where a byte stands at or behind `from`.
    func index(of byte: UInt8, from: Int = 0) -> Int? {
        guard from < count, let base = baseAddress, let found = memchr(base + from, Int32(byte), count - from) else { return nil }
        return base.distance(to: found)
    }

    /// Whether a text stands in it anywhere.
    public func contains(bytes needle: [UInt8]) -> Bool {
        guard let first = needle.first else { return true }
        var at = 0
        while let found = index(of: first, from: at), found + needle.count <= count {
            if memcmp(baseAddress! + found, needle, needle.count) == 0 { return true }
            at = found + 1
        }
        return false
    }
}
