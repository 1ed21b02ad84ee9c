/// The frame of every message between nodes (docs/format/peers.md): magic, version, body, and a checksum of all that.
public enum PeerMessage {
    private static let version: UInt32 = 1

    public static func encode(_ magic: String, _ body: (inout [UInt8]) -> Void) -> [UInt8] {
        var out = Array(magic.utf8)
        out.append(uint32: version)
        body(&out)
        out.append(uint32: CRC32C.checksum(out))
        return out
    }

    /// - Parameter body: has to read all of it.
    public static func decode<T>(_ bytes: [UInt8], _ magic: String, _ body: (inout ByteReader) throws(FormatError) -> T) throws(FormatError)
        -> T
    {
        guard bytes.starts(with: magic.utf8), bytes.count >= magic.utf8.count + 8 else { throw FormatError(.badMagic, at: 0) }
        return try bytes.withBytes { all throws(FormatError) in
            let content = UnsafeRawBufferPointer(rebasing: all.dropLast(4))
            let stored = UInt32(littleEndian: all.loadUnaligned(fromByteOffset: content.count, as: UInt32.self))
            let computed = CRC32C.checksum(content)
            guard stored == computed else { throw FormatError(.badChecksum(stored: stored, computed: computed), at: content.count) }
            var reader = ByteReader(content)
            try reader.skip(magic.utf8.count)
            let version = try reader.uint32()
            guard version == Self.version else { throw FormatError(.unknownVersion(Int(version)), at: magic.utf8.count) }
            let result = try body(&reader)
            guard reader.atEnd else { throw FormatError(.invalid("\(reader.left) bytes after the message"), at: reader.offset) }
            return result
        }
    }
}

extension [UInt8] {
    public mutating func append(range: TimeRange) {
        append(int64: range.start)
        append(int64: range.end)
    }
}

extension ByteReader {
    public mutating func range() throws(FormatError) -> TimeRange { TimeRange(start: try int64(), end: try int64()) }
}
