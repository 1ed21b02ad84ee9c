import LogModel

/// One line of an entry: its header, its role in a stack trace, and the level that these give.
///
/// logship joins lines by it, and the server uses it where a level is otherwise unknown.
public struct EntryLine: Sendable {
    /// The application's text behind a ``LinePrefix``.
    public struct Body: Sendable {
        public let prefix: LinePrefix
        public let header: LineHeader
        public let kind: TraceLine
    }

    /// With the time, level and trace ID of the body, where the prefix has none.
    public private(set) var header: LineHeader
    /// `other` for a line with a timestamp or fields.
    public let kind: TraceLine
    public private(set) var body: Body?

    /// - Parameter line: without color codes.
    public init(_ line: UnsafeRawBufferPointer) {
        header = LineHeader(line)
        kind = Self.classify(line, &header)
        guard let prefix = LinePrefix(line) else { return }
        let text = line[prefix.end...].buffer
        var inner = LineHeader(text)
        let innerKind = Self.classify(text, &inner)
        body = Body(prefix: prefix, header: inner, kind: innerKind)
        if !header.hasTime { header.time = inner.time }
        header.level = header.level ?? inner.level
        if header.traceID == nil, let range = inner.traceID {
            header.traceID = range.lowerBound + prefix.end..<range.upperBound + prefix.end
        }
    }

    /// The role of the application's text.
    public var role: TraceLine {
        guard let body, body.kind != .other else { return kind }
        return body.kind
    }

    /// The application's text in the line that this was read from.
    public func text(in line: UnsafeRawBufferPointer) -> UnsafeRawBufferPointer {
        line[...].dropFirst(body?.prefix.end ?? 0).buffer
    }

    /// The level of an entry that begins with this line.
    public var level: LogLevel? { header.level ?? role.level }

    /// The same, unless only a word gives it, which is doubtful where ``LevelWords`` finds none.
    static func impliedLevel(of line: UnsafeRawBufferPointer) -> LogLevel? {
        let text = withoutPrefix(line)
        if let level = TextHeader.djangoLevel(text) { return level }
        if SlowQueryLine(text) != nil { return LineHeader(text).level }
        switch TraceLine(text) {
        // A trace that was shipped line by line is one error, not one for each frame.
        case .other, .indented, .blank, .detail, .frame: return nil
        default: return EntryLine(line).level
        }
    }

    static func withoutPrefix(_ line: UnsafeRawBufferPointer) -> UnsafeRawBufferPointer {
        line[(LinePrefix(line)?.end ?? 0)...].buffer
    }

    @inline(__always)
    private static func classify(_ line: UnsafeRawBufferPointer, _ header: inout LineHeader)
        -> TraceLine
    {
        // Rust's tracing indents its header in the pretty format.
        if header.isIndented && !header.hasTime && line.has("  2") && line.has("T", at: 12) {
            let inner = LineHeader(line[2...].buffer)
            if inner.hasTime && inner.level != nil {
                (header.time, header.level) = (inner.time, inner.level)
            }
        }
        guard !header.hasTime, header.syntax == .text else { return .other }
        let kind = TraceLine(line)
        switch kind {
        // Go's `panic: …` has the level of any other crash.
        case .crash: header.level = nil
        case .warning: header.level = .warn
        case .possibleHeader: header.level = header.level ?? .error
        case .indented where header.level != nil: return .other
        case .other where header.level == nil:
            header.level = LevelDetector.headerLevel(of: line)
            if header.level != nil { return .possibleHeader }
        default: break
        }
        return kind
    }
}

extension TraceLine {
    /// The level that such a line gives an entry whose header has none.
    public var level: LogLevel? {
        switch self {
        case .frame, .traceback, .syntaxError, .crash, .rubyError: .error
        case .exception, .qualifiedException: .error
        default: nil
        }
    }
}
