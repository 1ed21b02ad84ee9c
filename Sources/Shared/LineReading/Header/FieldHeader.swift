import LogModel

/// Finds the timestamp, the level and the trace ID among the fields of a JSON or logfmt line.
struct FieldHeader {
    private enum Role {
        case time, traceID
        case level(LogLevel.Scale)
        /// Serilog's compact format omits the level Information.
        case serilogTime
        case object([Field])
    }

    private typealias Field = (name: [UInt8], role: Role)

    private static func fields(_ names: String, _ role: Role) -> [Field] { names.split(separator: " ").map { (Array($0.utf8), role) } }

    private static let loguruTime = fields("time", .object(fields("repr", .time)))

    /// Of several fields with one role, the first in this list wins. The nesting of the list limits the nesting that is read.
    private static let topLevel: [Field] = [
        fields("@t", .serilogTime),
        fields("@timestamp time timestamp Timestamp ts asctime datetime timeMillis", .time),
        LevelFields.standard.flatMap { fields($0, .level(LevelFields.scale(of: $0))) },
        fields("trace_id traceId traceID TraceId trace.id traceid otelTraceID @tr", .traceID),
        fields("log", .object(fields("level", .level(.library)))),
        fields("trace", .object(fields("id", .traceID))),
        // MongoDB
        fields("t", .object(fields("$date", .time))),
        // loguru
        fields("record", .object(fields("level", .object(fields("name", .level(.library)))) + loguruTime)),
    ].flatMap { $0 }

    /// The time fields of access logs, exports and rarer libraries, best first.
    private static let secondaryTimes: [Field] = [
        // nginx; API Gateway; Traefik; Cloudflare
        fields("msec time_iso8601 time_local requestTimeEpoch requestTime", .time),
        fields("StartUTC StartLocal EdgeStartTimestamp", .time),
        // journalctl; Kubernetes' audit log; OpenTelemetry; Azure; Splunk and VictoriaLogs
        fields("__REALTIME_TIMESTAMP requestReceivedTimestamp timeUnixNano", .time),
        fields("TimeGenerated _time", .time),
        // Log4j 2
        fields("instant", .object(fields("epochSecond", .time))),
        fields("Time TIME TIMESTAMP timeStamp time_stamp timestamp_ms @time T t dt", .time),
        fields("dateTime DateTime date_time log_time logTime logged_at", .time),
        fields("eventTime event_time eventtime request_time", .time),
        // Envoy and Istio; Kong; Fluent Bit
        fields("start_time startTime started_at date Date", .time),
    ].flatMap { $0 }

    private static let timeBytesMax = 64
    private static let traceIDBytesMax = 128

    private let line: UnsafeRawBufferPointer
    private var header = LineHeader()
    private var ranks = (time: Int.max, level: Int.max, traceID: Int.max)

    /// Nil if the line is neither a JSON object nor logfmt with a timestamp or a level.
    @inline(__always)
    static func read(_ line: UnsafeRawBufferPointer) -> LineHeader? {
        startsWithField(line) ? readFields(line) : nil
    }

    static func secondaryTime(of line: UnsafeRawBufferPointer) -> LineHeader.Time? {
        guard startsWithField(line) else { return nil }
        var reader = FieldHeader(line: line)
        if line.has("{") {
            _ = reader.readObject(at: 0, secondaryTimes, rank: nil)
        } else {
            reader.readLogfmt(secondaryTimes)
        }
        return reader.header.time
    }

    @inline(__always)
    private static func startsWithField(_ line: UnsafeRawBufferPointer) -> Bool {
        let key = line.prefix { Bytes.isNameByte($0) || $0 == UInt8(ascii: ".") }
        return key.isEmpty ? line.has("{") : line.has("=", at: key.count)
    }

    private static func readFields(_ line: UnsafeRawBufferPointer) -> LineHeader? {
        var reader = FieldHeader(line: line)
        if line.first == UInt8(ascii: "{") {
            reader.header.syntax = .json
            guard reader.readObject(at: 0, topLevel, rank: nil) else { return nil }
            if reader.header.level == nil { reader.header.level = KnownHeader.level(ofJSON: line) }
            return reader.header
        }
        reader.header.syntax = .logfmt
        reader.readLogfmt(topLevel)
        return reader.header.isEmpty ? nil : reader.header
    }

    private init(line: UnsafeRawBufferPointer) { self.line = line }

    private func index(of key: Range<Int>, in fields: [Field]) -> Int? {
        let name = UnsafeRawBufferPointer(rebasing: line[key])
        return fields.firstIndex { $0.name.count == name.count && Bytes.equal(name, $0.name) }
    }

    /// Returns whether the object has a member.
    private mutating func readObject(at start: Int, _ fields: [Field], rank outer: Int?) -> Bool {
        var members = JSONMembers(line, start, line.count)
        var hasMember = false
        while let member = members.next() {
            hasMember = true
            guard let index = index(of: member.key, in: fields) else { continue }
            if case .object(let inner) = fields[index].role {
                if member.value.kind == .object { _ = readObject(at: member.value.range.lowerBound, inner, rank: outer ?? index) }
            } else if member.value.kind != .object && member.value.end < line.count {
                // At the end of a truncated line, a number may lack digits.
                take(member.value.range, as: fields[index].role, rank: outer ?? index)
            }
        }
        return hasMember
    }

    private mutating func readLogfmt(_ fields: [Field]) {
        var pairs = TextParts(line)
        while let pair = pairs.nextPair() {
            if pair.standsAlone, let index = index(of: pair.key, in: fields) {
                take(pair.value, as: fields[index].role, rank: index)
            }
        }
    }

    /// A repeated field does not replace the first: libraries write their own before the application's.
    private mutating func take(_ range: Range<Int>, as role: Role, rank: Int) {
        let value = UnsafeRawBufferPointer(rebasing: line[range])
        switch role {
        case .time, .serilogTime:
            guard rank < ranks.time, let time = Self.time(value) else { return }
            header.time = time
            ranks.time = rank
            if case .serilogTime = role, header.level == nil { header.level = .info }
        case .level(let scale):
            take(level: LogLevel.value(value, scale: scale), rank: LogLevel.isNumber(value) ? rank + Self.topLevel.count : rank)
        case .traceID:
            guard rank < ranks.traceID, value.count <= Self.traceIDBytesMax, TraceIDs.isValid(value) else { return }
            header.traceID = range
            ranks.traceID = rank
        case .object: break
        }
    }

    private mutating func take(level: LogLevel?, rank: Int) {
        guard let level, rank < ranks.level else { return }
        header.level = level
        ranks.level = rank
    }

    private static func time(_ value: UnsafeRawBufferPointer) -> LineHeader.Time? {
        guard value.count <= timeBytesMax else { return nil }
        var at = 0
        if let time = WrittenTime(value, at: &at) { return time.day == .unknown ? nil : .written(time) }
        return DecimalTime.inAnyUnit(value).map { .unix($0) }
    }
}
