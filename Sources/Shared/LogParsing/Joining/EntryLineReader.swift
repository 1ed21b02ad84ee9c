import LineReading
import LogModel

/// Reads line after line for ``EntryShape``, with buffers and a cache that outlast each.
public struct EntryLineReader: Sendable {
    private var plain: [UInt8] = []
    private var recent = RecentLines<EntryLine>()

    public init() {}

    /// - Parameter body: gets what the line is, its text without color codes, and its marks.
    @inline(__always)
    public mutating func read<Result>(
        _ line: UnsafeRawBufferPointer,
        _ body: (EntryLine, UnsafeRawBufferPointer, LineMarks) -> Result
    ) -> Result {
        let marks = LineMarks(line)
        guard marks.mayHaveColors, removeColors(of: line) else {
            return body(recent.value(of: line) { EntryLine(line) }, line, marks)
        }
        return plain.withUnsafeBytes { text in
            body(recent.value(of: text) { EntryLine(text) }, text, LineMarks(text))
        }
    }

    /// Fills `plain`. Returns false if the line has no color codes.
    private mutating func removeColors(of line: UnsafeRawBufferPointer) -> Bool {
        plain.removeAll(keepingCapacity: true)
        return Decolorizer.strip(line, into: &plain)
    }
}
