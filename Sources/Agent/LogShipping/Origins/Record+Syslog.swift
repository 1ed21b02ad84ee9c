import LineReading
import LogModel
import LogParsing
import LokiAPI

/// Detection in lines that have passed through syslog.
extension Record {
    private static let levelDetector = LevelDetector(fields: LevelFields.standard)
    private static let bareTag = try? Regex2(#"^[a-z][a-z0-9_-]{0,31}(?:\[\d+\])?: "#)

    /// Takes the sender and the program of a line that rsyslog wrote to a file, and decodes it.
    mutating func readSyslogFileHeader() {
        guard !isFromSyslog, program == nil,
            let header = line.withUnsafeBytes({ SyslogFileHeader($0, now: time) })
        else { return }
        senderHost = String(decoding: line[header.host], as: UTF8.self)
        program = ServiceNames.program(ofTag: String(decoding: line[header.program], as: UTF8.self))
        SyslogEscapes.decode(&line, from: header.end)
    }

    /// Takes the program of a message without a header, such as `shop[7]: …` of Python's handler.
    /// The line keeps the tag, which may also be an ordinary word.
    mutating func readBareTag() {
        program = line.withUnsafeBytes { line in
            guard Self.bareTag?.matches(line) == true else { return nil }
            let tag = line.prefix { !$0.isOne(of: "[:") }.buffer
            return LogLevel.named(tag) == nil ? String(decoding: tag, as: UTF8.self) : nil
        }
    }

    /// The level of a warning or an error whose `severity`, a mere default, would hide it.
    var levelAboveDefaultPriority: LogLevel? {
        guard hasDefaultPriority else { return nil }
        let level = line.withUnsafeBytes { Self.levelDetector.level(of: $0) }
        return [.warn, .error, .critical, .fatal].contains(level) ? level : nil
    }
}
