import LineReading
import LogModel
import LogParsing

/// The timestamp in a line's text. It borrows the line.
struct ClaimedTime {
    /// What the timestamp is the time of.
    enum Kind {
        /// The line itself, which has a level or is a request.
        case logged
        /// Probably the line: it has a message, but no level.
        case plain
        /// A record or row that a program has printed.
        case printed
    }

    let time: LineHeader.Time
    private let isText: Bool
    let hasLevel: Bool
    private let line: UnsafeRawBufferPointer

    /// The layout of `Aug 20 10:00:00`.
    static let syslogLayout = "::"
    private static let layoutBytesMax = 8
    private static let headerBytesMax = 100

    init?(_ header: LineHeader, of line: UnsafeRawBufferPointer) {
        guard let time = header.time else { return nil }
        self.time = time
        self.line = line
        isText = header.syntax == .text
        hasLevel = header.level != nil
    }

    /// This parses the line again, so it is needed only when times disagree.
    var kind: Kind {
        let structure = LineStructure(line)
        let hasMessage = isText || structure.message != nil
        if hasLevel && hasMessage || structure.request != nil { return .logged }
        if isText { return isRow ? .printed : .plain }
        return hasLevel || hasMessage ? .plain : .printed
    }

    /// The punctuation up to the end of the seconds, which tells the writers of a file apart.
    ///
    ///     [2026-08-20 10:00:00,120: ERROR/MainProcess] …   →   [--::,
    var layout: String {
        var marks: [UInt8] = []
        var colonCount = 0
        var plain: [UInt8] = []
        let head = line.prefix(Self.headerBytesMax).buffer
        if !Decolorizer.strip(head, into: &plain) { plain = Array(head) }
        for byte in plain where !Bytes.isNameByte(byte) {
            if (0x21..<0x7F).contains(byte) { marks.append(byte) }
            if colonCount == 2 || marks.count == Self.layoutBytesMax { break }
            if byte.isOne(of: ":") { colonCount += 1 }
        }
        return String(decoding: marks, as: UTF8.self)
    }

    /// `2026-08-20T10:00:00Z,7,paid`
    private var isRow: Bool {
        var at = 0
        guard WrittenTime(line, at: &at) != nil, at < line.count else { return false }
        return line[at].isOne(of: ",;") && !line.has(" ", at: at + 1)
    }
}
