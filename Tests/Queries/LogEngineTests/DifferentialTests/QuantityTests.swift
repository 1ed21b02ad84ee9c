import LogModel
import LogQL
import LogScan
import LogSnapshots
import LogStorage
import TestSupport
import Testing

@testable import LogEngine

/// The reader of quantities, and its pushdowns.
struct QuantityTests {
    private static let units = [
        "", "ns", "ms", " ms", "s", "m", " m", " min", "h", "d", " d", "w", "y", "B", "kB", " MB",
        "Mi", "k", "e", "%", "h30m",
    ]

    private static func digits(_ random: inout SeededRandom) -> String {
        let whole = "\(random.next() % (random.oneIn(20) ? 1 << 50 : 40))"
        return (random.oneIn(15) ? "-" : "") + whole
            + (random.oneIn(3) ? ".\(random.next() % 100)" : "")
    }

    @Test func `numbers, durations and sizes are told from other text`() {
        let amounts: KeyValuePairs<String, Double> = [
            "5.": 5, "+1_000": 1000, "-2e3": -2000, "0.12345678901234567": 0.12345678901234567,
            "1d12h": 129_600, "1.5d": 129_600, "5m": 300, "5 min": 300, "-0.5 ms": -0.0005,
            "5M": 5e6, "512Mi": 0x1p29, "1,024 kB": 1_024_000,
        ]
        for (text, amount) in amounts { #expect(MeasuredValue(reading: text).amount == amount) }
        let others = [
            "-", ".", "5 m", "12e", "1e999", "Inf", "10.0.0.7", "2026-01-02", "200,404", "1,5 MB",
            "-1kB", "1__0", "5 ", "1.2.3s", "9999y", "99999999999999999999s", "20EiB",
        ]
        for text in others { #expect(MeasuredValue(reading: text).kind == .text, "\(text)") }
    }

    @Test(arguments: SeededRandom.rounds(2))
    func `a value is what LogQL's literal and a column make of it`(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        for _ in 0..<2000 {
            let digits = Self.digits(&random)
            let suffix = try #require(Self.units.randomElement(using: &random))
            let text = digits + suffix
            let value = MeasuredValue(reading: text)
            if !suffix.isEmpty, let nanoseconds = DurationText.parse(text) {
                #expect(value.kind == .duration && value.number == Double(nanoseconds), "\(text)")
            } else if value.kind == .size {
                #expect(try value.number == Double(ByteSizeText.parse(text)), "\(text)")
            }
            let scale = digits.drop { $0 != "." }.dropFirst().count
            let scaled = try #require(Int64(digits.filter { $0 != "." }))
            let unit = Array(suffix.utf8).withUnsafeBytes { QuantityUnit($0) }
            // A column does not store -0 as a number.
            guard scaled != 0, let stored = unit?.value(scaled, scale) else { continue }
            #expect(stored.kind == value.kind && stored.number == value.number, "\(text)")
        }
    }

    @Test(arguments: SeededRandom.rounds(2))
    func `comparisons and sort equal plain mode`(seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        let folder = TemporaryFolder()
        let store = try StoredColumnsTests.open(folder)
        for (app, unit) in Self.units.enumerated() {
            var entries = EntryColumns()
            for row in 0..<40 {
                let line = #"{"n":\#(row),"age":"\#(Self.digits(&random))\#(unit)"}"#
                entries.append(time: Int64(row * 100 + app), line: line, metadata: [])
            }
            let labels = Labels([Label("app", "\(app)")])
            try await store.append([StreamBatch(labels: labels, entries: entries)], tenant: "t")
            if app % 7 == 6 { try await store.flush() }
        }
        let bounds = ["0", "7", "-3", "20ms", "15m", "9d", "2w", "20kB", "7MiB"]
        let comparisons = bounds.flatMap { ["search age>\($0)", "search not age<=\($0)"] }
        for stage in comparisons + ["sort age", "sort age desc"] {
            guard case .log(let query) = try Query(parsing: "{app=~`.+`} | autoparse | " + stage)
            else { throw UnexpectedCase() }
            var results: [[ResultStream]] = []
            for plain in [false, true] {
                let request = LogQueryRequest(
                    query: query, time: TimeRange(start: 0, end: 10_000),
                    limit: query.sortKeys == nil ? 1000 : 150, plain: plain)
                let snapshot = store.snapshot(tenant: "t")
                let (result, _) = try await EngineHarness.engine().runLog(request, over: snapshot)
                guard case .streams(let streams) = result else { throw UnexpectedCase() }
                results.append(streams)
            }
            #expect(results[0] == results[1] && !results[0].isEmpty, "\(stage)")
        }
        try store.close()
    }
}
