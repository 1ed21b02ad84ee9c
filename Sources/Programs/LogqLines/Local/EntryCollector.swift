import LogModel
import LogParsing
import LokiAPI

/// Gathers logship's records into columns, and adds what a server would derive from them.
final class EntryCollector {
    struct Options {
        /// In place of the records' own.
        var labels: Labels?
        var addsLevels = true
    }

    /// In the order of the input. So streams may repeat, and times go back.
    struct Entries {
        let pushed: PushedEntries
        let lineNumbers: [Int]
    }

    /// The first entries, for ``ForeignLayout``.
    private(set) var head: [UInt8] = []

    private let fixedLabels: Labels?
    private let validator: PushValidator
    private var columns = EntryColumns()
    private var streams: [PushedEntries.Stream] = []
    private var lineNumbers: [Int] = []
    private var lastLabels = Fields()
    private var metadata: [UInt8] = []

    init(_ options: Options) {
        var limits = PushLimits()
        limits.discoverLogLevels = options.addsLevels
        if options.labels != nil { limits.discoverServiceName = [] }
        validator = PushValidator(limits)
        fixedLabels = options.labels
    }

    var hasMetadata: Bool { !columns.metadata.isEmpty }

    func add(_ record: Record) {
        let row = columns.count
        if row == 0 || record.labels != lastLabels {
            lastLabels = record.labels
            streams.append(.init(labels: fixedLabels ?? record.labels.labels, rows: row..<row))
        }
        if head.count < ForeignLayout.headBytes {
            head += record.line.prefix(ForeignLayout.headBytes) + [0x0A]
        }
        encode(record.metadata)
        record.line.withUnsafeBytes { line in
            metadata.withUnsafeBytes { columns.append(time: record.time, line: line, metadata: $0) }
        }
        lineNumbers.append(record.lineNumber)
    }

    /// Returns nil if there are none.
    func take() -> Entries? {
        if columns.isEmpty { return nil }
        var next = EntryColumns()
        next.reserve(rows: columns.count * 9 / 8, bytes: columns.lines.count * 9 / 8)
        var end = columns.count
        for index in streams.indices.reversed() {
            streams[index].rows = streams[index].rows.lowerBound..<end
            end = streams[index].rows.lowerBound
        }
        let pushed = PushedEntries(
            streams: exchange(&streams, with: []), columns: exchange(&columns, with: next)
        )
        return Entries(
            pushed: validator.withDerivedFields(pushed),
            lineNumbers: exchange(&lineNumbers, with: []))
    }

    /// Writes what ``MetadataCodec`` would, without a string for each line.
    private func encode(_ fields: Fields) {
        if fields.isEmpty && metadata.isEmpty { return }
        var out = exchange(&metadata, with: [])
        defer { metadata = out }
        out.removeAll(keepingCapacity: true)
        fields.withBytes { bytes in
            func append(_ range: Range<Int>) {
                out.append(varint: range.count)
                out.append(contentsOf: UnsafeRawBufferPointer(rebasing: bytes[range]))
            }
            func appendPair(_ index: Int) {
                if fields.valueRange(index).isEmpty { return }
                append(fields.nameRange(index))
                append(fields.valueRange(index))
            }
            if fields.count == 1 { return appendPair(0) }
            let order = (0..<fields.count).sorted {
                bytes[fields.nameRange($0)].lexicographicallyPrecedes(bytes[fields.nameRange($1)])
            }
            order.forEach(appendPair)
        }
    }
}
