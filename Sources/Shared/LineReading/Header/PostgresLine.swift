import LogModel

/// A line of PostgreSQL's log, with any `log_line_prefix`.
///
///     2026-08-20 10:00:00.123 UTC [7] shop@orders ERROR:  division by zero
///     2026-08-20 10:00:00.123 UTC [7] shop@orders STATEMENT:  select 1 / 0
public struct PostgresLine {
    public let level: LogLevel
    /// Whether it is a further part of the message before it.
    public let isDetail: Bool
    private let prefix: LineText

    private static let details = Vocabulary(
        "detail hint statement context query location backtrace")

    public init?(_ line: UnsafeRawBufferPointer) {
        guard let start = line.end(of: ":  ", before: 2 * LevelWords.headerBytesMax) else {
            return nil
        }
        let severity = line[..<(start - ":  ".utf8.count)].afterLast { !$0.isUppercase }
        guard let level = Self.level(severity: severity, message: line[start...]) else {
            return nil
        }
        self.level = level
        isDetail = Self.details.contains(severity)
        prefix = line[..<severity.startIndex]
    }

    /// Also true if the prefixes name no process.
    public func hasProcess(of other: PostgresLine) -> Bool { process.elementsEqual(other.process) }

    private var process: LineText {
        prefix.cut(at: "[")?.after.prefix(while: Bytes.isDigit) ?? prefix.prefix(0)
    }

    static func level(severity: LineText, message: LineText) -> LogLevel? {
        // Details quote SQL and data, which must not decide the level.
        if details.contains(severity) { return .info }
        if severity.equals("LOG") && reportsCrash(message) { return .error }
        return LogLevel.value(severity.buffer, scale: .library)
    }

    /// `server process (PID 7) was terminated by signal 9: Killed`, which ends all connections.
    private static func reportsCrash(_ message: LineText) -> Bool {
        guard let (process, rest) = message.prefix(LevelWords.headerBytesMax).cut(at: " (PID "),
            !process.contains(UInt8(ascii: ":"))
        else { return false }
        let outcome = rest.drop(while: Bytes.isDigit)
        if outcome.begins(") was terminated by ") { return true }
        guard let (_, status) = outcome.cut(at: ") exited with exit code ") else { return false }
        // Workers exit with 1 at every shutdown.
        let code = status.prefix(while: Bytes.isDigit)
        return !code.equals("0") && !code.equals("1")
    }
}
