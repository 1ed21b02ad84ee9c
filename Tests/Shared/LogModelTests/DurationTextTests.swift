import LogModel
import Testing

@Suite struct DurationTextTests {
    @Test(
        arguments: [
            ("5m", 300_000_000_000), ("1h30m", 5_400_000_000_000), (".5ms", 500_000), ("1.5µs", 1_500), ("-2s", -2_000_000_000), ("0", 0),
            ("1d", nil),
            ("", nil), ("5", nil), ("m", nil), ("1..5s", nil), ("9223372036854775807ns", .max), ("9223372036854775808ns", nil),
            ("-9223372036854775808ns", .min),
            ("99999999999999999999h", nil), ("300000000h", nil), (".5s", 500_000_000), ("5.s", 5_000_000_000), ("-", nil), ("1e3s", nil),
            ("..5s", nil), ("1.000000000000000000000001s", 1_000_000_000),
        ] as [(String, Int64?)])
    func `durations of Go`(_ text: String, _ nanoseconds: Int64?) {
        #expect(DurationText.parseGo(text) == nanoseconds)
    }

    @Test(
        arguments: [
            (0, "0s"), (1, "1ns"), (1_500, "1.5µs"), (2_000_000, "2ms"), (1_500_000_000, "1.5s"), (300_000_000_000, "5m0s"),
            (3_600_000_000_001, "1h0m0.000000001s"),
            (-90_000_000_000, "-1m30s"), (.min, "-2562047h47m16.854775808s"),
        ] as [(Int64, String)])
    func `durations print as Go prints them`(_ nanoseconds: Int64, _ text: String) {
        #expect(DurationText.go(nanoseconds) == text)
        #expect(DurationText.parse(text) == nanoseconds)
    }

    @Test(
        arguments: [
            (0, "0s"), (1_500, "1s500ms"), (90_000, "1m30s"), (86_400_000, "1d"), (604_800_000, "1w"), (8 * 86_400_000, "8d"),
            (365 * 86_400_000, "1y"),
            (-60_000, "-1m"),
        ] as [(Int64, String)])
    func `durations print as Prometheus prints them`(_ milliseconds: Int64, _ text: String) {
        #expect(DurationText.prometheus(milliseconds * 1_000_000) == text)
        #expect(DurationText.parse(text) == milliseconds * 1_000_000)
    }

    @Test(
        arguments: [
            ("0", 0), ("5m", 300_000), ("1h30m", 5_400_000), ("2000ms", 2_000), ("1y2w3d4h5m6s7ms", 33_019_506_007), ("-5m", nil),
            ("1.5h", nil), ("1m1h", nil), ("1m1m", nil), ("m", nil), ("300y", nil), ("99999999999999999999s", nil),
        ] as [(String, Int64?)])
    func `durations of Prometheus`(_ text: String, _ milliseconds: Int64?) {
        #expect((try? DurationText.parsePrometheus(text)) == milliseconds.map { $0 * 1_000_000 })
    }

    @Test(arguments: [
        ("", "empty duration string"), ("5", #"not a valid duration string: "5""#), ("5m5h", #"not a valid duration string: "5m5h""#),
        ("5q", #"unknown unit "q" in duration "5q""#), ("9999999999y", "duration out of range"),
        ("5m:1m", #"unknown unit "m:" in duration "5m:1m""#),
    ])
    func `a range that is no duration says why`(_ text: String, _ message: String) {
        let fault = #expect(throws: DurationText.Fault.self) { try DurationText.parsePrometheus(text) }
        #expect(fault?.description == message)
    }
}
