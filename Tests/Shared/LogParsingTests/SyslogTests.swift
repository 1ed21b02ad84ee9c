import LogModel
import TestSupport
import Testing

@testable import LogParsing

@Suite struct SyslogTests {
    /// 2026-07-01T12:00:00Z
    static let noon: Timestamp = 1_782_907_200 * Timestamp.nanosecondsPerSecond

    static func parse(_ message: String, usesTime: Bool = true, zone: Int = 0) -> (Record, LineOutcome) {
        var record = Record()
        record.time = noon
        let outcome = Array(message.utf8).withUnsafeBytes {
            SyslogParser(zoneSeconds: zone, usesMessageTime: usesTime).parse($0, into: &record, now: noon)
        }
        return (record, outcome)
    }

    @Test(
        arguments: [
            (
                "<34>1 2003-10-11T22:14:15.003Z mymachine su - ID47 - \u{FEFF}'su root' failed", "'su root' failed", "crit", "auth", "su",
                "mymachine"
            ),
            ("<13>1 - - - - - -", "", "notice", "user", nil, nil),
            ("<0>1 2026-07-01T10:00:00Z h kernel - - - panic\n", "panic", "emerg", "kern", "kernel", "h"),
            ("<34>Oct 11 22:14:15 mymachine su: 'su root' failed", "'su root' failed", "crit", "auth", "su", "mymachine"),
            ("<13>Feb  5 17:32:18 10.0.0.99 Use the BFG!", "Use the BFG!", "notice", "user", nil, "10.0.0.99"),
            ("<86>Jul  1 10:00:01 web-1 sshd[2345]: Accepted", "Accepted", "info", "authpriv", "sshd", "web-1"),
            ("<86>Jul  1 10:00:01 sshd[2345]: no host", "no host", "info", "authpriv", "sshd", nil),
            ("<189>2026-07-01T10:00:03Z web-1 app[1]: stamp", "stamp", "notice", "local7", "app", "web-1"),
            ("<14>just a message", "just a message", "info", "user", nil, nil), ("no priority", "no priority", nil, nil, nil, nil),
            ("<999>x", "<999>x", nil, nil, nil, nil),
        ] as [(String, String, String?, String?, String?, String?)])
    func `messages of both kinds are read`(message: String, line: String, severity: String?, facility: String?, app: String?, host: String?)
    {
        let (record, outcome) = Self.parse(message)
        #expect(outcome == .record)
        #expect(String(decoding: record.line, as: UTF8.self) == line)
        #expect(record.labels["severity"] == severity)
        #expect(record.labels["facility"] == facility)
        #expect(record.labels["app"] == app)
        #expect(record.metadata["host"] == host)
    }

    @Test(arguments: [
        "first line\nsecond line", "failed: \n\tat Shop.pay(Shop.java:2)", "\tat Shop.pay(Shop.java:2)", "a\r\nb",
        "Error: /price/7\nTraceback (most recent call last):\n  File \"a.py\"\nKeyError: 'order #0123 or #012'",
        "Stack trace:\n#0 /a.php(3): pay()\n#1 {main}", "INFO\tmain.go:7\t12 orders", "\u{1B}[31mred\u{1B}[0m",
        // These have no control character.
        "order #012 shipped", "invoice#0123 and #011", "color:#012abc #011f4b", "GET /docs#012intro", "size#012XL", "#012", "#011 won",
        "row #012  paid", #"{"note":"a#012second"}"#, "code=#012ready", "item#012, item#011.",
    ])
    func `rsyslog's escapes are decoded, and other text is not`(message: String) {
        let escaped = message.unicodeScalars.map { $0.value < 0x20 ? "#0" + String($0.value, radix: 8) : String($0) }.joined()
        #expect(String(decoding: Self.parse("<11>Jul  1 10:00:01 web shop: " + escaped).0.line, as: UTF8.self) == message)
    }

    /// As public forums and vendors' manuals have them; names and addresses are made up.
    @Test(
        arguments: [
            (
                "<190>Dec 17 02:43:45 198.51.100.2 1663330: Dec 17 02:43:44.173: %SEC-6-IPACCESSLOGP: list 150 denied",
                "%SEC-6-IPACCESSLOGP: list 150 denied", "SEC", "198.51.100.2", "1663330", "2025-12-17T02:43:44.173Z"
            ),
            ("<189>82: 00:20:10: %SYS-5-CONFIG_I: Configured", "%SYS-5-CONFIG_I: Configured", "SYS", nil, "82", nil),
            (
                "<187>45: edge-1: *Mar  1 18:46:11.000 CET: %LINK-3-UPDOWN: Interface up", "%LINK-3-UPDOWN: Interface up", "LINK", "edge-1",
                "45",
                "2026-03-01T17:46:11Z"
            ),
            (
                "<166>Jun 10 2026 12:34:56 fw-1 : %ASA-6-302013: Built inbound", "%ASA-6-302013: Built inbound", "ASA", "fw-1", nil,
                "2026-06-10T12:34:56Z"
            ),
            (
                "<190>Jun  7 2026 02:22:45+08:00 core-2 %%01IFNET/4/LINK_STATE(l)[0]:The line went up.",
                "%%01IFNET/4/LINK_STATE(l)[0]:The line went up.", "IFNET", "core-2", nil, "2026-06-06T18:22:45Z"
            ),
            (
                "<189>2026 Jun 10 12:34:56.500 UTC: %VSHD-5-VSHD_SYSLOG: started", "%VSHD-5-VSHD_SYSLOG: started", "VSHD", nil, nil,
                "2026-06-10T12:34:56.5Z"
            ),
            ("<13>Jul  1 10:00:00 web-1 worker-48213: done", "done", "worker", "web-1", nil, "2026-07-01T10:00:00Z"),
            ("<13>1 2026-07-01T10:00:00Z web-1 48213 - - - done", "done", nil, "web-1", nil, "2026-07-01T10:00:00Z"),
        ] as [(String, String, String?, String?, String?, String?)])
    func `routers and firewalls keep host, program and time, and a number is no label`(
        message: String, line: String, app: String?, host: String?, sequence: String?, time: String?
    ) {
        let (record, outcome) = Self.parse(message)
        #expect(outcome == .record)
        #expect(String(decoding: record.line, as: UTF8.self) == line)
        #expect(record.labels["app"] == app)
        #expect(record.metadata["host"] == host)
        #expect(record.metadata["seq"] == sequence)
        #expect(record.time == time.flatMap { Array($0.utf8).withUnsafeBytes { TimeText.iso($0) } } ?? Self.noon)
    }

    @Test func `a first of January in the east is of the new year`() {
        // 2026-12-31T15:30:00Z, half past midnight in Tokyo.
        let now: Timestamp = 1_798_731_000 * Timestamp.nanosecondsPerSecond
        var record = Record()
        _ = Array("<13>Jan  1 00:00:02 host app: x".utf8).withUnsafeBytes {
            SyslogParser(zoneSeconds: 9 * 3600, usesMessageTime: true).parse($0, into: &record, now: now)
        }
        #expect(record.time == 1_798_729_202 * Timestamp.nanosecondsPerSecond)
    }

    @Test func `a number at the start of a line is no frame`() {
        var framer = SyslogFramer(messageBytesMax: 100)
        var found: [String] = []
        Array("2026 was a good year\n12 <13>abcdefgh7 errors\n".utf8).withUnsafeBytes {
            framer.take($0) { found.append(String(decoding: $0, as: UTF8.self)) }
        }
        #expect(found == ["2026 was a good year", "<13>abcdefgh", "7 errors"])
    }

    @Test func `structured data has three escapes`() {
        let (record, _) = Self.parse(
            #"<14>1 2026-07-01T10:00:00.123456+02:00 w api 47 REQ [meta@48577 path="C:\\tmp" quote="say \"hi\"" br="a\]b"][x y="1"] done"#)
        #expect(record.metadata["sd_meta_path"] == #"C:\tmp"#)
        #expect(record.metadata["sd_meta_quote"] == #"say "hi""#)
        #expect(record.metadata["sd_meta_br"] == "a]b")
        #expect(record.metadata["sd_x_y"] == "1")
        #expect(String(decoding: record.line, as: UTF8.self) == "done")
        #expect(record.time == 1_782_892_800_123_456_000)
    }

    @Test(arguments: [("Jul  1 10:00:00", 1_782_900_000), ("Dec 31 23:59:59", 1_767_225_599), ("Jul  2 11:00:00", 1_782_990_000)])
    func `a time without a year is not far ahead`(stamp: String, seconds: Int64) {
        #expect(Self.parse("<13>\(stamp) host app: x").0.time == seconds * Timestamp.nanosecondsPerSecond)
    }

    @Test(arguments: ["<13>1 nonsense", "<13>1 2026-07-01T10:00:00Z h a p m [open", "<13>1 x h a p m - text"])
    func `a broken message is sent as it came`(message: String) {
        let (record, outcome) = Self.parse(message)
        guard case .unparsed = outcome else { return #expect(Bool(false)) }
        #expect(String(decoding: record.line, as: UTF8.self) == message)
    }

    @Test(arguments: SeededRandom.seeds(30))
    func `frames of both kinds mix, in parts of any size`(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        let stream = Array("5 <1>ab<13>one\n11 <13>two\nmore<13>three\0".utf8) + Array("9 <14>12345".utf8)
        var framer = SyslogFramer(messageBytesMax: 100)
        var found: [String] = []
        var at = 0
        while at < stream.count {
            let end = min(stream.count, at + Int.random(in: 1...6, using: &random))
            Array(stream[at..<end]).withUnsafeBytes { framer.take($0) { found.append(String(decoding: $0, as: UTF8.self)) } }
            at = end
        }
        #expect(found == ["<1>ab", "<13>one", "<13>two\nmor", "e<13>three", "<14>12345"].map { $0 })
    }

    @Test func `a message that is too long is cut, and the next one is whole`() {
        var framer = SyslogFramer(messageBytesMax: 4)
        var found: [String] = []
        Array("10 <1>defghij6 <2>xyz".utf8).withUnsafeBytes { framer.take($0) { found.append(String(decoding: $0, as: UTF8.self)) } }
        #expect(found == ["<1>d", "<2>x"])
    }
}
