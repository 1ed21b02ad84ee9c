import LogModel

/// The timestamp, level and trace ID that a line states. It refers to the line's bytes by range.
public struct LineHeader: Sendable {
    public enum Syntax: Sendable { case text, logfmt, json }

    public enum Time: Equatable, Sendable {
        case written(WrittenTime)
        case unix(Timestamp)
    }

    public var syntax = Syntax.text
    public var time: Time?
    public var level: LogLevel?
    public var traceID: Range<Int>?
    /// `java.util.logging` writes the level and the message on the next line.
    public var isJavaLogging = false
    /// The format has no messages of several lines, as in an access log.
    public var isSingleLine = false
    /// Ecto writes its SQL on the next line.
    public var announcesQuery = false
    public var isIndented = false
    /// The level is that of a well-known message, which was written without a header.
    public var isBareMessage = false
    public var slowQuery: SlowQueryLine?

    /// A comparison with nil would copy the time.
    @inlinable public var hasTime: Bool {
        if case .some = time { true } else { false }
    }

    var isEmpty: Bool { !hasTime && level == nil && syntax != .json }

    public init() {}

    /// - Parameter line: without color codes.
    @inline(__always)
    public init(_ line: UnsafeRawBufferPointer) {
        self = FieldHeader.read(line) ?? TextHeader.read(line)
        isIndented = line.first.map(Bytes.isSpace) == true
    }

    /// Returns the time in a field such as nginx's `time_iso8601` or Envoy's `start_time`.
    ///
    /// It is not part of the header, which decides where entries begin and what their levels are.
    public static func secondaryTime(of line: UnsafeRawBufferPointer) -> Time? {
        FieldHeader.secondaryTime(of: EntryLine.withoutPrefix(line))
    }
}
