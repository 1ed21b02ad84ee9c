import LineReading
import LogModel

/// Unwraps the lines of a ``ColumnLayout`` in their order.
struct ColumnLines: Sendable {
    private let layout: ColumnLayout
    /// The latest line that had the columns, without its text.
    private var envelope: ExportedLine?
    /// A message that the tool may have indented as JSON, until its last line.
    private var pending: [ExportedLine] = []

    private static let pendingLinesMax = 10_000

    init(_ layout: ColumnLayout) { self.layout = layout }

    mutating func take(_ text: UnsafeRawBufferPointer, number: Int, _ give: (ExportedLine) -> Void)
    {
        var line: ExportedLine
        if let unwrapped = layout.unwrap(text) {
            flush(give)
            line = unwrapped
            line.lineNumber = number
            if layout.hasContinuations { envelope = line }
            if mayBeginDocument(line) { return pending.append(line) }
            return give(line)
        }
        line = envelope ?? ExportedLine([])
        line.text = Array(text)
        line.lineNumber = number
        if pending.isEmpty { return give(line) }
        pending.append(line)
        let isOpening =
            pending.count == 2 && pending[0].text.isEmpty
            && (text[...].equals("{") || text[...].equals("["))
        if text[...].equals("}") || text[...].equals("]") { compact() }
        if !isOpening && !text.has(" ") || pending.count >= Self.pendingLinesMax { flush(give) }
    }

    mutating func flush(_ give: (ExportedLine) -> Void) {
        exchange(&pending, with: []).forEach(give)
    }

    /// `aws logs tail --format json` begins a document on the next line, and `sam logs` on the same.
    private func mayBeginDocument(_ line: ExportedLine) -> Bool {
        layout.columns == [.time, .logStream] && line.text.isEmpty
            || layout.columns == [.logStream, .time] && line.text == [UInt8(ascii: "{")]
    }

    /// Puts a document on one line again, as the application has logged it.
    private mutating func compact() {
        var text: [UInt8] = []
        for line in pending {
            let trimmed = line.text.drop { $0 == 0x20 }
            text += Self.withoutSpaceAfterKey(trimmed)
        }
        // Text that is not JSON keeps its lines.
        guard text.withUnsafeBytes(Self.isDocument) else { return }
        pending[0].text = text
        pending.removeSubrange(1...)
    }

    private static func withoutSpaceAfterKey(_ line: ArraySlice<UInt8>) -> [UInt8] {
        line.withUnsafeBytes { line in
            var rest = line[...]
            guard rest.begins("\"") else { return Array(line) }
            _ = rest.popQuoted()
            guard rest.begins(": ") else { return Array(line) }
            return Array(line[...rest.startIndex]) + rest.dropFirst(2)
        }
    }

    private static func isDocument(_ text: UnsafeRawBufferPointer) -> Bool {
        var reader = JSONReader(Array(text))
        do {
            try reader.skip()
            try reader.end()
            return true
        } catch { return false }
    }
}
