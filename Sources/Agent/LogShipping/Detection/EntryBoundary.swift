import LineReading
import LogModel
import LogParsing

/// Recognizes lines that ``EntryShape`` appends to no entry, and that state their own time.
enum EntryBoundary {
    /// - Parameter needsLevel: the lines may be in a slow query, which a time alone does not end.
    static func isCertain(
        before text: UnsafeRawBufferPointer, after previous: UnsafeRawBufferPointer,
        needsLevel: Bool
    ) -> Bool {
        var reader = EntryLineReader()
        return reader.read(text) { line, text, _ in
            guard let claim = ClaimedTime(line.header, of: text),
                claim.hasLevel || !needsLevel && claim.kind != .printed
            else { return false }
            // Detection sees the lines only after rsyslog's escapes are decoded.
            let isEscaped =
                text.end(of: "#0") != nil || line.body != nil && previous.end(of: "#0") != nil
            return !isEscaped && EntryShape.certainlyBegins(line, text, after: previous)
        }
    }
}
