import LineReading
import LogModel
import LogParsing
import Testing

@testable import LogShipping

/// All times are on 2026-10-25, when Berlin's clocks go back at 01:00 UTC.
@Suite struct DetectedTimesTests {
    private var times = DetectedTimes()
    private var writes = WriteObserver()

    private static func utc(_ clock: String) throws -> Timestamp {
        try #require(RFC3339("2026-10-25T\(clock):00Z", .go)?.timestamp)
    }

    private mutating func time(of line: String, readAt clock: String, isLive: Bool = true) throws
        -> Timestamp
    {
        let now = try Self.utc(clock)
        var record = Record()
        record.reset(labels: Fields(), time: now)
        record.line = Array(line.utf8)
        if isLive { writes.sawEnd(at: now) }
        Array(line.utf8).withUnsafeBytes { text in
            record.window = writes.observe(text, isFirst: false, now: now, &times.zones)
            _ = times.apply(LineHeader(text), to: &record, now: now)
        }
        #expect(WriteWindow(record.window.json) == record.window)
        return record.time
    }

    @Test(arguments: [nil, "Europe/Berlin"], [true, false])
    mutating func `the repeated hour is told apart`(location: String?, isLive: Bool) throws {
        times.zones.location = location.flatMap(WallClockZone.init(named:))
        let first = try time(of: "2026-10-25 02:30:00 INFO a", readAt: "00:30")
        let second = try time(
            of: "2026-10-25 02:10:00 INFO b", readAt: isLive ? "01:10" : "01:25", isLive: isLive)
        #expect(try [first, second] == [Self.utc("00:30"), Self.utc("01:10")])
    }

    @Test mutating func `each writer of a file keeps its zone in a long backlog`() throws {
        _ = try time(of: "[2026-10-25 05:00:00,000: INFO/Main] a", readAt: "10:00")
        _ = try time(of: "INFO 2026-10-25 15:30:00,000 a", readAt: "10:00")
        for line in ["[2026-10-25 10:00:00,000: INFO/Main] b", "INFO 2026-10-25 20:30:00,000 b"] {
            let found = try time(of: line, readAt: "23:00", isLive: false)
            #expect(try found == Self.utc("15:00"))
        }
    }

    @Test(
        arguments: [
            (#"{"booking":7,"timestamp":"2026-10-25T05:00:00Z"}"#, "10:00"),
            (#"{"booking":7,"timestamp":"2026-10-25T10:03:00Z"}"#, "10:00"),
            ("booking=7 time=2026-07-01T05:00:00Z", "10:00"),
            ("2026-10-25T05:00:00Z,7,paid", "10:00"),
            ("2026-10-25 05:00:00 ERROR failed", "10:00"), ("05:00:00.000 [main] INFO a", "10:00"),
            (#"{"time":"2026-10-25T05:00:00Z","level":"info","msg":"late"}"#, "05:00"),
            (#"::1 - - [25/Oct/2026:05:00:00 +0000] "GET / HTTP/1.1" 200 7"#, "05:00"),
        ], [true, false])
    mutating func `only a logger's zoned time outranks the transport and the moment of writing`(
        example: (line: String, time: String), hasTransport: Bool
    ) throws {
        times.hasSourceTimes = hasTransport
        let found = try time(of: example.line, readAt: "10:00")
        #expect(try found == Self.utc(example.time))
    }
}
