import LogModel
import LogParsing
import TestSupport
import Testing

@testable import LogShipping

@Suite struct TimestampStageTests {
    private func stage(_ settings: String) throws -> any Stage {
        try Configuration.read("targets: [{url: http://h}]\nsources: [{type: stdin, stages: [{timestamp: {source: at, \(settings)}}]}]")
            .sources[0].stages[0]
    }

    @Test(arguments: [
        ("RFC3339", "2025-03-04T05:00:00.5", "2025-03-04T10:00:00.5Z"), ("RFC3339Nano", "2025-07-04 06:00:00", "2025-07-04T10:00:00Z"),
        ("RFC3339", "2025-03-04T19:00:00+09:00", "2025-03-04T10:00:00Z"), ("RFC3339", "2025-03-04T10:00:00Z", "2025-03-04T10:00:00Z"),
        ("2006-01-02 15:04 MST", "2025-11-02 01:30 EDT", "2025-11-02T05:30:00Z"),
        ("2006-01-02 15:04 MST", "2025-11-02 01:30 EST", "2025-11-02T06:30:00Z"),
        ("2006-01-02 15:04 MST", "2025-03-09 02:30 EST", "2025-03-09T07:30:00Z"),
        ("2006-01-02 15:04 MST", "2025-07-01 12:00 EST", "2025-07-01T17:00:00Z"),
    ])
    func `the location applies unless the time has a zone, and a zone name decides the offset`(
        format: String, text: String, expected: String
    ) throws {
        var stage = try stage("format: '\(format)', location: America/New_York")
        var record = Record()
        record.extracted.set("at", text)
        _ = stage.run(&record, StageContext(now: 0, random: { 0 }, pause: { _ in }))
        #expect(record.time == RFC3339(expected, .go)?.timestamp)
    }

    @Test(arguments: [("invalid", "4012 8888", "`9999 9999`"), ("missing", nil, "cannot find `at`")])
    func `failures are counted, and logged once without the value`(reason: String, value: String?, message: String) throws {
        var stage = try stage("format: RFC3339")
        let (listener, metrics) = (Listener(), Metrics())
        let context = StageContext(now: 0, random: { 0 }, pause: { _ in }, metrics: metrics, say: listener.world.say, source: "app")
        for _ in 0..<3 {
            var record = Record()
            if let value { record.extracted.set("at", value) }
            _ = stage.run(&record, context)
            _ = stage.due(context, all: false)
        }
        #expect(metrics.value("logship_timestamp_failures_total", [("reason", reason), ("source", "app")]) == 3)
        #expect(listener.said.count == 1 && listener.said[0].contains(message), "\(listener.said)")
    }
}
