import LineReading
import LogModel

/// Decides which lines continue an entry: one with a header like the entry's own begins the next.
///
/// It knows nothing of earlier entries. An agent resumes a file at the start of an entry, and must
/// then cut it as before, or the server could not deduplicate it (decision 0056).
public struct EntryShape: Sendable {
    /// A line that may continue the entry, without a prefix that it repeats.
    private struct Candidate {
        let header: LineHeader
        var kind: TraceLine
        let text: UnsafeRawBufferPointer
        /// A logger wrote the first line, so all lines up to its next one are part of the message.
        let isLogged: Bool
    }

    /// The maximum number of consecutive lines without indentation in the message of an exception
    /// that has no header. Further ones are other output.
    private static let plainLinesMax = 10
    /// Lines that all begin with this many spaces are aligned, rather than indented.
    private static let paddingMax = 2
    /// After more outcomes, a traceback is taken to have broken off.
    private static let interruptionsMax = 16

    public private(set) var level: LogLevel?
    /// Set by the line that states the time of a slow query, if the first line does not.
    public private(set) var statementTime: Timestamp?
    private var state = TraceState.message
    private let first: FirstHeader
    /// The next line was sent as a message of its own.
    public var isFramed = false
    /// What the latest line shows about the entry.
    private(set) var evidence = TraceEvidence.absent
    private var firstLine: FirstLine?
    /// Set once a line of a trace has repeated the beginning of the first.
    private var repeated: RepeatedPrefix?
    private var fragment = TraceFragment.ruledOut
    private var lineCount = 1
    private var interruptions = 0
    private(set) var hasFrames = false
    /// The last line was a frame of Python without indentation, so the next one is its source code.
    private var expectsSource = false

    /// Whether no line can continue it.
    public var isComplete: Bool { first.syntax == .json }

    public var isFragment: Bool { fragment == .certain || fragment == .lastLines }

    /// Whether it is a traceback that has not reached its exception.
    ///
    /// - Parameter entry: its text. Lambda prints the exception first.
    public func isUnfinished(_ entry: [UInt8]) -> Bool {
        (state == .traceback || state == .cause) && !isFragment
            && !entry.starts(with: "[ERROR] ".utf8)
    }

    /// Whether a blank line after this text divides a message. Exceptions have paragraphs, and
    /// Spring Boot reports a failure below a header without a message.
    func hasParagraphs(_ entry: [UInt8]) -> Bool {
        first.isFull
            && (isProblem || lineCount == 2 && entry.last { $0 > 0x20 }?.isOne(of: ":-") == true)
    }

    var isError: Bool { Self.isAtLeast(.error, level) }

    @inline(__always)
    public init(_ line: EntryLine) {
        first = FirstHeader(line)
        level = line.level
        if line.role != .cause { advance(line.role) }
        if line.header.isJavaLogging { state = .expectingLevel }
    }

    /// Begins an entry of a batch, which may have cut a stack trace before this line.
    ///
    /// - Parameters:
    ///   - text: the line without color codes.
    ///   - isFirst: no line of its writer precedes it in the batch.
    public init(_ line: EntryLine, inBatch text: UnsafeRawBufferPointer, isFirst: Bool) {
        self.init(line)
        let body = line.text(in: text)
        fragment = TraceFragment(line, text: body, isFirst: isFirst)
        guard fragment == .certain else { return }
        level = .error
        state = line.role == .cause ? .cause : TraceFragment.isOfPython(body) ? .traceback : .trace
    }

    /// Returns false if the line begins another entry, as each that ends a request or a job does.
    ///
    /// - Parameters:
    ///   - text: the line without color codes.
    ///   - entry: the entry so far.
    public mutating func accept(
        _ line: EntryLine, _ text: UnsafeRawBufferPointer, _ marks: LineMarks, after entry: [UInt8]
    ) -> Bool {
        let before = (level, state, fragment, hasFrames)
        guard acceptByShape(line, text, marks, after: entry) else { return false }
        guard OutcomeReader.hasOwnOutcome(text, after: entry) else { return true }
        (level, state, fragment, hasFrames) = before
        return false
    }

    /// Whether another thread has written this outcome into a traceback, which then goes on. Call
    /// it before ``accept(_:_:_:after:)``.
    public mutating func isInterrupted(
        by line: EntryLine, _ text: UnsafeRawBufferPointer, after entry: [UInt8]
    ) -> Bool {
        guard state == .traceback, !line.header.hasTime, interruptions < Self.interruptionsMax,
            line.role != .frame, !line.header.isIndented, isUnfinished(entry),
            OutcomeReader.hasOwnOutcome(text, after: entry)
        else { return false }
        interruptions += 1
        return true
    }

    private mutating func acceptByShape(
        _ line: EntryLine, _ text: UnsafeRawBufferPointer, _ marks: LineMarks, after entry: [UInt8]
    ) -> Bool {
        defer { lineCount += 1 }
        evidence = .absent
        if isComplete || !line.header.hasTime && SlowQueryLine.isBanner(text) { return false }
        if first.slowQuery != nil { return acceptSlowQuery(line.header, text) }
        if line.header.slowQuery != nil { return false }
        if marks.mayBePostgres && Self.isPostgresDetail(text, of: entry) { return true }
        if repeated != nil || mayRepeatPrefix(line, text),
            let isAccepted = acceptBehindRepeatedPrefix(line, text, after: entry)
        {
            return isAccepted
        }
        if line.header.hasTime && line.body == nil { return false }
        if lineCount == 1, line.role != .frame, Self.hasSeveralLines(entry) { return false }
        // Rails repeats only its tags on the further lines of a message.
        if let body = line.body, let writer = first.writer,
            body.prefix.writer == writer || !first.isFull
        {
            guard body.prefix.writer == writer, !body.header.hasTime else { return false }
            let text = text[body.prefix.end...].buffer
            let candidate = Candidate(
                header: body.header, kind: body.kind, text: text, isLogged: false)
            return accept(
                prefixed: candidate, isSimultaneous: isSimultaneous(line.header), after: entry)
        }
        if line.header.hasTime { return false }
        if state == .expectingLevel, line.header.syntax == .text, line.header.level != nil {
            level = line.header.level
            state = .message
            evidence = .indentation
            return true
        }
        // Most lines of a log without timestamps end here, and need no look at the first line.
        let hasLevel = line.header.level != nil && line.kind == .possibleHeader
        if state == .message && hasLevel && !first.isFull && !expectsSource { return false }
        if firstLine == nil { firstLine = FirstLine(first, of: entry) }
        if !hasHeader { findException(in: entry, before: line.kind) }
        let candidate = Candidate(
            header: line.header, kind: line.kind, text: text, isLogged: hasHeader)
        return accept(candidate, after: entry)
    }

    /// Whether the first line has a time or a level.
    private var hasHeader: Bool {
        if first.isFull { return true }
        guard first.syntax == .text, !first.isSingleLine, !first.isBareMessage,
            let firstLine, !firstLine.isRequest
        else { return false }
        return firstLine.hasHeader
    }

    /// Whether its level lets a stack trace be part of it.
    private var isProblem: Bool { !first.isSingleLine && Self.isAtLeast(.warn, level) }

    /// Loggers also attach exceptions to ordinary messages. If the message mentions no failure, the
    /// exception was printed by itself.
    private func announcesFailure(_ entry: [UInt8]) -> Bool {
        !first.isSingleLine && first.syntax == .text
            && FirstLine.mentionsFailure(in: entry)
    }

    private static func isAtLeast(_ minimum: LogLevel, _ level: LogLevel?) -> Bool {
        level.map { $0.rawValue >= minimum.rawValue } ?? false
    }

    /// Such a record has come whole, through syslog or CloudWatch Logs.
    private static func hasSeveralLines(_ record: [UInt8]) -> Bool {
        record.withUnsafeBytes { $0.dropLast().contains(0x0A) }
    }

    private static func isPostgresDetail(_ text: UnsafeRawBufferPointer, of entry: [UInt8]) -> Bool
    {
        guard let detail = PostgresLine(text), detail.isDetail else { return false }
        return entry.withUnsafeBytes { PostgresLine($0)?.hasProcess(of: detail) == true }
    }

    private mutating func acceptSlowQuery(
        _ header: LineHeader, _ text: UnsafeRawBufferPointer
    ) -> Bool {
        if header.slowQuery == .user { return first.slowQuery == .time && lineCount == 1 }
        let isErrorLog = header.hasTime && header.level != nil
        if header.slowQuery == .time || isErrorLog { return false }
        if !first.hasTime && statementTime == nil {
            statementTime = SlowQueryLine.statementTime(in: text)
        }
        return true
    }

    /// Whether a line's prefix has nearly the time of the first, as all lines of one write do.
    private func isSimultaneous(_ header: LineHeader) -> Bool {
        guard let own = first.written, case .written(let other)? = header.time
        else { return false }
        return own.day == other.day
            && abs(own.nanoseconds - other.nanoseconds) < Timestamp.nanosecondsPerSecond / 10
    }

    /// A line that repeats the prefix of the first may be a message of its own, so it is joined
    /// only if it is part of a stack trace or of the same write.
    private mutating func accept(
        prefixed body: Candidate, isSimultaneous: Bool, after entry: [UInt8]
    ) -> Bool {
        if isSimultaneous { findException(in: entry, before: body.kind) }
        switch (state, body.kind) {
        case (.traceback, _), (.expectingLine, _), (_, .frame): break
        case (.message, .indented) where isSimultaneous:
            return lineCount > 1 || isProblem || LineCues.isOpen(entry)
        case (.message, .detail) where isSimultaneous && lineCount > 1: return true
        case (.message, _) where !isProblem: return false
        case (.message, .blank): return true
        // The frames are still to come.
        case (.exceptionMessage, .other), (.exceptionMessage, .possibleHeader):
            guard isSimultaneous && !hasFrames else { return false }
        case (_, .other), (_, .possibleHeader): return false
        default: break
        }
        return accept(body, after: entry)
    }

    /// Whether a line without a role of its own may have one behind a prefix.
    @inline(__always)
    private func mayRepeatPrefix(_ line: EntryLine, _ text: UnsafeRawBufferPointer) -> Bool {
        guard line.header.hasTime else {
            return line.role == .other || line.role == .possibleHeader
        }
        // The message of an exception may have several lines before its frames.
        let mayPrecedeFrames = lineCount == 1 || isProblem && !hasFrames
        return mayPrecedeFrames && first.hasTime && line.header.syntax == .text
            && TraceCue.isIn(text) && (line.role == .other || line.role == .possibleHeader)
    }

    /// Returns nil if the line is not to be read behind a repeated prefix.
    private mutating func acceptBehindRepeatedPrefix(
        _ line: EntryLine, _ text: UnsafeRawBufferPointer, after entry: [UInt8]
    ) -> Bool? {
        let known = repeated
        let found = FirstLine.withText(of: entry) { first -> (RepeatedPrefix, TraceLine)? in
            guard let prefix = known ?? RepeatedPrefix(text, repeating: first),
                prefix.end > line.body?.prefix.end ?? 0, prefix.body(of: text, first: first) != nil
            else { return nil }
            return (
                prefix, known == nil ? TraceLine(first[...].dropFirst(prefix.end).buffer) : .other
            )
        }
        guard let (prefix, firstKind) = found else { return nil }
        // Two messages may also begin alike within a quoted field.
        guard text.prefix(prefix.end).count(where: { $0 == UInt8(ascii: "\"") }).isMultiple(of: 2)
        else { return nil }
        let bodyText = text[...].dropFirst(prefix.end).buffer
        let body = EntryLine(bodyText)
        if known == nil {
            // Two logged messages may name exceptions, but only a trace has frames.
            let isTrace =
                line.header.hasTime || line.header.level != nil
                ? TraceEvidence.isFrame(bodyText, kind: body.kind)
                : TraceEvidence(body.kind, text: bodyText, in: .message) >= .heading
            guard isTrace else { return nil }
            repeated = prefix
            if lineCount == 1 && firstKind != .cause { advance(firstKind) }
        }
        if body.header.hasTime { return false }
        let candidate = Candidate(
            header: body.header, kind: body.kind, text: bodyText, isLogged: false)
        return accept(prefixed: candidate, isSimultaneous: false, after: entry)
    }

    /// Notes an exception whose message begins in the first line, as `console.error` prints it.
    private mutating func findException(in entry: [UInt8], before kind: TraceLine) {
        guard state == .message, lineCount == 1, kind == .other || kind == .blank else { return }
        let hasException = entry.withUnsafeBytes {
            LineCues.endsWithException($0) || kind == .blank && $0.end(of: "Error: ") != nil
        }
        if hasException { state = state.after(.exception) }
    }

    private mutating func accept(_ line: Candidate, after entry: [UInt8]) -> Bool {
        var line = line
        let nextFragment = fragment.after(line.kind, text: line.text, count: lineCount)
        if fragment == .possible {
            // The fragment is of a traceback, which ends with its exception.
            if nextFragment == .lastLines
                || nextFragment == .certain && TraceFragment.isOfPython(line.text)
            {
                state = .traceback
            }
        }
        let isSource =
            expectsSource && ![.frame, .exception, .qualifiedException].contains(line.kind)
        if line.kind == .marker { line.kind = state == .traceback ? .indented : .detail }
        if isSource { line.kind = .indented }
        guard isSource || !hasOwnHeader(line, after: entry) else { return false }
        guard continues(line, after: entry), !isShapedLikeHeader(line, after: entry) else {
            return false
        }
        // An ordinary message must not hide the crash that has followed it.
        let isFirstFrame = state == .traceback && line.kind == .frame && !hasFrames
        if isFirstFrame && !isProblem && LineCues.isOutermostFrame(line.text) { level = .error }
        evidence = TraceEvidence(line.kind, text: line.text, in: state)
        fragment = nextFragment
        // A runtime explains its crash in a line that looks like a header.
        if first.role == .crash && line.kind == .possibleHeader { evidence = .trace }
        advance(line.kind)
        expectsSource = state == .traceback && line.kind == .frame && !line.header.isIndented
        return true
    }

    /// Whether a line in no known format is the next of a log whose lines look like the first.
    private func isShapedLikeHeader(_ line: Candidate, after entry: [UInt8]) -> Bool {
        // Rails' lines may have no header, and would continue an earlier request's error.
        if line.text.has("Started ") && line.text.end(of: "\" for ") != nil { return true }
        guard let firstLine, line.kind != .frame, state != .expectingLine else { return false }
        let indentation = LineCues.indentation(of: line.text)
        let isPadded = first.role == .indented && indentation <= Self.paddingMax
        // Next.js begins every entry with one space, also after a trace.
        let isAligned = state == .message || indentation == 1
        if isPadded && isAligned && indentation == firstLine.indentation { return true }
        let isAnnounced = first.isFull && LineCues.isOpen(entry)
        if indentation <= 1 && !isAnnounced && LineCues.isRequest(line.text) { return true }
        // After a known header, other times are data, such as the rows of a table.
        let isKnown = first.hasTime && !firstLine.isRequest
        if isKnown && !line.text.has("[") { return false }
        return (indentation == 0 || state != .traceback) && LineCues.isStamped(line.text)
    }

    /// Whether a line without a timestamp has a header of its own.
    private func hasOwnHeader(_ line: Candidate, after entry: [UInt8]) -> Bool {
        let header = line.header
        if header.level == nil && header.syntax == .text { return false }
        if first.isFull && line.isLogged && isQuoted(line, in: entry) { return false }
        switch (state, line.kind) {
        // `Error: …` is an exception, not a level.
        case (_, .exception), (_, .qualifiedException), (.traceback, .possibleHeader): return false
        // The message may quote another program's error, but not in the layout of its own logger.
        case (.exceptionMessage, .possibleHeader):
            return first.role == .possibleHeader || !Self.isAtLeast(.error, header.level)
                || !isProblem && level != nil
        // It may also quote a JSON response.
        case (.exceptionMessage, _): return header.level != nil
        default: return true
        }
    }

    /// Whether a line with a level or fields is part of a message whose header also has a time.
    private func isQuoted(_ line: Candidate, in entry: [UInt8]) -> Bool {
        if line.header.isBareMessage { return false }
        // An error inside an ordinary entry would be missed by every alert.
        if Self.isAtLeast(.error, line.header.level) && !isError { return false }
        if line.kind == .frame || LineCues.isOpen(entry) { return true }
        return isProblem && (line.header.level == nil || LineCues.isQuotedError(line.text))
    }

    private func continues(_ line: Candidate, after entry: [UInt8]) -> Bool {
        let isLogged = line.isLogged
        switch (state, line.kind) {
        case (.expectingLine, _), (.traceback, .syntaxError): return true
        case (_, .crash), (_, .crashLocation), (_, .warning): return false
        case (.cause, .traceback), (.cause, .syntaxError): return isProblem || hasFrames
        // After an ordinary message or another traceback, it is that of an uncaught exception.
        case (_, .traceback): return (isProblem || announcesFailure(entry)) && !hasFrames
        case (_, .syntaxError): return isProblem && !hasFrames
        // Ruby prints an error's causes like the error itself.
        case (_, .rubyError): return first.role == .rubyError
        case (.traceback, _), (_, .frame), (_, .indented): return true
        case (.exceptionMessage, .exception), (.exceptionMessage, .qualifiedException):
            return isLogged || hasFrames || first.role == .crash || first.role == .crashLocation
        case (_, .exception) where !isProblem:
            return isLogged && level == nil && announcesFailure(entry)
        case (_, .qualifiedException) where !isProblem:
            return isLogged && (level == nil || announcesFailure(entry))
        case (.message, .exception), (.message, .qualifiedException): return true
        case (.message, _), (.expectingLevel, _): return continuesMessage(line, after: entry)
        case (.exceptionMessage(let count), .other),
            (.exceptionMessage(let count), .possibleHeader):
            if isLogged { return true }
            let mayEnd = hasFrames && (first.role != .crash || LineCues.mentionsFailure(line.text))
            if mayEnd && LineCues.isNextMessage(line.text, after: entry) { return false }
            // The items of a list are no other output.
            return count < Self.plainLinesMax || line.text.first?.isOne(of: "?+-*") == true
        // Ruby prints the rest of the message, and its source code, before the frames.
        case (.trace, .other) where first.role == .rubyError && !hasFrames:
            return entry.last == 0x0A || LineCues.continuesException(line.text, after: entry)
        case (_, .exception), (_, .qualifiedException): return isLogged && first.isFull
        case (_, .other), (_, .possibleHeader): return isLogged
        case (_, .cause), (_, .detail), (_, .marker), (_, .blank): return true
        }
    }

    private func continuesMessage(_ line: Candidate, after entry: [UInt8]) -> Bool {
        // The end of a printed object.
        if lineCount > 1 && line.text.first?.isOne(of: "}])") == true { return true }
        guard line.isLogged else { return false }
        if isFramed && lineCount == 1 && !isProblem { return LineCues.isOpen(entry) }
        if first.isFull || isProblem || level == nil { return true }
        // A console's messages mix with printed ones, whose failures an ordinary level would hide.
        return LineCues.isOpen(entry) || !LineCues.mentionsFailure(line.text)
    }

    private mutating func advance(_ kind: TraceLine) {
        state = state.after(kind)
        if kind == .frame || kind == .syntaxError { hasFrames = true }
        level = level ?? kind.level
    }
}
