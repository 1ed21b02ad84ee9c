import ChangeStatistics
import LineReading
import LineStages
import LogEngine
import LogModel

/// Reads the headline and the error group of an entry before a sample cuts its line and metadata.
struct SampleReader {
    enum Depth { case lines, headlines, errorGroups }

    private static let attributes = ErrorFingerprint.Attribute.allCases.map {
        (
            name: Array($0.rawValue.utf8), ofGroup: $0,
            ofHeadline: EntryReader.Attribute(rawValue: $0.rawValue)
        )
    }

    private let depth: Depth
    private var reader = EntryReader()
    private var fingerprint = ErrorFingerprint(findsVariant: true)

    init(_ depth: Depth) { self.depth = depth }

    /// False also if the headline is a sentence that only mentions an exception.
    private var beginsWithType: Bool {
        let word = reader.headline.prefix { $0 != 0x20 && $0 != UInt8(ascii: ":") }
        let type = reader.exception.type
        return !word.isEmpty && (type.suffix(word.count) == word || type.starts(with: word))
    }

    /// Completes the row whose line and labels end `bytes`.
    mutating func complete(
        _ row: inout LineSample.Row, line: UnsafeRawBufferPointer, level: Severity?,
        _ labels: RowLabels, _ names: RowNames, bytes: inout [UInt8]
    ) {
        guard depth != .lines else { return }
        Self.forEachAttribute(labels, names) { index, value in
            if let attribute = Self.attributes[index].ofHeadline { reader.add(attribute, value) }
        }
        reader.read(line)
        row.form = reader.isRequest ? .request : beginsWithType ? .exception : .message
        if depth == .errorGroups && !reader.isRequest
            && PatternSeverity.isError(line: line, reader, level: level)
        {
            Self.forEachAttribute(labels, names) {
                fingerprint.add(Self.attributes[$0].ofGroup, $1)
            }
            fingerprint.read(line)
            let start = bytes.count
            bytes += fingerprint.digits
            bytes += fingerprint.variant
            if reader.frame.isApplication, let frame = EntrySummary(reader).frame {
                bytes += frame.place.utf8
            }
            row.groupCount = Int32(bytes.count - start)
        }
        // Most headlines are a part of the line, and need no copy.
        let kept = line.prefix(Int(row.lineCount)).buffer
        let found = reader.headline.isEmpty ? 0 : Bytes.find(reader.headline, in: kept)
        let offset = found ?? bytes.count - row.start
        if found == nil { bytes += reader.headline }
        row.text = Int32(offset)..<Int32(offset + reader.headline.count)
    }

    private static func forEachAttribute(
        _ labels: RowLabels, _ names: RowNames,
        _ body: (_ index: Int, UnsafeRawBufferPointer) -> Void
    ) {
        // The order of the attributes is part of a fingerprint.
        for index in attributes.indices {
            for item in labels.items where item.category == .metadata {
                guard names.table.bytes(Int(item.name)) == attributes[index].name else { continue }
                labels.withValue(item) { body(index, $0) }
            }
        }
    }
}
