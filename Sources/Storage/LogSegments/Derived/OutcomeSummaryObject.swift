import LogCatalog
import LogColumns
import LogModel
import LogScan

/// The name and the body of a segment's stored ``OutcomeSummary`` (docs/format/outcome-summary.md).
public enum OutcomeSummaryObject {
    /// Earlier releases delete what they do not know below this prefix when they erase lines.
    static let prefix = ErrorIndexObject.prefix + "outcomes."
    /// Raised by a release that changes what `OutcomeReader` returns for any entry, or the start
    /// that a line yields. All summaries are then built again.
    public static let edition = 3
    /// Higher levels find chance repetitions in the histograms, which cost more than they save.
    static let compressionLevel: Int32 = 1

    public static func name(_ record: SegmentRecord) -> String {
        let identity = ErrorIndexObject.identity(record, edition: edition)
        let hash = String(ByteHash.hash(identity, identity.count), radix: 16)
        return "\(prefix)\(record.id)-\(hash).eix"
    }

    /// The fields of all cells are stored field by field, so that each compresses by itself.
    private struct Columns<Column> {
        var slots: Column
        var rows: Column
        var untimed: Column
        var lowestBuckets: Column
        var bins: Column
    }

    public static func encode(
        _ summary: OutcomeSummary, of record: SegmentRecord, _ out: inout [UInt8]
    ) {
        var columns = Columns<[UInt8]>(
            slots: [], rows: [], untimed: [], lowestBuckets: [], bins: [])
        var lowestBucket: Int64 = 0
        out.append(varint: summary.series.count)
        for (number, series) in summary.series.enumerated() {
            let key = series.key
            out.append(varint: key.stream)
            out.append(key.kind << 3 | key.result << 1 | (key.isOverflow ? 1 : 0))
            out.append(counted: Array(summary.names.bytes[summary.names.range(number)]))
            out.append(varint: series.cells.count)
            var slot = MinuteSlot(holding: record.firstTime).number - 1
            for cell in summary.cells[series.cells] {
                let gap = cell.slot.number - exchange(&slot, with: cell.slot.number) - 1
                columns.slots.append(varint: Int(gap))
                columns.rows.append(varint: Int(cell.rows))
                var untimed = Int(cell.rows)
                DurationHistogram.forEachBin(of: cell.durations, in: summary.bins) {
                    untimed -= $1
                }
                columns.untimed.append(varint: untimed == cell.rows ? 0 : untimed + 1)
                if untimed == cell.rows { continue }
                let lowest = Int64(cell.durations.lowestBucket)
                let change = lowest - exchange(&lowestBucket, with: lowest)
                columns.lowestBuckets.append(varint: Varint.zigzag(change))
                columns.bins += summary.bins[cell.durations.bytes]
            }
        }
        for column in [
            columns.slots, columns.rows, columns.untimed, columns.lowestBuckets, columns.bins,
        ] {
            out.append(counted: column)
        }
        summary.startList.encode(of: record, &out)
    }

    public static func decode(
        _ reader: inout ByteReader, of record: SegmentRecord, memory: Reservation
    ) throws -> OutcomeSummary {
        var summary = try series(&reader, of: record, memory: memory)
        func column() throws(FormatError) -> UnsafeRawBufferPointer {
            try reader.bytes(count: reader.varintCount())
        }
        let bytes = try Columns(
            slots: column(), rows: column(), untimed: column(), lowestBuckets: column(),
            bins: column())
        summary.startList = try StartList(&reader, of: record, memory: memory)
        let count = summary.series.last?.cells.upperBound ?? 0
        guard reader.atEnd, count <= bytes.slots.count else {
            throw FormatError(.invalid("the columns of the outcome summary"), at: reader.offset)
        }
        try memory.reserve(count * MemoryLayout<OutcomeSummary.Cell>.stride + bytes.bins.count)
        summary.cells.reserveCapacity(count)
        try readCells(bytes, of: record, into: &summary)
        summary.bins = Array(bytes.bins)
        return summary
    }

    private static func series(
        _ reader: inout ByteReader, of record: SegmentRecord, memory: Reservation
    ) throws -> OutcomeSummary {
        var summary = OutcomeSummary()
        var end = 0
        let seriesCount = try reader.elementCount()
        try memory.reserve(seriesCount * (MemoryLayout<OutcomeSummary.Series>.stride + 16))
        summary.series.reserveCapacity(seriesCount)
        for _ in 0..<seriesCount {
            let stream = try reader.wholeNumber()
            let flags = try reader.uint8()
            let name = try reader.bytes(count: reader.varintCount())
            let count = try reader.elementCount()
            let key = OutcomeSummary.Key(
                stream: stream, kind: flags >> 3, result: flags >> 1 & 3, isOverflow: flags & 1 == 1
            )
            guard stream < record.streams, key.kind < OutcomeSummary.Key.kindCount, count > 0 else {
                throw FormatError(.invalid("a series of the outcome summary"), at: reader.offset)
            }
            summary.series.append(OutcomeSummary.Series(key, cells: end..<end + count))
            summary.names.append(name)
            end += count
        }
        return summary
    }

    @inline(never)
    private static func readCells(
        _ bytes: Columns<UnsafeRawBufferPointer>, of record: SegmentRecord,
        into summary: inout OutcomeSummary
    ) throws(FormatError) {
        var columns = Columns(
            slots: ByteReader(bytes.slots), rows: ByteReader(bytes.rows),
            untimed: ByteReader(bytes.untimed), lowestBuckets: ByteReader(bytes.lowestBuckets),
            bins: ByteReader(bytes.bins))
        let lastSlot = Int(MinuteSlot(holding: record.lastTime).number)
        var rowsLeft = UInt64(clamping: min(record.rows, Int(UInt32.max)))
        var lowestBucket = 0
        for series in summary.series {
            var slot = Int(MinuteSlot(holding: record.firstTime).number) - 1
            for _ in series.cells {
                slot += Int(min(try columns.slots.varint(), UInt64(UInt32.max))) + 1
                let rows = try columns.rows.varint()
                let untimed = try columns.untimed.varint()
                guard slot <= lastSlot, rows > 0, rows <= rowsLeft, untimed <= rows else {
                    throw FormatError(.invalid("a cell of the outcome summary"), at: 0)
                }
                rowsLeft -= rows
                var durations = DurationHistogram.Place()
                durations.start = UInt32(truncatingIfNeeded: columns.bins.offset)
                if untimed > 0 {
                    let change = Varint.unzigzag(try columns.lowestBuckets.varint())
                    lowestBucket += Int(Int32(clamping: change))
                    durations = try DurationHistogram.check(
                        &columns.bins, lowestBucket: lowestBucket,
                        durations: Int(rows - (untimed - 1)))
                }
                summary.cells.append(
                    OutcomeSummary.Cell(
                        slot: MinuteSlot(number: Int32(slot)), rows: UInt32(rows),
                        durations: durations))
            }
        }
    }
}

extension StartList {
    fileprivate func encode(of record: SegmentRecord, _ out: inout [UInt8]) {
        out.append(varint: texts.count)
        for text in texts { out.append(string: text) }
        out.append(varint: starts.count)
        for start in starts {
            for number in [start.stream, start.headline, start.version] {
                out.append(varint: number)
            }
            out.append(varint: UInt64(bitPattern: start.time &- record.firstTime))
        }
    }

    fileprivate init(
        _ reader: inout ByteReader, of record: SegmentRecord, memory: Reservation
    ) throws {
        self.init()
        // An empty text takes a byte here, and a start four.
        try memory.reserve(MemoryLayout<String>.stride * reader.left)
        for _ in 0..<(try reader.elementCount()) { texts.append(try reader.string()) }
        for _ in 0..<(try reader.elementCount()) {
            let stream = try reader.wholeNumber()
            let headline = try reader.wholeNumber()
            let version = try reader.wholeNumber()
            let time = record.firstTime &+ Int64(bitPattern: try reader.varint())
            guard stream < record.streams, max(headline, version) < texts.count,
                record.firstTime <= time, time <= record.lastTime
            else {
                throw FormatError(.invalid("a start of the outcome summary"), at: reader.offset)
            }
            starts.append(Start(stream: stream, time: time, headline: headline, version: version))
        }
    }
}
