import LogModel

/// The header of a program that does not write its level as a common word, or begins its lines with other text than the timestamp.
public struct KnownHeader {
    public var level: LogLevel
    /// The position of the timestamp, if the line has one.
    public var timeStart: Int?
    /// Whether the program's messages never have further lines.
    public var isSingleLine = false

    /// `2026-08-20T10:00:00`
    private static let dateAndTimeBytes = 19
    private static let nestHeaderBytesMax = 64
    private static let mysqlHeaderBytesMax = 48

    /// - Parameter line: text without color codes.
    public static func read(_ line: UnsafeRawBufferPointer) -> KnownHeader? {
        guard let first = line.first else { return nil }
        if Bytes.isDigit(first) { return line.has("-", at: 4) ? dated(line).map { KnownHeader(level: $0, timeStart: 0) } : redis(line) }
        if first == UInt8(ascii: "[") { return gin(line) ?? nest(line) ?? uwsgi(line) }
        guard isUppercase(first) else { return nil }
        if line.has("LOG:  ") { return PostgresLine(line).map { KnownHeader(level: $0.level) } }
        return klog(line) ?? LambdaLevel.ofText(line).map { KnownHeader(level: $0, isSingleLine: true) }
    }

    /// The level of a JSON line of MongoDB, PostgreSQL or AWS Lambda.
    public static func level(ofJSON line: UnsafeRawBufferPointer) -> LogLevel? {
        if line.has(#"{"timestamp":""#), line.has(" ", at: 24), let severity = line.jsonString(#""error_severity""#) {
            let message = line.jsonString(#""message""#)?[...] ?? line.prefix(0)
            return PostgresLine.level(severity: severity[...], message: message)
        }
        return mongoDB(line) ?? LambdaLevel.ofJSON(line)
    }

    /// `{"t":{"$date":"…"},"s":"I", …`
    public static func mongoDB(_ line: UnsafeRawBufferPointer) -> LogLevel? {
        guard line.has(#"{"t":"#), line.end(of: #""$date""#, before: 16) != nil else { return nil }
        return line.jsonString(#""s""#)?.first.flatMap(level(letter:))
    }

    private static func isUppercase(_ byte: UInt8) -> Bool { byte &- UInt8(ascii: "A") < 26 }

    private static func level(letter: UInt8) -> LogLevel? {
        switch letter {
        case UInt8(ascii: "D"): .debug
        case UInt8(ascii: "I"): .info
        case UInt8(ascii: "W"): .warn
        case UInt8(ascii: "E"): .error
        case UInt8(ascii: "F"): .fatal
        default: nil
        }
    }

    /// `E0820 10:00:00.000001 …` of klog; glog may add the year.
    private static func klog(_ line: UnsafeRawBufferPointer) -> KnownHeader? {
        let digits = line.has(" ", at: 5) ? 4 : 8
        guard line.has(" ", at: digits + 1), line.has(":", at: digits + 4), line.has(":", at: digits + 7),
            Bytes.decimal(line, at: 1, digits: digits) != nil
        else { return nil }
        return level(letter: line[0]).map { KnownHeader(level: $0, timeStart: 1) }
    }

    /// `7:M 20 Aug 2026 10:00:00.123 * …`, or `7:signal-handler (1787220000) …`
    private static func redis(_ line: UnsafeRawBufferPointer) -> KnownHeader? {
        let colon = line.prefix(while: Bytes.isDigit).count
        if line.has(":signal-handler (", at: colon) { return KnownHeader(level: .warn, isSingleLine: true) }
        let mark = colon + ":M 20 Aug 2026 10:00:00.123 ".utf8.count
        guard line.has(":", at: colon), line.has(" ", at: mark - 1), line.has(" ", at: colon + 2), mark < line.count,
            "MSCX".utf8.contains(line[colon + 1])
        else { return nil }
        let level: LogLevel
        switch line[mark] {
        case UInt8(ascii: "."), UInt8(ascii: "-"): level = .debug
        case UInt8(ascii: "*"): level = .info
        case UInt8(ascii: "#"): level = .warn
        default: return nil
        }
        return KnownHeader(level: level, timeStart: colon + 3, isSingleLine: true)
    }

    /// `[GIN] 2026/08/20 - 10:00:00 | 200 | …`, or `[GIN-debug] [WARNING] …`
    private static func gin(_ line: UnsafeRawBufferPointer) -> KnownHeader? {
        if line.has("[GIN-debug] ") {
            let word = line.dropFirst("[GIN-debug] [".utf8.count).prefix(while: isUppercase)
            return KnownHeader(level: LogLevel.named(UnsafeRawBufferPointer(rebasing: word)) ?? .debug)
        }
        guard line.has("[GIN] "), let level = Request(text: line)?.level(in: line) else { return nil }
        return KnownHeader(level: level, timeStart: "[GIN] ".utf8.count, isSingleLine: true)
    }

    /// `[Nest] 7  - 08/20/2026, 10:00:00 AM     LOG [Shop] …`
    private static func nest(_ line: UnsafeRawBufferPointer) -> KnownHeader? {
        guard line.has("[Nest] "), let time = line.end(of: " - ", before: nestHeaderBytesMax) else { return nil }
        let header = line[time...].prefix(nestHeaderBytesMax)
        guard let start = header.indices.first(where: { header[$0...].prefix(while: isUppercase).count > "AM".utf8.count }) else {
            return nil
        }
        let word = UnsafeRawBufferPointer(rebasing: line[start...].prefix(while: isUppercase))
        return LogLevel.value(word, scale: .library).map { KnownHeader(level: $0, timeStart: time) }
    }

    /// `[pid: 7|app: 0|req: 1/1] 192.0.2.7 () {34 vars in 600 bytes} [Thu Aug 20 10:00:00 2026] GET / => generated … (HTTP/1.1 200) …`
    private static func uwsgi(_ line: UnsafeRawBufferPointer) -> KnownHeader? {
        guard line.has("[pid: "), let time = line.end(of: " bytes} ["), let level = Request(text: line)?.level(in: line) else { return nil }
        return KnownHeader(level: level, timeStart: time, isSingleLine: true)
    }

    /// The level of a line that begins with an ISO date.
    private static func dated(_ line: UnsafeRawBufferPointer) -> LogLevel? {
        guard line.count > dateAndTimeBytes else { return nil }
        // MongoDB before 4.4: `2026-08-20T10:00:00.123+0000 I NETWORK …`
        if line.has(" ", at: 30), line.has("0 ", at: 27), line.has("+", at: 23) || line.has("-", at: 23) { return level(letter: line[29]) }
        return postgreSQL(line) ?? mySQL(line) ?? LambdaLevel.ofTimeout(line)
    }

    /// `2026-08-20 10:00:00.123 CEST [7] shop@orders LOG:  …`; the text between the zone and the severity is configurable.
    private static func postgreSQL(_ line: UnsafeRawBufferPointer) -> LogLevel? {
        let timeEnd = line.has(".", at: dateAndTimeBytes) ? dateAndTimeBytes + 4 : dateAndTimeBytes
        guard line.has(" ", at: 10), line.has(" ", at: timeEnd) else { return nil }
        let zone = line[(timeEnd + 1)...].prefix { isUppercase($0) || Bytes.isDigit($0) || $0.isOne(of: "+-") }
        guard zone.count >= 3, LogLevel.named(UnsafeRawBufferPointer(rebasing: zone)) == nil else { return nil }
        return PostgresLine(line)?.level
    }

    /// `2026-08-20T10:00:00.123456Z 0 [System] [MY-010116] …`, and MariaDB's `[Note]`.
    private static func mySQL(_ line: UnsafeRawBufferPointer) -> LogLevel? {
        guard let bracket = line.position(of: UInt8(ascii: "["), in: dateAndTimeBytes..<min(line.count, mysqlHeaderBytesMax)) else {
            return nil
        }
        return line.has("[Note] ", at: bracket) || line.has("[System] [MY-", at: bracket) ? .info : nil
    }
}
