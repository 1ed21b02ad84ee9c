import LogColumns
import LogModel

/// What a peer sends in place of a line that a query only counts: a hash for finding duplicates, and the length. An empty line stays empty.
public enum LineDigest {
    static let bytes = 12

    public static func with(_ line: UnsafeRawBufferPointer, _ body: (UnsafeRawBufferPointer) -> Void) {
        guard let start = line.baseAddress, !line.isEmpty else { return body(line) }
        let hash = ByteHash.hash(start.assumingMemoryBound(to: UInt8.self), line.count)
        withUnsafeBytes(of: (hash.littleEndian, UInt32(truncatingIfNeeded: line.count).littleEndian), body)
    }

    private static func length(of row: Int, in entries: EntryColumns) -> Int {
        let range = entries.lineRange(row)
        guard range.count == bytes else { return 0 }
        return entries.lines.withUnsafeBytes {
            Int(UInt32(littleEndian: $0.loadUnaligned(fromByteOffset: range.lowerBound + 8, as: UInt32.self)))
        }
    }

    /// The bytes of the original lines and of the metadata.
    public static func byteCount(of rows: Range<Int>, in entries: EntryColumns) -> Int {
        rows.reduce(0) { $0 + length(of: $1, in: entries) + entries.metadataRange($1).count }
    }

    /// Replaces each digest by a blank line of the original length, for those who measure lines.
    public static func expand(_ entries: inout EntryColumns) {
        var end: UInt32 = 0
        entries.lineEnds = (0..<entries.count).map { row in
            end &+= UInt32(length(of: row, in: entries))
            return end
        }
        entries.lines = [UInt8](repeating: 0x20, count: Int(end))
    }
}
