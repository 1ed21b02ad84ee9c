import LineReading
import LogModel
import LogParsing
import LokiAPI

/// The timestamp, level and trace ID that a line states. It refers to the line's bytes by range.
struct LineHeader {
    enum Syntax { case text, logfmt, json }

    enum Time: Equatable {
        case written(WrittenTime)
        case unix(Timestamp)
    }

    var syntax = Syntax.text
    var time: Time?
    var level: LogLevel?
    var traceID: Range<Int>?
    /// `java.util.logging` writes the level and the message on the next line.
    var isJavaLogging = false
    /// The format has no messages of several lines, as in an access log.
    var isSingleLine = false
    /// Ecto writes its SQL on the next line.
    var announcesQuery = false
    var isIndented = false

    var isEmpty: Bool { time == nil && level == nil && syntax != .json }

    init() {}

    /// - Parameter line: without color codes.
    init(_ line: UnsafeRawBufferPointer) {
        self = FieldHeader.read(line) ?? TextHeader.read(line)
        isIndented = line.first.map(Bytes.isSpace) == true
    }
}

/// The application's text behind a ``LinePrefix``.
struct LineBody {
    let writer: UInt64
    private(set) var header: LineHeader
    let kind: TraceLine

    init?(_ line: UnsafeRawBufferPointer) {
        guard let prefix = LinePrefix(line) else { return nil }
        let text = line[prefix.end...].buffer
        writer = prefix.writer
        header = LineHeader(text)
        header.traceID = header.traceID.map { $0.lowerBound + prefix.end..<$0.upperBound + prefix.end }
        kind = TraceLine.classify(text, &header)
    }
}
