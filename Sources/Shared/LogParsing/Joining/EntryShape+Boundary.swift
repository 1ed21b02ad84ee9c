import LineReading
import LogModel

extension EntryShape {
    /// The lines of one write are closer than this.
    private static let pauseNanoseconds = Timestamp.nanosecondsPerSecond / 5

    /// Whether no entry accepts the line, so that reading can begin there. The caller rules out
    /// slow queries.
    ///
    /// - Parameters:
    ///   - text: the line without color codes.
    ///   - previous: the line before it, as it was written.
    public static func certainlyBegins(
        _ line: EntryLine, _ text: UnsafeRawBufferPointer, after previous: UnsafeRawBufferPointer
    ) -> Bool {
        guard line.header.hasTime, line.header.slowQuery == nil,
            PostgresLine(text)?.isDetail != true
        else { return false }
        var plain: [UInt8] = []
        guard Decolorizer.strip(previous, into: &plain) else {
            return certainlyBegins(line, text, afterPlain: previous)
        }
        return plain.withUnsafeBytes { certainlyBegins(line, text, afterPlain: $0) }
    }

    private static func certainlyBegins(
        _ line: EntryLine, _ text: UnsafeRawBufferPointer,
        afterPlain previous: UnsafeRawBufferPointer
    ) -> Bool {
        if mayBeOneTrace(text, previous) { return false }
        guard let body = line.body, !body.header.hasTime else { return true }
        let earlier = EntryLine(previous)
        guard earlier.header.hasTime else { return false }
        guard let other = earlier.body, other.prefix.writer == body.prefix.writer else {
            return true
        }
        guard isOrdinary(body.kind), isOrdinary(other.kind),
            case .written(let time)? = line.header.time,
            case .written(let before)? = earlier.header.time
        else { return false }
        return time.nanoseconds - before.nanoseconds > pauseNanoseconds
    }

    /// Whether one of two lines has a role in a trace behind the prefix that they share.
    private static func mayBeOneTrace(
        _ text: UnsafeRawBufferPointer, _ previous: UnsafeRawBufferPointer
    ) -> Bool {
        guard let prefix = RepeatedPrefix(text, repeating: previous) else { return false }
        func hasRole(_ line: UnsafeRawBufferPointer) -> Bool {
            // Two frames also share their indentation and their first word.
            let shared = line[...].prefix(prefix.end)
            let rest = line[...].dropFirst(prefix.end)
            let isNumbered =
                shared.ends("  ") && rest.first.map(Bytes.isDigit) == true
                && rest.drop(while: Bytes.isDigit).prefix(2).equals(". ")
            return isNumbered || shared.ends("\tat ") || shared.ends("  at ")
                || shared.ends("\tfrom ")
                || shared.cut(at: "  File ") != nil || shared.cut(at: ":in ") != nil
                || !isOrdinary(TraceLine(rest.buffer))
        }
        return hasRole(text) || hasRole(previous)
    }

    private static func isOrdinary(_ kind: TraceLine) -> Bool {
        kind == .other || kind == .possibleHeader
    }
}
