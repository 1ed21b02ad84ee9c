import Synchronization

/// Serves small sequential reads of an object from one large read.
public final class ReadAhead: ObjectReader {
    private static let windowBytes = 8 << 20

    private let reader: any ObjectReader
    private let window = Mutex<(offset: Int, bytes: [UInt8])>((0, []))

    public init(_ reader: any ObjectReader) { self.reader = reader }

    public func size() throws(ObjectStoreError) -> Int { try reader.size() }

    public func read(at offset: Int, into buffer: UnsafeMutableRawBufferPointer) throws(ObjectStoreError) {
        let size = try size()
        guard offset >= 0, offset <= size - buffer.count, buffer.count < Self.windowBytes else {
            return try reader.read(at: offset, into: buffer)
        }
        var (start, bytes) = window.withLock { $0 }
        if offset < start || offset + buffer.count > start + bytes.count {
            start = size <= Self.windowBytes ? 0 : offset
            bytes = try reader.read(start..<min(size, start + Self.windowBytes))
            window.withLock { [start, bytes] in $0 = (start, bytes) }
        }
        buffer.copyBytes(from: bytes[(offset - start)...].prefix(buffer.count))
    }
}
