import LogModel
import LogQL
import LogScan
import LogSnapshots
import LogStorage
import TestSupport
import Testing

@testable import LogEngine

/// Random stores and queries, compared with plain mode.
@Suite struct OutcomeSummaryModelTests {
    private typealias Store = OutcomeStore

    private struct Generator {
        static let span = 12 * Store.minute
        /// The lines cross midnight, where a flush divides them.
        static let start = 2 * day - 4 * Store.minute

        var random: SeededRandom

        mutating func number(_ end: Int) -> Int { Int.random(in: 0..<end, using: &random) }

        mutating func pick<Value>(_ values: Value...) -> Value { values[number(values.count)] }

        /// Often at or next to the start of a minute.
        mutating func time() -> Timestamp {
            let minute = Self.start + Int64(number(13)) * Store.minute
            let seconds = Int64(number(60)) * Store.second
            return minute + pick(0, 0, 1, -1, seconds, seconds, seconds + Int64(number(1000)))
        }

        mutating func line() -> String {
            if random.oneIn(5) { return pick("cache warmed", "", "job failed", "status 500") }
            if random.oneIn(6) {
                return pick("cart v1.\(number(3)).0 listening on :80", "Server started")
            }
            let spread = (1 + number(9)) << number(22)
            let microseconds: Int? = pick(nil, 0, 3000, spread, spread + number(999))
            return Store.request(
                pick("/cart", "/cart", "/orders/17", "/healthz", "/caf\u{E9}"),
                status: pick(200, 200, 200, 404, 499, 500, 503), microseconds: microseconds)
        }

        mutating func log() -> String {
            let selector = pick(#"{s=~".+"}"#, #"{s=~".+"}"#, #"{s="0"}"#)
            let before = pick("", "", "", "| autoparse", #"| s!="1""#)
            let after = pick(
                "", "", #"| outcome="failed" or outcome="abandoned""#, #"| s="1""#,
                #"| operation=~".*ca.*""#, #"| operation_kind!="probe" | outcome!="ok""#,
                #"| search outcome="ok""#, #"| zone="a""#, #"| operation_seconds > 0.01"#)
            return "\(selector) \(before) | outcomes \(after)"
        }

        mutating func groups() -> String {
            pick("s", "operation", "outcome, operation_kind", "s, operation, outcome", "zone")
        }

        mutating func metric() -> (text: String, tolerance: Double) {
            let range = "[\(pick("1m", "2m", "5m", "1h", "90s", "7s"))]"
            let window = range + pick("", "", " offset 1m", " offset 13s", " offset -2m")
            if random.oneIn(2) {
                let function = pick("count_over_time", "rate")
                return ("sum by (\(groups())) (\(function)(\(log()) \(window)))", 0)
            }
            let value = pick("operation_seconds", "quantity(operation_seconds)")
            let inner = "\(log()) | unwrap \(value) \(window)"
            if random.oneIn(5) { return ("max_over_time(\(inner)) by (\(groups()))", 0) }
            let rank = pick(0, 0.5, 0.99, 1)
            return ("quantile_over_time(\(rank), \(inner)) by (\(groups()))", 0.02)
        }

        mutating func stats() -> (text: String, tolerance: Double) {
            let (measures, tolerance) = pick(
                ("count(), count(is:failed OR is:abandoned) / count()", 0),
                ("count(operation_seconds)", 0),
                ("p50(operation_seconds), p95(operation_seconds)", 0.02),
                ("max(operation_seconds), p50(operation_seconds)", 0.0))
            let steps = pick("", "", ", time(1m)", ", time(5m)", ", time(45s)")
            return ("\(log()) | stats \(measures) by \(groups())\(steps) | limit 500", tolerance)
        }
    }

    private func push(_ round: Int, to store: Store, _ generator: inout Generator) async throws {
        // Some rounds repeat rows that an earlier segment has.
        let repeated = (0..<Int64(5)).map {
            (Generator.start + 2 * $0 * Store.minute, Store.request("/cart", status: 500))
        }
        let earlier = generator.random.oneIn(3) ? [] : repeated
        let attributes = [
            Label("duration_ms", "40"), Label("method", "PUT"), Label("path", "/card"),
            Label("status", "502"),
        ]
        // A stream label hides the metadata of its name, and an outcome replaces it.
        let own = generator.pick(Label("status", "x"), Label("operation", "x"), Label("zone", "a"))
        for stream in [[Label("s", "0")], [Label("s", "1")], [Label("s", "r\(round)"), own]] {
            let rows = (0..<100).map { _ in (generator.time(), generator.line()) }
            // Enough rows for a summary on either side of midnight, with some duplicates.
            let more = (0..<200).map { ($0 < 5 ? rows[$0] : (generator.time(), generator.line())) }
            var entries = EntryColumns()
            for (time, line) in rows + more + (stream == [Label("s", "1")] ? earlier : []) {
                let rare = generator.pick([Label("zone", "a")], [Label("outcome", "x")], attributes)
                let metadata = generator.random.oneIn(5) ? rare : []
                entries.append(time: time, line: line, metadata: metadata)
            }
            let batch = StreamBatch(labels: Labels(stream), entries: entries)
            try await store.node.store.append([batch], tenant: "t")
        }
    }

    private func views(of store: Store, _ round: Int, _ generator: inout Generator) throws
        -> [any LogSnapshot]
    {
        let all = store.snapshot
        let time = TimeRange(start: generator.time(), end: Generator.start + Generator.span)
        let filter = generator.pick(#"{s="0"}"#, #"{s="1"} |= "cart""#)
        let deleted = try Tombstone(LogQuery(parsingFilter: filter), time: time)
        let search = try Tombstone(
            LogQuery(parsingFilter: #"{s="0"} |= "cart""#), time: .all, isMask: true)
        let masks = PendingMasks([search]) { entries in
            var columns = entries.columns
            columns.lines = columns.lines.replacing("cart".utf8, with: "mask".utf8)
            entries = PushedEntries(streams: entries.streams, columns: columns)
        }
        return [
            all, all, TombstonedSnapshot(all, without: [deleted]),
            TombstonedSnapshot(all, without: [], masks: masks),
            all.restricted(since: generator.time(), cacheVariant: [round]) { $0["s"] != "1" },
        ]
    }

    @Test(.slow, arguments: SeededRandom.seeds(4, byDefault: [2, 3]))
    func `summaries give the counts of plain mode, and its percentiles within 2 percent`(
        seed: UInt64
    ) async throws {
        var generator = Generator(random: SeededRandom(seed: seed))
        var store = try Store()
        if seed.isMultiple(of: 2) { store.parts = KeptParts(bytesMax: 8 << 20, rowsMin: 0) }
        if seed.isMultiple(of: 3) { store.limits.sliceBytes = 1 }
        var savedBlocks = 0
        for round in 0..<4 {
            try await push(round, to: store, &generator)
            if round != 2 { try await store.node.flush() }
            if round == 3 {
                store.node.turn(hour)
                while try store.node.merge() {}
                try store.writeDerivedObjects()
            }
            for view in try views(of: store, round, &generator) {
                let ends = [generator.time(), generator.time()].sorted()
                let time = TimeRange(start: ends[0], end: ends[1] + generator.pick(0, hour))
                let minutes: Int64? = generator.pick(nil, 1, 2, 5)
                let step = minutes.map { $0 * Store.minute }
                let (metric, stats) = (generator.metric(), generator.stats())
                let expected = (
                    metric: try await store.metric(
                        metric.text, in: time, step: step, over: view, isPlain: true),
                    stats: try await store.stats(stats.text, in: time, over: view, isPlain: true)
                )
                let starts = try await store.starts(in: time, over: view)
                let plainStarts = try await store.starts(in: time, over: view, isPlain: true)
                #expect(starts.differences(from: plainStarts) == [], "seed \(seed): in \(time)")
                for _ in 0..<(store.parts == nil ? 1 : 3) {
                    let series = try await store.metric(
                        metric.text, in: time, step: step, over: view)
                    #expect(
                        series.differences(from: expected.metric, tolerance: metric.tolerance)
                            == [], "seed \(seed): \(metric.text) in \(time)")
                    let table = try await store.stats(stats.text, in: time, over: view)
                    #expect(
                        table.differences(from: expected.stats, tolerance: stats.tolerance) == [],
                        "seed \(seed): \(stats.text) in \(time)")
                    savedBlocks += expected.stats.blocksRead - table.blocksRead
                    savedBlocks += expected.metric.blocksRead - series.blocksRead
                }
            }
        }
        #expect(savedBlocks > 0)
        #expect(try !store.summaryNames.isEmpty)
    }
}
