/// Appends little-endian numbers, varints and byte ranges to a growing buffer.
extension [UInt8] {
    public mutating func append(uint32 value: UInt32) {
        Swift.withUnsafeBytes(of: value.littleEndian) { append(contentsOf: $0) }
    }

    public mutating func append(uint64 value: UInt64) {
        Swift.withUnsafeBytes(of: value.littleEndian) { append(contentsOf: $0) }
    }

    public mutating func append(int64 value: Int64) { append(uint64: UInt64(bitPattern: value)) }

    public mutating func append(varint value: UInt64) { Varint.append(value, to: &self) }

    public mutating func append(varint value: Int) { Varint.append(UInt64(value), to: &self) }

    /// Varint length, then the bytes.
    public mutating func append(string value: String) {
        append(varint: value.utf8.count)
        append(contentsOf: value.utf8)
    }
}

extension [UInt8] {
    /// `withUnsafeBytes` that keeps the type of the error.
    @inlinable
    public func withBytes<T, E: Error>(_ body: (UnsafeRawBufferPointer) throws(E) -> T) throws(E) -> T {
        try withUnsafeBufferPointer { (buffer) throws(E) -> T in try body(UnsafeRawBufferPointer(buffer)) }
    }

    /// `withUnsafeMutableBytes` that keeps the type of the error.
    @inlinable
    public mutating func withMutableBytes<T, E: Error>(_ body: (UnsafeMutableRawBufferPointer) throws(E) -> T) throws(E) -> T {
        try withUnsafeMutableBufferPointer { (buffer) throws(E) -> T in try body(UnsafeMutableRawBufferPointer(buffer)) }
    }
}

extension ArraySlice<UInt8> {
    /// `withUnsafeBytes` that keeps the type of the error.
    @inlinable
    public func withBytes<T, E: Error>(_ body: (UnsafeRawBufferPointer) throws(E) -> T) throws(E) -> T {
        try withUnsafeBufferPointer { (buffer) throws(E) -> T in try body(UnsafeRawBufferPointer(buffer)) }
    }
}

extension Array where Element == UInt8 {
    /// Appends many small pieces with one check of the capacity: `body` writes at most `limit` bytes and returns how many it has written.
    @inlinable @inline(__always)
    public mutating func append(atMost limit: Int, _ body: (UnsafeMutablePointer<UInt8>) -> Int) {
        append(addingCapacity: limit) { span in
            span.withUnsafeMutableBufferPointer { buffer, count in
                guard let start = buffer.baseAddress else { return }
                count = body(start)
                precondition(count <= limit)
            }
        }
    }

    /// Appends both texts, each after its length as a varint.
    @inlinable
    public mutating func append(counted first: UnsafeRawBufferPointer, and second: UnsafeRawBufferPointer) {
        func lengthBytes(_ count: Int) -> Int { count < 0x80 ? 1 : (Int.bitWidth - count.leadingZeroBitCount + 6) / 7 }
        append(atMost: lengthBytes(first.count) + first.count + lengthBytes(second.count) + second.count) { out in
            var end = out
            end.write(counted: first)
            end.write(counted: second)
            return end - out
        }
    }
}

extension UnsafeMutablePointer<UInt8> {
    /// Writes a text after its length as a varint, and advances past it.
    @inlinable @inline(__always)
    public mutating func write(counted text: UnsafeRawBufferPointer) {
        var length = text.count
        while length > 0x7F {
            pointee = UInt8(truncatingIfNeeded: length) | 0x80
            length >>= 7
            self += 1
        }
        pointee = UInt8(truncatingIfNeeded: length)
        if let start = text.baseAddress { UnsafeMutableRawPointer(self + 1).copyMemory(from: start, byteCount: text.count) }
        self += 1 &+ text.count
    }
}
