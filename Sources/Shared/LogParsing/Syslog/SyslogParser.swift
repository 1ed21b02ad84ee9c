import LogModel

/// Reads syslog messages of RFC 5424 and RFC 3164, told apart by the digit behind `>`, and those of routers and firewalls.
///
/// Labels: `severity`, `facility`, `app`. Metadata, since each message may have another: `host`, `proc`, `msgid`, `seq`, and structured
/// data as `sd_ID_PARAM`. The line is the message.
public struct SyslogParser: Sendable {
    /// East of UTC, of RFC 3164 times.
    private let zoneSeconds: Int
    private let usesMessageTime: Bool

    private let extracts: Bool
    /// Whether rsyslog's `#012` becomes a line feed again.
    public var decodesEscapes = true

    /// - Parameter extracts: also provides Promtail's `__syslog_message_*` as extracted values.
    public init(zoneSeconds: Int = 0, usesMessageTime: Bool = false, extracts: Bool = false) {
        self.extracts = extracts
        self.zoneSeconds = zoneSeconds
        self.usesMessageTime = usesMessageTime
    }

    private static let severities = ["emerg", "alert", "crit", "err", "warning", "notice", "info", "debug"]
    private static let facilities = [
        "kern", "user", "mail", "daemon", "auth", "syslog", "lpr", "news", "uucp", "cron", "authpriv", "ftp", "ntp", "audit", "alert",
        "clock", "local0", "local1", "local2", "local3", "local4", "local5", "local6", "local7",
    ]

    /// - Parameter now: stands in the record already, as the time of receipt; a message's own time replaces it where that is wanted.
    public func parse(_ message: UnsafeRawBufferPointer, into record: inout Record, now: Timestamp) -> LineOutcome {
        let outcome = read(message, into: &record, now: now)
        record.isFromSyslog = true
        record.senderHost = record.metadata["host"]
        if decodesEscapes { SyslogEscapes.decode(&record.line) }
        guard extracts else { return outcome }
        for (ours, name) in [("host", "hostname"), ("proc", "proc_id"), ("msgid", "msg_id")] {
            if let value = record.metadata[ours] { record.extracted.set("__syslog_message_" + name, value) }
        }
        if record.extracted.index(of: "__syslog_message_app_name") == nil, let program = record.labels["app"] {
            record.extracted.set("__syslog_message_app_name", program)
        }
        return outcome
    }

    private static let promtailSeverities = ["emergency", "alert", "critical", "error", "warning", "notice", "informational", "debug"]
    private static let promtailFacilities = facilities[..<13] + ["security", "console", "cron2"] + facilities[16...]

    private func read(_ message: UnsafeRawBufferPointer, into record: inout Record, now: Timestamp) -> LineOutcome {
        var text = message
        while let last = text.last, last == 0x0A || last == 0x0D || last == 0 { text = UnsafeRawBufferPointer(rebasing: text.dropLast()) }
        guard let (priority, at) = Self.priority(text) else {
            // RFC 3164 would assume user.notice, which would hide the level in the text.
            bsd(text, from: 0, into: &record, now: now)
            return .record
        }
        label(priority, &record)
        if at + 1 < text.count, text[at] == UInt8(ascii: "1"), text[at + 1] == 0x20 {
            guard ietf(text, from: at + 2, into: &record) else {
                record.line.removeAll(keepingCapacity: true)
                record.line.append(contentsOf: text)
                record.metadata.set(
                    "parse_error", "not RFC 5424: expected time, host, app, process, ID and structured data separated by spaces")
                return .unparsed(reason: "not RFC 5424")
            }
            return .record
        }
        bsd(text, from: at, into: &record, now: now)
        return .record
    }

    /// `<34>`: 34, and what is behind it.
    private static func priority(_ text: UnsafeRawBufferPointer) -> (value: Int, next: Int)? {
        guard text.first == UInt8(ascii: "<"), let close = text.prefix(5).firstIndex(of: UInt8(ascii: ">")), close > 1,
            let value = Bytes.decimal(text, at: 1, digits: close - 1), value <= 191
        else { return nil }
        return (value, close + 1)
    }

    /// The user.notice of `logger`, the daemon.info of a systemd service's output, the local0.notice of rsyslog's
    /// `imfile`, and the local7.info of nginx's access log.
    private static let defaultPriorities = [13, 30, 133, 190]

    private func label(_ priority: Int, _ record: inout Record) {
        record.hasDefaultPriority = Self.defaultPriorities.contains(priority)
        record.labels.set("severity", Self.severities[priority & 7])
        record.labels.set("facility", Self.facilities[priority >> 3])
        guard extracts else { return }
        record.extracted.set("__syslog_message_severity", Self.promtailSeverities[priority & 7])
        record.extracted.set("__syslog_message_facility", Self.promtailFacilities[priority >> 3])
    }

    // MARK: RFC 5424

    private func ietf(_ text: UnsafeRawBufferPointer, from start: Int, into record: inout Record) -> Bool {
        var at = start
        var words: [UnsafeRawBufferPointer] = []
        for _ in 0..<5 {
            guard let end = text[at...].firstIndex(of: 0x20) else { return false }
            words.append(UnsafeRawBufferPointer(rebasing: text[at..<end]))
            at = end + 1
        }
        func isNil(_ word: UnsafeRawBufferPointer) -> Bool { word.count == 1 && word[0] == UInt8(ascii: "-") || word.isEmpty }
        if !isNil(words[0]) {
            guard let time = TimeText.iso(words[0]) else { return false }
            if usesMessageTime { record.time = time }
        }
        guard let end = data(text, from: at, &record) else { return false }
        for (index, name) in [(1, "host"), (3, "proc"), (4, "msgid")] where !isNil(words[index]) {
            record.metadata.set(name, words[index])
        }
        if !isNil(words[2]) {
            if extracts { record.extracted.set("__syslog_message_app_name", words[2]) }
            let (program, process) = SyslogHead.program(words[2], 0..<words[2].count)
            if let program { record.labels.set("app", UnsafeRawBufferPointer(rebasing: words[2][program])) }
            if let process, isNil(words[3]) { record.metadata.set("proc", UnsafeRawBufferPointer(rebasing: words[2][process])) }
            if program == nil && process == nil { record.metadata.set("app", words[2]) }
        }
        var message = text[min(end + 1, text.count)...]
        // A byte order mark says that it is UTF-8 (6.4).
        if message.starts(with: [0xEF, 0xBB, 0xBF]) { message = message.dropFirst(3) }
        record.line.append(contentsOf: message)
        return true
    }

    /// Structured data; where it ends, nil when it is malformed.
    private func data(_ text: UnsafeRawBufferPointer, from start: Int, _ record: inout Record) -> Int? {
        if start < text.count, text[start] == UInt8(ascii: "-") { return start + 1 }
        var at = start
        while at < text.count, text[at] == UInt8(ascii: "[") {
            guard let end = text[at...].firstIndex(where: { $0 == 0x20 || $0 == UInt8(ascii: "]") }) else { return nil }
            let identifier = String(decoding: text[at + 1..<end], as: UTF8.self)
            let name = identifier.prefix { $0 != "@" }
            at = end
            while at < text.count, text[at] == 0x20 {
                guard let equals = text[at...].firstIndex(of: UInt8(ascii: "=")), equals + 1 < text.count,
                    text[equals + 1] == UInt8(ascii: "\"")
                else { return nil }
                let key = String(decoding: text[at + 1..<equals], as: UTF8.self)
                var value: [UInt8] = []
                at = equals + 2
                while at < text.count, text[at] != UInt8(ascii: "\"") {
                    // Only these three are escaped (6.3.3).
                    if text[at] == UInt8(ascii: "\\"), at + 1 < text.count, [0x22, 0x5C, 0x5D].contains(text[at + 1]) { at += 1 }
                    value.append(text[at])
                    at += 1
                }
                guard at < text.count else { return nil }
                at += 1
                record.metadata.set(LabelName.sanitized("sd_\(name)_\(key)"), value)
                if extracts { record.extracted.set(LabelName.sanitized("__syslog_message_sd_\(identifier)_\(key)"), value) }
            }
            guard at < text.count, text[at] == UInt8(ascii: "]") else { return nil }
            at += 1
        }
        return at > start && (at == text.count || text[at] == 0x20) ? at : nil
    }

    // MARK: RFC 3164, and what devices make of it

    private func bsd(_ text: UnsafeRawBufferPointer, from start: Int, into record: inout Record, now: Timestamp) {
        let head = SyslogHead(text, from: start, now: now, zoneSeconds: zoneSeconds)
        if usesMessageTime, let time = head.time {
            record.time = time
            record.hasZonelessTime = !head.hasZone && zoneSeconds == 0
        }
        func set(_ name: String, _ range: Range<Int>?) {
            if let range, !range.isEmpty { record.metadata.set(name, UnsafeRawBufferPointer(rebasing: text[range])) }
        }
        set("host", head.host)
        set("proc", head.process)
        set("seq", head.sequence)
        set("msgid", head.kind)
        if let program = head.program { record.labels.set("app", UnsafeRawBufferPointer(rebasing: text[program])) }
        record.line.append(contentsOf: text[head.end...])
    }
}
