import LineReading
import LineStages
import LogModel

/// What the text of an entry's first line shows about the lines that may follow it.
///
/// Most entries end at a line with a timestamp, so it is read only when another line follows.
struct FirstLine: Sendable {
    let indentation: Int
    /// It has a header of any layout.
    let isStamped: Bool
    /// Its level is written as a logger does, unlike in a script's `WARNING: …` or a shell's `Killed`.
    let hasLoggedLevel: Bool
    /// It is of an access log, which has no messages of several lines.
    let isRequest: Bool
    let mentionsFailure: Bool

    private static let bytesMax = 1024

    init(of entry: [UInt8]) {
        self = entry.withUnsafeBytes { entry in
            let line = entry.prefix(Self.bytesMax).before("\n").buffer
            var plain: [UInt8] = []
            guard Decolorizer.strip(line, into: &plain) else { return FirstLine(line) }
            return plain.withUnsafeBytes { FirstLine($0) }
        }
    }

    private init(_ line: UnsafeRawBufferPointer) {
        indentation = LineCues.indentation(of: line)
        isStamped = LineCues.isStamped(line) || SlowQueryLine.isBanner(line)
        let level = LineHeader(line).level ?? LevelDetector.headerLevel(of: line)
        hasLoggedLevel = level != nil && !LineCues.isQuotedError(line)
        isRequest = LineCues.isRequest(line)
        mentionsFailure = LineCues.mentionsFailure(line)
    }
}
