import LineReading
import LogModel

/// What the text of an entry's first line shows about the lines that may follow it.
///
/// Most entries end at a line with a timestamp, so it is read only when another line follows.
struct FirstLine: Sendable {
    let indentation: Int
    /// It has a time in any layout, or a level as a logger writes it, unlike a script's
    /// `WARNING: …` or a shell's `Killed`.
    let hasHeader: Bool
    /// Its header is that of an access log, which has no messages of several lines.
    let isRequest: Bool

    private static let bytesMax = 1024

    init(_ line: FirstHeader, of entry: [UInt8]) {
        self = Self.withText(of: entry) { FirstLine(line, text: $0) }
    }

    private init(_ line: FirstHeader, text: UnsafeRawBufferPointer) {
        indentation = LineCues.indentation(of: text)
        hasHeader =
            line.hasTime || Self.hasLoggedLevel(line, text) || LineCues.isStamped(text)
            || SlowQueryLine.isBanner(text)
        isRequest = hasHeader && LineCues.isRequest(text)
    }

    static func mentionsFailure(in entry: [UInt8]) -> Bool {
        withText(of: entry) { LineCues.mentionsFailure($0) && !LineCues.isRequest($0) }
    }

    private static func hasLoggedLevel(_ line: FirstHeader, _ text: UnsafeRawBufferPointer) -> Bool
    {
        guard line.hasLevel, !LineCues.isQuotedError(text) else { return false }
        return line.role == .other
            || line.role == .possibleHeader && LevelDetector.headerLevel(of: text) != nil
    }

    static func withText<Value>(
        of entry: [UInt8], _ body: (UnsafeRawBufferPointer) -> Value
    ) -> Value {
        entry.withUnsafeBytes { entry in
            let line = entry.prefix(bytesMax).before("\n").buffer
            var plain: [UInt8] = []
            return Decolorizer.strip(line, into: &plain) ? plain.withUnsafeBytes(body) : body(line)
        }
    }
}
