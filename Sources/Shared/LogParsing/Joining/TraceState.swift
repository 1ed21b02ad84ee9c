import LineReading

/// The part of a stack trace that an entry has reached.
enum TraceState: Equatable {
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

    func after(_ kind: TraceLine) -> TraceState {
        switch (self, kind) {
        case (.expectingLine, _): .exceptionMessage(plainLines: 0)
        case (_, .crashLocation): .expectingLine
        case (_, .traceback), (_, .syntaxError): .traceback
        case (_, .cause): .cause
        case (.exceptionMessage, .indented): .exceptionMessage(plainLines: 0)
        case (.traceback, .frame), (_, .indented), (_, .blank): self
        case (.traceback, .detail), (_, .frame), (_, .rubyError): .trace
        case (.traceback, _), (_, .crash), (_, .exception), (_, .qualifiedException):
            .exceptionMessage(plainLines: 0)
        case (.exceptionMessage(let plainLines), _): .exceptionMessage(plainLines: plainLines + 1)
        case (.expectingLevel, _): .message
        default: self
        }
    }
}
