import LogModel

/// The lines of a record that keeps them as their sender packed them: the body tells how many bytes lie between them.
struct SentLines {
    private let bytes: [UInt8]
    private var end = 0

    /// Nil: packing anew saves more than it costs, as the block is hardly packed, or holds much else.
    static func worthKeeping(of entries: PushedEntries) -> PackedLines? {
        guard let packed = entries.packed, packed.block.count < entries.columns.lines.count / 4 * 3,
            packed.block.withUnsafeBytes({ fitting($0) != nil })
        else { return nil }
        return packed
    }

    static func appendGaps(_ packed: PackedLines, of entries: EntryColumns, rows: Range<Int>, to out: inout [UInt8]) {
        for row in rows {
            let end = row == 0 ? 0 : Int(packed.starts[row - 1]) + entries.lineRange(row - 1).count
            out.append(varint: Int(packed.starts[row]) - end)
        }
    }

    /// Nil: more than a record may hold.
    private static func fitting(_ bytes: UnsafeRawBufferPointer) -> SnappyBlock? {
        SnappyBlock(bytes).flatMap { (1...WALFormat.payloadBytesMax).contains($0.length) ? $0 : nil }
    }

    init(_ block: UnsafeRawBufferPointer) throws(FormatError) {
        guard let bytes = Self.fitting(block)?.unpacked() else { throw FormatError(.invalid("snappy block of a record"), at: 1) }
        self.bytes = bytes
    }

    /// The next ones, for entries whose lengths are known.
    mutating func read(_ gaps: inout ByteReader, into entries: inout EntryColumns) throws(FormatError) {
        for row in entries.lineEnds.indices {
            let (gap, count) = (try gaps.varintCount(), entries.lineRange(row).count)
            guard gap <= bytes.count - end - count else {
                throw FormatError(.invalid("a line extends past the end of its block"), at: gaps.offset)
            }
            entries.lines += bytes[(end + gap)..<(end + gap + count)]
            end += gap + count
        }
    }
}
