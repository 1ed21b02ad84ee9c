import LineReading
import LogModel

/// The header of a line in one of rsyslog's two default file formats.
///
///     Aug 20 10:00:00 web1 shop[7]: …     2026-08-20T10:00:00.123456+02:00 web1 shop: …
public struct SyslogFileHeader {
    public let host: Range<Int>
    public let program: Range<Int>
    /// Where the message begins.
    public let end: Int

    /// - Parameter now: decides the year, and so whether February 29 is a date.
    public init?(_ line: UnsafeRawBufferPointer, now: Timestamp) {
        let isTraditional = line.has(" ", at: 3) && line.has(":", at: 12) && line.has(" ", at: 15)
        // A forwarded message may have no fraction of a second.
        let isPrecise = line.has("T", at: 10) && (line.has(":", at: 29) || line.has(":", at: 22))
        guard isTraditional || isPrecise else { return nil }
        let head = SyslogHead(line, from: 0, now: now, zoneSeconds: 0)
        guard head.time != nil, let host = head.host, let program = head.program,
            line[host].allSatisfy({ Bytes.isNameByte($0) || $0.isOne(of: "-.") }),
            !line[host].begins("-"),
            LogLevel.stated(line[host].buffer) == nil, LogLevel.stated(line[program].buffer) == nil
        else { return nil }
        self.host = host
        self.program = program
        end = head.end
    }
}
