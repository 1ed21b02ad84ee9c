/// Reads little-endian numbers, varints and byte ranges from memory that outlives it; every read is bounds-checked.
public struct ByteReader {
    @usableFromInline let base: UnsafeRawBufferPointer
    @usableFromInline var at: Int

    public private(set) var offset: Int {
        get { at }
        set { at = newValue }
    }

    public init(_ bytes: UnsafeRawBufferPointer) {
        base = bytes
        at = 0
    }

    @inlinable public var atEnd: Bool { at >= base.count }
    public var left: Int { base.count - offset }

    public mutating func uint8() throws(FormatError) -> UInt8 {
        try need(1)
        defer { offset += 1 }
        return base[offset]
    }

    public mutating func uint32() throws(FormatError) -> UInt32 {
        try need(4)
        defer { offset += 4 }
        // `need` is the bounds check; any bit pattern is a UInt32.
        return UInt32(littleEndian: base.loadUnaligned(fromByteOffset: offset, as: UInt32.self))
    }

    public mutating func uint64() throws(FormatError) -> UInt64 {
        try need(8)
        defer { offset += 8 }
        return UInt64(littleEndian: base.loadUnaligned(fromByteOffset: offset, as: UInt64.self))
    }

    public mutating func int64() throws(FormatError) -> Int64 { Int64(bitPattern: try uint64()) }

    @inlinable @inline(__always)
    public mutating func varint() throws(FormatError) -> UInt64 {
        // Eight bytes at once, as nearly all varints are shorter: the first byte without its top bit set ends it, and the groups of seven bits
        // are pushed together.
        if base.count &- at >= 8 {
            let word = UInt64(littleEndian: base.loadUnaligned(fromByteOffset: at, as: UInt64.self))
            let ends = ~word & 0x8080_8080_8080_8080
            if ends != 0 {
                let bits = ends.trailingZeroBitCount &+ 1
                var value = word & (~0 >> UInt64(64 &- bits)) & 0x7F7F_7F7F_7F7F_7F7F
                value = value & 0x007F_007F_007F_007F | (value & 0x7F00_7F00_7F00_7F00) >> 1
                value = value & 0x0000_3FFF_0000_3FFF | (value & 0x3FFF_0000_3FFF_0000) >> 2
                value = value & 0x0000_0000_0FFF_FFFF | (value & 0x0FFF_FFFF_0000_0000) >> 4
                at &+= bits >> 3
                return value
            }
        }
        return try varintByByte()
    }

    @usableFromInline
    mutating func varintByByte() throws(FormatError) -> UInt64 {
        var result: UInt64 = 0
        var shift: UInt64 = 0
        var at = offset
        while true {
            guard at < base.count else { throw FormatError(.truncated(needed: 1, left: 0), at: at) }
            let byte = base[at]
            at += 1
            if shift == 63 && byte > 1 { throw FormatError(.overlongVarint, at: offset) }
            result |= UInt64(byte & 0x7F) << shift
            if byte < 0x80 { break }
            shift += 7
            if shift > 63 { throw FormatError(.overlongVarint, at: offset) }
        }
        offset = at
        return result
    }

    /// A varint that counts bytes or rows still to come: never more than an `Int` holds.
    @inlinable @inline(__always)
    public mutating func varintCount() throws(FormatError) -> Int {
        guard at < base.count, base[at] < 0x80 else { return try longCount() }
        at &+= 1
        return Int(base[at &- 1])
    }

    @usableFromInline
    mutating func longCount() throws(FormatError) -> Int {
        let start = offset
        let value = try varint()
        guard value <= UInt64(Int32.max) else { throw FormatError(.invalid("count \(value) is too large"), at: start) }
        return Int(value)
    }

    @inlinable @inline(__always)
    public mutating func bytes(count: Int) throws(FormatError) -> UnsafeRawBufferPointer {
        if count < 0 || count > base.count &- at { try need(count) }
        at &+= count
        return UnsafeRawBufferPointer(start: base.baseAddress?.advanced(by: at &- count), count: count)
    }

    public mutating func string() throws(FormatError) -> String {
        String(decoding: try bytes(count: varintCount()), as: UTF8.self)
    }

    public mutating func skip(_ count: Int) throws(FormatError) {
        try need(count)
        offset += count
    }

    @usableFromInline
    func need(_ count: Int) throws(FormatError) {
        guard count >= 0 && left >= count else { throw FormatError(.truncated(needed: count, left: left), at: offset) }
    }
}
