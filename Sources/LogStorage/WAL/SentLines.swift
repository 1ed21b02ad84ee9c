import CShims
import LogModel

/// The lines of a record that keeps them as their sender packed them: the body tells how many bytes lie between them.
struct SentLines {
    private let bytes: [UInt8]
    private var end = 0

    /// Nil: packing anew saves more than it costs, as the block is hardly packed, or holds much else.
    static func worthKeeping(of entries: PushedEntries) -> PackedLines? {
        guard let packed = entries.packed, packed.block.count < entries.columns.lines.count / 4 * 3,
            packed.block.withUnsafeBytes({ length(of: $0) }) != nil
        else { return nil }
        return packed
    }

    static func appendGaps(_ packed: PackedLines, of entries: EntryColumns, rows: Range<Int>, to out: inout [UInt8]) {
        for row in rows {
            let end = row == 0 ? 0 : Int(packed.starts[row - 1]) + entries.lineRange(row - 1).count
            out.append(varint: Int(packed.starts[row]) - end)
        }
    }

    /// Unpacked; nil: more than a record may hold, or than snappy makes of so few bytes.
    private static func length(of block: UnsafeRawBufferPointer) -> Int? {
        var reader = ByteReader(block)
        guard let length = try? reader.varintCount(), (1...WALFormat.payloadBytesMax).contains(length), length / 32 <= block.count else {
            return nil
        }
        return length
    }

    init(_ block: UnsafeRawBufferPointer) throws(FormatError) {
        let fault = FormatError(.invalid("snappy block of a record"), at: 1)
        guard var length = Self.length(of: block) else { throw fault }
        bytes = [UInt8](unsafeUninitializedCapacity: length) { out, used in
            let status = out.withMemoryRebound(to: CChar.self) { out in
                snappy_uncompress(block.assumingMemoryBound(to: CChar.self).baseAddress, block.count, out.baseAddress, &length)
            }
            used = status == SNAPPY_OK ? length : 0
        }
        if bytes.isEmpty { throw fault }
    }

    /// The next ones, for entries whose lengths are known.
    mutating func read(_ gaps: inout ByteReader, into entries: inout EntryColumns) throws(FormatError) {
        for row in entries.lineEnds.indices {
            let (gap, count) = (try gaps.varintCount(), entries.lineRange(row).count)
            guard gap <= bytes.count - end - count else {
                throw FormatError(.invalid("a line behind the end of its block"), at: gaps.offset)
            }
            entries.lines += bytes[(end + gap)..<(end + gap + count)]
            end += gap + count
        }
    }
}
