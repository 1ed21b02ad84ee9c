import LogModel
import LogWAL

/// As it travels between servers of one version: magic, version u32, flushed log u64, count u32, then for each piece number u64, length u64, bytes u32
/// and the records. Records have checksums of their own.
extension LogExcerpt {
    private static let magic = Array("SIGYNLOG".utf8)
    private static let version: UInt32 = 1

    public var bytes: [UInt8] {
        var out = Self.magic
        out.reserveCapacity(32 + pieces.reduce(0) { $0 + $1.records.count + 20 })
        out.append(uint32: Self.version)
        out.append(uint64: flushedLog)
        out.append(uint32: UInt32(pieces.count))
        for piece in pieces {
            out.append(uint64: piece.end.number)
            out.append(uint64: UInt64(piece.end.length))
            out.append(uint32: UInt32(piece.records.count))
            out.append(contentsOf: piece.records)
        }
        return out
    }

    /// Nil: it is cut off, or of another version.
    init?(_ bytes: [UInt8]) {
        guard bytes.starts(with: Self.magic) else { return nil }
        let read = try? bytes.withBytes { (buffer) throws(FormatError) -> LogExcerpt? in
            var reader = ByteReader(buffer)
            try reader.skip(Self.magic.count)
            guard try reader.uint32() == Self.version else { return nil }
            var excerpt = LogExcerpt(flushedLog: try reader.uint64(), pieces: [])
            for _ in 0..<(try reader.uint32()) {
                let (number, length) = (try reader.uint64(), Int(clamping: try reader.uint64()))
                let records = [UInt8](try reader.bytes(count: Int(try reader.uint32())))
                excerpt.pieces.append(LogPiece(end: LogPlace(number: number, length: length), records: records))
            }
            return reader.atEnd ? excerpt : nil
        }
        guard let excerpt = read ?? nil else { return nil }
        self = excerpt
    }
}
