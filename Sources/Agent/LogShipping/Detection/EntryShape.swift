import LineReading
import LogModel
import LokiAPI

/// Decides which lines continue an entry, from what its lines have been so far.
struct EntryShape: Sendable {
    private enum State: Equatable {
        case message
        /// The next line belongs to the entry, unless it has a timestamp.
        case expectingLine
        /// After `java.util.logging`'s first line.
        case expectingLevel
        /// After an exception's name. Its message may have several lines.
        case exceptionMessage(plainLines: Int)
        /// The first line without indentation names the exception.
        case traceback
        case trace
        /// Another traceback follows.
        case cause
    }

    private static let failureWords = try? Regex2(
        #"(?i)error|exception|fail|retr[yi]|unable|cannot|can't|could not|couldn't|time[d ]*out|ignor|invalid|refused|lost|trace"#)

    private(set) var level: LogLevel?
    private var state = State.message
    /// A logger wrote the first line, so all lines up to its next one are part of the message.
    private let hasFullHeader: Bool
    /// The maximum number of consecutive lines without indentation in an exception's message. Further ones are other output.
    private let plainLinesMax: Int
    private let isJSON: Bool
    private let isSingleLine: Bool
    private let firstKind: TraceLine
    private var hasFrames = false
    /// Of the first line's ``LinePrefix``.
    private let writer: UInt64?
    /// The last line was a frame of Python without indentation, so the next one is its source code.
    private var expectsSource = false

    /// Whether no line can continue it.
    var isComplete: Bool { isJSON }

    /// - Parameter kind: `other` for a line with a timestamp.
    init(_ header: LineHeader, _ kind: TraceLine, body: LineBody?) {
        let kind = body.flatMap { $0.kind == .other ? nil : $0.kind } ?? kind
        writer = body?.writer
        level = header.level
        isJSON = header.syntax == .json
        isSingleLine = header.isSingleLine
        let isLogged = header.time != nil && (header.level != nil || header.isJavaLogging) || header.announcesQuery
        hasFullHeader = header.syntax == .text && isLogged && !isSingleLine && body?.header.time == nil
        plainLinesMax = header.level != nil && kind == .other ? 100 : 10
        firstKind = kind
        if header.isJavaLogging { state = .expectingLevel }
        if kind != .cause { advance(kind) }
    }

    /// Returns false, and changes nothing, if the line begins another entry.
    ///
    /// - Parameter text: the entry so far.
    mutating func accept(_ header: LineHeader, _ kind: TraceLine, after text: [UInt8]) -> Bool {
        if isJSON || header.time != nil { return false }
        if case .expectingLevel = state, header.syntax == .text, header.level != nil {
            level = header.level
            state = .message
            return true
        }
        return accept(header, kind, isLogged: hasFullHeader, after: text)
    }

    /// Whether the line's prefix is of the kind that the first line has. Rails repeats only its tags on the further lines of a message.
    func isPrefixed(like body: LineBody) -> Bool { writer != nil && (body.writer == writer || !hasFullHeader) }

    /// The same for a line that repeats the prefix of the first. Each may be a message of its own, so only a stack trace is joined.
    mutating func accept(_ body: LineBody, after text: [UInt8]) -> Bool {
        guard body.writer == writer, body.header.time == nil else { return false }
        switch (state, body.kind) {
        case (.traceback, _), (.expectingLine, _), (_, .frame): break
        case (.message, _) where !isProblem: return false
        case (.message, .blank): return true
        case (_, .other), (_, .possibleHeader): return false
        default: break
        }
        return accept(body.header, body.kind, isLogged: false, after: text)
    }

    /// - Parameter isLogged: all lines up to the next header are part of the message.
    private mutating func accept(_ header: LineHeader, _ kind: TraceLine, isLogged: Bool, after text: [UInt8]) -> Bool {
        let isSource = expectsSource && ![.frame, .exception, .qualifiedException].contains(kind)
        let kind = isSource || kind == .marker && state == .traceback ? .indented : kind == .marker ? .detail : kind
        guard isSource || !isHeader(header, kind), continues(kind, hasFullHeader: isLogged, after: text) else { return false }
        advance(kind)
        expectsSource = state == .traceback && kind == .frame && !header.isIndented
        return true
    }

    /// Whether a line without a timestamp has a header of its own.
    private func isHeader(_ header: LineHeader, _ kind: TraceLine) -> Bool {
        switch (state, kind) {
        // `Error: …` is an exception, not a level.
        case (_, .exception), (_, .qualifiedException), (.traceback, .possibleHeader): false
        // The message may quote another program's error, but not in the layout of the entry's own logger.
        case (.exceptionMessage, .possibleHeader): firstKind == .possibleHeader || !Self.isAtLeast(.error, header.level) || !isProblem
        // It may also quote a JSON response.
        case (.exceptionMessage, _): header.level != nil
        default: header.level != nil || header.syntax != .text
        }
    }

    private static func isAtLeast(_ minimum: LogLevel, _ level: LogLevel?) -> Bool {
        level.map { $0.rawValue >= minimum.rawValue } ?? false
    }

    /// Whether its level lets a stack trace be part of it.
    private var isProblem: Bool { !isSingleLine && Self.isAtLeast(.warn, level) }

    private func continues(_ kind: TraceLine, hasFullHeader: Bool, after text: [UInt8]) -> Bool {
        switch (state, kind) {
        case (.expectingLine, _), (.traceback, .syntaxError): true
        case (_, .crash), (_, .crashLocation), (_, .warning): false
        case (.cause, .traceback), (.cause, .syntaxError): isProblem
        // After an ordinary message or another traceback, it is that of an uncaught exception.
        case (_, .traceback), (_, .syntaxError): isProblem && !hasFrames
        // Ruby prints an error's causes like the error itself.
        case (_, .rubyError): firstKind == .rubyError
        case (.traceback, _), (_, .frame), (_, .indented): true
        case (.exceptionMessage, .exception), (.exceptionMessage, .qualifiedException):
            hasFullHeader || hasFrames || firstKind == .crash || firstKind == .crashLocation
        case (_, .exception) where !isProblem: false
        // Loggers also attach exceptions to ordinary messages. If the message mentions no failure, the exception was printed by itself.
        case (_, .qualifiedException) where !isProblem: hasFullHeader && Self.mentionsFailure(text)
        case (.message, .exception), (.message, .qualifiedException): true
        case (.message, _), (.expectingLevel, _): hasFullHeader
        case (.exceptionMessage(let plainLines), .other), (.exceptionMessage(let plainLines), .possibleHeader):
            hasFullHeader || plainLines < plainLinesMax
        case (_, .other), (_, .possibleHeader), (_, .exception), (_, .qualifiedException): hasFullHeader
        case (_, .cause), (_, .detail), (_, .marker), (_, .blank): true
        }
    }

    private static func mentionsFailure(_ text: [UInt8]) -> Bool {
        let firstLine = text.prefix(1024).prefix { $0 != 0x0A }
        return firstLine.withUnsafeBytes { failureWords?.matches($0) == true }
    }

    private mutating func advance(_ kind: TraceLine) {
        switch (state, kind) {
        case (.expectingLine, _): state = .exceptionMessage(plainLines: 0)
        case (_, .crashLocation): state = .expectingLine
        case (_, .traceback), (_, .syntaxError): state = .traceback
        case (_, .cause): state = .cause
        case (.exceptionMessage, .indented): state = .exceptionMessage(plainLines: 0)
        case (.traceback, .frame), (_, .indented), (_, .blank): break
        case (.traceback, .detail), (_, .frame), (_, .rubyError): state = .trace
        case (.traceback, _), (_, .crash), (_, .exception), (_, .qualifiedException): state = .exceptionMessage(plainLines: 0)
        case (.exceptionMessage(let plainLines), _): state = .exceptionMessage(plainLines: plainLines + 1)
        default: break
        }
        if kind == .frame || kind == .syntaxError { hasFrames = true }
        switch kind {
        case .frame, .traceback, .syntaxError, .crash, .rubyError, .exception, .qualifiedException: level = level ?? .error
        default: break
        }
    }
}
