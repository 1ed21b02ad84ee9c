import LogModel

/// The columns by which a single line shows that they stand before the application's text, and that
/// name its writer. Any other prefix is found by comparison, as a ``RepeatedPrefix``.
///
///     Aug 20 10:00:00 ip-10-0-1-5 web[311]: …     web-1  | …     F, [2026-08-20T10:00:00 #7] FATAL -- : [REQUEST-ID] …
public struct LinePrefix: Sendable {
    /// Where the application's text begins.
    public private(set) var end = 0
    /// A hash of the header without its times, which is equal for the lines of one writer.
    public private(set) var writer: UInt64 = 0

    private static let bytesMax = 300
    /// `2026-08-20T10:00:00`
    private static let timeBytesMin = 19
    private static let nanosecondTimeBytes = 30
    private static let requestIDBytesMin = 32

    public init?(_ line: UnsafeRawBufferPointer) {
        let head = line[...].prefix(Self.bytesMax)
        take(Self.compose(head))
        take(Self.timestamp(head.dropFirst(end)) ?? Self.syslog(head.dropFirst(end)))
        take(Self.rubyLogger(head.dropFirst(end)) ?? Self.celeryOutput(head.dropFirst(end)))
        take(Self.tags(head.dropFirst(end)))
        guard end > 0 else { return nil }
        // rsyslog's spelling of a tab.
        while line.has("#011", at: end) { end += 4 }
    }

    /// - Parameter name: the part of a header that names the writer, up to the header's end.
    @inline(__always)
    private mutating func take(_ name: LineText?) {
        guard let name else { return }
        writer = writer &* 31 &+ Vocabulary.hash(name)
        end = name.base.has(" ", at: name.endIndex) ? name.endIndex + 1 : name.endIndex
    }

    /// `web-1  | ` of Docker Compose, and pm2's `0|web  | `.
    private static func compose(_ text: LineText) -> LineText? {
        guard text.contains(UInt8(ascii: "|")) else { return nil }
        let name = text.prefix { Bytes.isNameByte($0) || $0.isOne(of: "-.|") }
        let gap = text[name.endIndex...].prefix { $0 == 0x20 }
        guard !name.isEmpty, !gap.isEmpty, text[gap.endIndex...].begins("|") else { return nil }
        return LogLevel.stated(name.buffer) == nil ? text[...gap.endIndex] : nil
    }

    /// A time, a host and a tag. Heroku has no host: `app[web.1]:`.
    private static func syslog(_ text: LineText) -> LineText? {
        let isTraditional =
            text.first?.isUppercase == true && text.dropFirst(9).begins(":")
            && text.dropFirst(15).begins(" ")
        let isISO = text.dropFirst(4).begins("-") && text.dropFirst(10).begins("T")
        guard isTraditional || isISO else { return nil }
        guard let (_, rest) = text.dropFirst(15).cut(at: " ") else { return nil }
        guard let (host, after) = rest.cut(at: " ") else { return nil }
        if host.begins("app[") && host.ends("]:") { return host }
        let tag = after.before(" ")
        return tag.ends(":") && LogLevel.stated(host.buffer) == nil ? rest[..<tag.endIndex] : nil
    }

    /// pm2's `2026-08-20 10:00:00 +02:00: `, and the nanoseconds of `docker logs` and `kubectl logs`.
    private static func timestamp(_ text: LineText) -> LineText? {
        func isTimeByte(_ byte: UInt8) -> Bool { Bytes.isDigit(byte) || byte.isOne(of: "-:T+.Z ") }
        guard
            text.dropFirst(nanosecondTimeBytes - 1).begins("Z")
                || text.dropFirst(timeBytesMin).prefix(while: isTimeByte).contains(
                    UInt8(ascii: ":"))
        else { return nil }
        let time = text.prefix(while: isTimeByte)
        guard time.count > timeBytesMin else { return nil }
        let word = time.before(" ")
        if word.count == nanosecondTimeBytes && word.ends("Z") { return word.suffix(1) }
        // A blank line may have lost its last space.
        if time.count == text.count && time.ends(":") { return time.suffix(1) }
        guard let (before, _) = time.cut(at: ": "), before.count >= timeBytesMin else { return nil }
        return text[before.endIndex...].prefix(1)
    }

    private static func rubyLogger(_ text: LineText) -> LineText? {
        guard text.dropFirst().begins(", ["), let (_, process) = text.cut(at: " #"),
            let (_, rest) = process.cut(at: " -- "),
            let (program, _) = rest.cut(at: ":")
        else { return nil }
        return process[...program.endIndex]
    }

    /// `[2026-08-20 10:00:00,123: WARNING/ForkPoolWorker-1]`, before all that a task prints.
    private static func celeryOutput(_ text: LineText) -> LineText? {
        let rest = text.dropFirst("[2026-08-20 10:00:00,123".utf8.count)
        guard text.begins("["), rest.begins(": WARNING/") else { return nil }
        return rest.cut(at: "]").map { rest[..<$0.after.startIndex] }
    }

    /// Rails' tags, of which one is the ID of a request or a job.
    private static func tags(_ text: LineText) -> LineText? {
        var rest = text
        var end = text.startIndex
        var hasID = false
        while rest.begins("["), let (tag, after) = rest.dropFirst().cut(at: "]"),
            after.isEmpty || after.begins(" ")
        {
            if tag.contains(0x20) || LogLevel.stated(tag.buffer) != nil { break }
            if !hasID && tag.count >= requestIDBytesMin {
                hasID = tag.allSatisfy { Bytes.isNameByte($0) || $0.isOne(of: "-") }
            }
            end = after.startIndex
            rest = after.dropFirst()
        }
        return hasID ? text[..<end] : nil
    }
}
