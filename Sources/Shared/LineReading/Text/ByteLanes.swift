/// Eight bytes of a line in one integer. Each test sets the high bit of the bytes that pass it.
@usableFromInline
struct ByteLanes {
    @inlinable static var count: Int { 8 }
    @inlinable static var ones: UInt64 { 0x0101_0101_0101_0101 }
    @inlinable static var highBits: UInt64 { 0x8080_8080_8080_8080 }

    @usableFromInline let bytes: UInt64

    /// - Precondition: the line has eight bytes from there on.
    @inlinable @inline(__always)
    init(_ line: UnsafeRawBufferPointer, at start: Int) {
        bytes = UInt64(littleEndian: line.loadUnaligned(fromByteOffset: start, as: UInt64.self))
    }

    /// Bytes beyond the end of the line are zero.
    @inline(__always)
    init(padding line: UnsafeRawBufferPointer, at start: Int) {
        let last = line.count &- Self.count
        if start <= last {
            bytes = ByteLanes(line, at: start).bytes
        } else if last >= 0 {
            bytes =
                ByteLanes(line, at: last).bytes >> UInt64(truncatingIfNeeded: 8 &* (start &- last))
        } else {
            bytes = line[start...].reversed().reduce(0) { $0 << 8 | UInt64($1) }
        }
    }

    @inlinable @inline(__always)
    func equal(to character: Unicode.Scalar) -> UInt64 {
        let difference = bytes ^ (Self.ones &* UInt64(character.value))
        return ~(((difference & ~Self.highBits) &+ ~Self.highBits) | difference) & Self.highBits
    }

    /// Those up to 0x20.
    @inline(__always)
    var spaces: UInt64 {
        ~(((bytes & ~Self.highBits) &+ Self.ones &* 0x5F) | bytes) & Self.highBits
    }

    /// - Parameter range: of ASCII.
    @inlinable @inline(__always)
    func within(_ range: ClosedRange<Unicode.Scalar>) -> UInt64 {
        let low = bytes & ~Self.highBits
        let reached = low &+ Self.ones &* UInt64(0x80 - range.lowerBound.value)
        let exceeded = low &+ Self.ones &* UInt64(0x7F - range.upperBound.value)
        return reached & ~exceeded & ~bytes & Self.highBits
    }

    /// It also passes `@[\]^_`, and some bytes beyond ASCII.
    @inlinable @inline(__always)
    var capitals: UInt64 { (bytes << 1) & ~(bytes << 2) & Self.highBits }

    /// The offset of the first byte that has passed a test; ``count`` if none has.
    @inlinable @inline(__always)
    static func first(_ passed: UInt64) -> Int { passed.trailingZeroBitCount >> 3 }
}

extension UnsafeRawBufferPointer {
    /// Advances to the first byte that passes the test, or until fewer than eight are left.
    @inlinable @inline(__always)
    func skip(from start: Int, to end: Int, until test: (ByteLanes) -> UInt64) -> Int {
        var at = start
        while at &+ ByteLanes.count <= end {
            let passed = test(ByteLanes(self, at: at))
            if passed != 0 { return at &+ ByteLanes.first(passed) }
            at &+= ByteLanes.count
        }
        return at
    }
}
