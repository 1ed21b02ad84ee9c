import LogModel
import LogScan

/// How many rows each stream of a segment has in each minute, and the bytes of their lines (docs/format/segment.md, "Counts").
public struct MinuteCounts: Equatable, Sendable {
    /// Of each stream where its minutes begin, and where the last one's end.
    private(set) var starts: [Int] = [0]
    public private(set) var minutes: [Int64] = []
    public private(set) var rows: [UInt32] = []
    public private(set) var bytes: [Int] = []
    public private(set) var hasEmptyLines = false

    public init() {}

    /// Counts that are so many times fewer than rows are quicker to read than these, and take hardly any room beside them.
    private static let rowsPerCount = 4

    public func places(of stream: Int) -> Range<Int> { starts[stream]..<starts[stream + 1] }

    // MARK: - Writing

    /// The next stream begins.
    public mutating func begin() { starts.append(minutes.count) }

    /// Takes rows that ascend by time.
    public mutating func add(_ columns: EntryColumns, rows range: Range<Int>) {
        var row = range.lowerBound
        while row < range.upperBound {
            let minute = Minute.number(of: columns.timestamps[row])
            let end = Minute.end(minute)
            let start = columns.lineRange(row).lowerBound
            var next = row
            while next < range.upperBound && columns.timestamps[next] <= end {
                if columns.lineRange(next).isEmpty { hasEmptyLines = true }
                next += 1
            }
            let lineBytes = Int(columns.lineEnds[next - 1]) - start
            if starts[starts.count - 2] == minutes.count || minutes.last != minute {
                minutes.append(minute)
                rows.append(0)
                bytes.append(0)
            }
            rows[rows.count - 1] += UInt32(next - row)
            bytes[bytes.count - 1] += lineBytes
            starts[starts.count - 1] = minutes.count
            row = next
        }
    }

    public var isWorthKeeping: Bool { !minutes.isEmpty && minutes.count * Self.rowsPerCount <= rows.reduce(0) { $0 + Int($1) } }

    public func encode() -> [UInt8] {
        var out: [UInt8] = [hasEmptyLines ? 1 : 0]
        for stream in 0..<starts.count - 1 { out.append(varint: places(of: stream).count) }
        for stream in 0..<starts.count - 1 {
            for place in places(of: stream) {
                let isFirst = place == starts[stream]
                out.append(varint: isFirst ? Varint.zigzag(minutes[place]) : UInt64(minutes[place] - minutes[place - 1]))
            }
        }
        for count in rows { out.append(varint: Int(count)) }
        for count in bytes { out.append(varint: count) }
        return out
    }

    // MARK: - Reading

    /// - Parameter streams: rows of each stream: the counts must come to them.
    public static func decode(_ data: ArraySlice<UInt8>, streams: [Int]) throws(FormatError) -> MinuteCounts {
        try Array(data).withBytes { (buffer) throws(FormatError) -> MinuteCounts in
            var reader = ByteReader(buffer)
            var counts = MinuteCounts()
            counts.hasEmptyLines = try reader.uint8() != 0
            for _ in streams {
                let count = try reader.elementCount()
                counts.starts.append(counts.starts[counts.starts.count - 1] + count)
            }
            let total = counts.starts[streams.count]
            guard total <= reader.left else { throw FormatError(.truncated(needed: total, left: reader.left), at: reader.offset) }
            for stream in streams.indices {
                for place in counts.places(of: stream) {
                    let value = try reader.varint()
                    let isFirst = place == counts.starts[stream]
                    counts.minutes.append(
                        isFirst ? Varint.unzigzag(value) : counts.minutes[place - 1] &+ Int64(truncatingIfNeeded: value))
                }
            }
            for stream in streams.indices {
                var rows = 0
                for _ in counts.places(of: stream) {
                    let count = try reader.wholeNumber()
                    guard count <= UInt32.max else { throw FormatError(.invalid("\(count) rows in a minute"), at: reader.offset) }
                    counts.rows.append(UInt32(count))
                    rows += count
                }
                guard rows == streams[stream] else {
                    throw FormatError(.invalid("counts total \(rows) of \(streams[stream]) rows"), at: reader.offset)
                }
            }
            for _ in 0..<total { counts.bytes.append(try reader.wholeNumber()) }
            guard reader.atEnd else { throw FormatError(.invalid("\(reader.left) bytes after the counts"), at: reader.offset) }
            return counts
        }
    }
}
