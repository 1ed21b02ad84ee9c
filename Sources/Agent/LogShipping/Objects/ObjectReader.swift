import LogModel
import LogParsing

/// Reads objects, files and stream records in parts, with constant memory. It removes their envelopes: compression, CloudWatch Logs
/// deliveries and CloudTrail's lists, and for local input those of ``ExportReader``, which holds a download whole.
final class ObjectReader {
    /// The input is corrupt or binary. It has been counted as one rejected record.
    struct Unreadable: Error, CustomStringConvertible {
        var description: String
    }

    private enum Framing {
        case undecided, lines, documents, export
        case binary(BinaryInput)
    }

    var lines: ObjectLines
    let format: FormatOptions
    private let lineBytesMax: Int
    private var decompression = Decompression()
    private var framing = Framing.undecided
    /// The first decompressed bytes, until the framing is known.
    private var head: [UInt8] = []
    var text: TextLines
    private var documents = JSONDocuments()
    private var export: ExportReader?
    private var isStreamRecord = false
    private static let headBytes = 16 << 10

    init(_ format: FormatOptions, flow: SourceFlow, lineBytesMax: Int) {
        lines = ObjectLines(format, flow: flow, lineBytesMax: lineBytesMax)
        (self.format, self.lineBytesMax) = (format, lineBytesMax)
        text = TextLines(encoding: format.encoding, lineBytesMax: lineBytesMax + 1)
    }

    /// - Parameters:
    ///   - time: of the object, the same whenever it is read.
    ///   - origin: metadata that distinguishes its lines from equal lines of other objects.
    func begin(key: String, time: Timestamp, origin: (name: String, value: String)? = nil) {
        lines.begin(key: key, time: time, origin: origin)
        text = TextLines(encoding: format.encoding, lineBytesMax: lineBytesMax + 1)
        (decompression, framing, head, documents) = (Decompression(), .undecided, [], JSONDocuments())
        export = nil
        isStreamRecord = key.isEmpty
    }

    /// Returns false when the agent stops.
    func take(_ part: UnsafeRawBufferPointer) throws(Unreadable) -> Bool {
        lines.counts.bytes += Int64(part.count)
        let goesOn: Bool
        do throws(Unpacker.Damage) { goesOn = try decompression.take(part, output: frame) } catch { throw fail(error) }
        if case .binary(let input) = framing { throw fail(input) }
        return goesOn
    }

    func end() throws(Unreadable) {
        do throws(Unpacker.Damage) { try decompression.end(output: frame) } catch { throw fail(error) }
        if case .undecided = framing { _ = start() }
        if case .binary(let input) = framing { throw fail(input) }
        if case .export = framing { return try endExport() }
        text.flush { line, start, end in lines.give(line, start, end) }
        documents.flush { lines.give(document: $0) }
        lines.end(at: text.position)
    }

    private func endExport() throws(Unreadable) {
        text.flush { line, _, _ in unwrap(line) }
        let isOfJournal = export?.isOfJournal == true
        do throws(ExportReader.Failure) { try export?.end { lines.give($0, isOfJournal: isOfJournal) } } catch { throw fail(error) }
        lines.end(at: text.position)
    }

    private func unwrap(_ line: UnsafeRawBufferPointer) -> Bool {
        let isOfJournal = export?.isOfJournal == true
        export?.take(line) { lines.give($0, isOfJournal: isOfJournal) }
        return !lines.flow.isStopping() && !lines.flow.batcher.isClosed
    }

    /// Decides the framing as soon as there is a line, for input that pauses.
    func startEarly() {
        if case .undecided = framing, head.contains(0x0A) { _ = start() }
    }

    /// Whether the input is known to be lines that no parser or decoder changes.
    var isVerbatim: Bool { text.isUTF8 && lines.format == .raw && export == nil }

    var binary: BinaryInput? { if case .binary(let input) = framing { input } else { nil } }

    /// Reads a record of Kinesis, Firehose or a subscription. Returns false when the agent stops.
    ///
    /// - Parameter identifier: the same at every retry.
    func record(_ data: [UInt8], time: Timestamp, identifier: String) throws(Unreadable) -> Bool {
        begin(key: "", time: time, origin: identifier.isEmpty ? nil : ("record_id", identifier))
        guard try data.withBytes({ (bytes) throws(Unreadable) in try take(bytes) }) else { return false }
        try end()
        return !lines.flow.isOver
    }

    /// Complete lines before the damage are still delivered.
    private func fail(_ cause: some CustomStringConvertible) -> Unreadable {
        if case .undecided = framing { _ = start() }
        let isOfJournal = export?.isOfJournal == true
        // The cause explains why the export is incomplete.
        do { try export?.end { lines.give($0, isOfJournal: isOfJournal) } } catch {}
        lines.end(at: text.position)
        lines.flow.reject()
        return Unreadable(description: cause.description)
    }

    private func frame(_ part: UnsafeRawBufferPointer) -> Bool {
        switch framing {
        case .lines: return Self.cut(part, &text, &lines)
        case .documents: return documents.take(part) { lines.give(document: $0) }
        case .export: return text.take(part) { line, _, _ in unwrap(line) }
        case .binary: return false
        case .undecided:
            head.append(contentsOf: part)
            return head.count < Self.headBytes || start()
        }
    }

    /// Takes its state as parameters: checking exclusive access for each line costs as much as some lines do.
    private static func cut(_ part: UnsafeRawBufferPointer, _ text: inout TextLines, _ lines: inout ObjectLines) -> Bool {
        text.take(part) { line, start, end in lines.give(line, start, end) }
    }

    private func start() -> Bool {
        // Only the same bytes may decide, however the input was split into parts.
        let (all, first) = (exchange(&head, with: []), Self.headBytes)
        let head = Array(all.prefix(first))
        if format.encoding == nil, let binary = BinaryInput(head: head) {
            framing = .binary(binary)
            return false
        }
        if format.unwrapsExports && lines.format == .auto && recognizeExport(head) { return all.withUnsafeBytes(frame) }
        let hasDocuments = head.withUnsafeBytes(isConcatenatedJSON)
        // Otherwise the first document decides the format.
        lines.prepare(head: hasDocuments ? [] : head)
        framing = hasDocuments ? .documents : .lines
        return all.withUnsafeBytes(frame)
    }

    /// Sets the framing if the input is a container's log or an export.
    private func recognizeExport(_ head: [UInt8]) -> Bool {
        var first: [[UInt8]] = []
        var probe = TextLines(encoding: format.encoding, lineBytesMax: Self.headBytes)
        func add(_ line: UnsafeRawBufferPointer, _: Int64, _: Int64) -> Bool {
            first.append(Array(line))
            return true
        }
        _ = head.withUnsafeBytes { probe.take($0, line: add) }
        // A line that is cut off would not fit the layout of the others.
        if first.allSatisfy(\.isEmpty) { probe.flush(line: add) }
        if let container = Self.containerFormat(of: first.filter { !$0.isEmpty }) {
            lines.begin(container: container)
            framing = .lines
            return true
        }
        export = ExportReader(head: first)
        guard let export else { return false }
        let bytesMax = export.isDownload ? ExportReader.downloadBytesMax : Self.envelopedBytesMax(lineBytesMax)
        text = TextLines(encoding: format.encoding, lineBytesMax: bytesMax)
        framing = .export
        return true
    }

    /// The first line decides, or else the next ones if it is cut off.
    private static func containerFormat(of lines: [[UInt8]]) -> LineFormat? {
        let formats = lines.prefix(2 * ExportReader.preambleLinesMax).map { $0.withUnsafeBytes(ContainerLines.format) }
        if let first = formats.first ?? nil { return first }
        return formats.dropFirst().allSatisfy { $0 != nil } ? formats.last ?? nil : nil
    }

    /// journalctl may print each byte of a message as a number.
    private static func envelopedBytesMax(_ lineBytesMax: Int) -> Int { min(4 * lineBytesMax, 64 << 20) + headBytes }

    private func isConcatenatedJSON(_ head: UnsafeRawBufferPointer) -> Bool {
        guard head.first(where: { $0 > 0x20 }) == UInt8(ascii: "{"), format.format != .raw || isStreamRecord else { return false }
        var (probe, first, count) = (JSONDocuments(), [UInt8](), 0)
        _ = probe.take(head) { document in
            if count == 0 { first = Array(document) }
            count += 1
            return true
        }
        func has(_ key: String) -> Bool {
            (count == 0 ? Array(head) : first).withUnsafeBytes { Bytes.find(Array("\"\(key)\"".utf8), in: $0) != nil }
        }
        if has("logEvents") && (count == 0 || has("messageType")) || lines.format == .cloudTrail { return true }
        if format.format == .raw { return false }
        if head.lazy.filter({ $0 > 0x20 }).starts(with: #"{"Records":["#.utf8) { return has("eventVersion") && !has("s3") }
        // Firehose writes records without separators unless it is told otherwise.
        return count > 0 && head.drop { $0 <= 0x20 }.dropFirst(first.count).first == UInt8(ascii: "{")
    }
}
