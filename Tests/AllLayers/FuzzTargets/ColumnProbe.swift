import LogColumns
import LogModel
import LogScan

/// A block of columns without the file around it, as one piece of bytes: for fuzzing the reader behind the checksums.
///
/// Varint rows; varint templates, each varint length and bytes; varint length of the filters, they; varint length of the index, it; the rest is
/// the frames. A zero byte before it marks version 8, whose templates are those of a segment. Row n has the time 2026-01-15T00:00:00Z and n seconds.
public enum ColumnProbe {
    static let start: Timestamp = 1_768_435_200_000_000_000
    private static let rowsMax = 1 << 12

    /// The lines, and the rows that hold `needle` as the columns see it.
    ///
    /// - Throws: where the bytes do not make sense. Bytes that do may still lie about what they hold.
    public static func read(_ bytes: [UInt8], needle: [UInt8]) throws -> (lines: [[UInt8]], found: [UInt32]) {
        try bytes.withBytes { buffer in
            var reader = ByteReader(buffer)
            let (rows, templates, filters, index) = try header(&reader)
            let stored = try reader.bytes(count: reader.left)
            let times = (0..<Int64(rows)).map { start + $0 * Timestamp.nanosecondsPerSecond }
            let frames = try ColumnFrames(index.frames, stored: SharedBytes(stored.count) { $0.copyMemory(from: stored) }, zstd: Zstd())
            let block = try ColumnBlock(index, templates: templates, frames: frames, times: times)
            return try read(block, ColumnIndex(templates: templates, block: index), filters, needle)
        }
    }

    /// Returns lines as a block of version 8; nil if they do not come back from their columns.
    public static func encode(_ lines: [[UInt8]]) -> [UInt8]? {
        let encoder = ColumnBlockEncoder(zstd: Zstd(), level: 1)
        var ends: [UInt32] = []
        for line in lines { ends.append((ends.last ?? 0) + UInt32(line.count)) }
        let times = (0..<Int64(lines.count)).map { start + $0 * Timestamp.nanosecondsPerSecond }
        guard var encoded = encoder.encode(lines: Array(lines.joined()), ends: ends, times: times) else { return nil }
        encoded.index.grams = 0..<encoded.grams.count
        encoded.index.keys = encoded.grams.count..<encoded.grams.count + encoded.keys.count
        var bytes: [UInt8] = [0]
        bytes.append(varint: lines.count)
        TemplateTable.encode(encoder.templates, &bytes)
        bytes.append(counted: encoded.grams + encoded.keys)
        var index: [UInt8] = []
        encoded.index.encode(&index)
        bytes.append(counted: index)
        return bytes + encoded.stored
    }

    /// Reads everything before the frames.
    public static func header(_ reader: inout ByteReader) throws -> (
        rows: Int, templates: [LineTemplate], filters: [UInt8], index: BlockIndex
    ) {
        var rows = try reader.varintCount()
        let version = rows == 0 ? SegmentFormat.shapesVersion : SegmentFormat.shapesVersion - 1
        if rows == 0 { rows = try reader.varintCount() }
        guard rows <= rowsMax else { throw FormatError(.invalid("\(rows) rows"), at: 0) }
        let table = try TemplateTable(&reader, version: version, sharing: [])
        let filters = [UInt8](try reader.bytes(count: reader.varintCount()))
        let head = [UInt8](try reader.bytes(count: reader.varintCount()))
        let index = try head.withBytes { (head) throws(FormatError) in
            var reader = ByteReader(head)
            return try BlockIndex.decode(&reader, rows: rows, known: table, filterBytes: filters.count, version: version)
        }
        return (rows, table.templates, filters, index)
    }

    static func needle(_ bytes: [UInt8]) -> LineNeedle {
        bytes.allSatisfy { $0 < 0x80 } && bytes.count % 2 == 0 ? LineNeedle(folding: bytes) : LineNeedle(bytes)
    }

    private static func read(_ block: ColumnBlock, _ index: ColumnIndex, _ filters: [UInt8], _ needle: [UInt8]) throws -> (
        lines: [[UInt8]], found: [UInt32]
    ) {
        var lines: [UInt8] = []
        var ends: [UInt32] = []
        // Every row is wanted, one by one: how long all lines are together is not known here.
        try block.render(RowBits(all: block.count), bytesMax: 1 << 20, into: &lines, ends: &ends)
        var batch = LogBatch()
        batch.timestamps = block.times
        var request = ScanRequest(matching: try LabelMatching([]), time: .all)
        if !needle.isEmpty {
            let condition = LineCondition(.needle(Self.needle(needle)), isExact: true)
            request.predicate = RowPredicate([condition])
            if try index.proof(0, filters: filters)?.ruledOut(by: [condition]) != nil { batch.selection = [] }
        }
        var search = ColumnSearch(block: block, filters: filters, lineBytes: 1 << 20, map: index.map)
        try search.apply(request, ScanHints(columns: []), to: &batch)
        var start = 0
        let split = ends.map { end in
            defer { start = Int(end) }
            return Array(lines[start..<Int(end)])
        }
        return (split, batch.selection ?? (0..<UInt32(block.count)).map { $0 })
    }
}
