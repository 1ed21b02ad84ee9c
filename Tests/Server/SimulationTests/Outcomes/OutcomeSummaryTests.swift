import LogCatalog
import LogModel
import LogQL
import LogScan
import LogSnapshots
import ObjectStores
import TestSupport
import Testing

@testable import LogEngine
@testable import LogSegments
@testable import LogStorage

@Suite struct OutcomeSummaryTests {
    private typealias Store = OutcomeStore

    private static let week = TimeRange(start: day, end: 8 * day)
    private static let table =
        #"{s=~".+"} | outcomes | stats count(), count(is:failed) / count(), "#
        + "p95(operation_seconds) by s, operation"
    private static let countsByName = #"{s=~".+"} | outcomes | stats count() by operation"#

    /// Stores a request every four minutes, alternately at the start of a minute and after it.
    private func fill(_ store: Store, days: Range<Int64>) async throws {
        for start in days.map(UTCDay.start) {
            let rows = (0..<360).map { row in
                let line = Store.request(
                    row % 3 == 0 ? "/cart" : "/orders/\(row)", status: row % 7 == 0 ? 500 : 200,
                    microseconds: 1000 + 37 * row)
                return (start + Int64(row * 240 + row % 2 * 30) * Store.second, line)
            }
            try await store.node.push(rows)
            try await store.node.flush()
        }
    }

    /// Returns the blocks that it has read.
    private func check(_ text: String, in time: TimeRange, _ store: Store) async throws -> Int {
        let expected = try await store.stats(text, in: time, isPlain: true)
        let found = try await store.stats(text, in: time)
        #expect(!expected.values.isEmpty)
        let tolerance = text.contains("p95") ? 0.02 : 0
        #expect(found.differences(from: expected, tolerance: tolerance) == [], "\(text)")
        return found.blocksRead
    }

    @Test(arguments: [false, true])
    func `a week reads no block, or only those of its ends`(isCached: Bool) async throws {
        var store = try Store()
        store.limits.sliceBytes = 40 << 10
        if isCached { store.parts = KeptParts(bytesMax: 8 << 20, rowsMin: 0) }
        try await fill(store, days: 1..<8)
        // Each end cuts a minute that has a request.
        let unaligned = TimeRange(
            start: day + 250 * Store.second, end: 8 * day - 200 * Store.second)
        let log = #"{s="a"} | outcomes"#
        let series = [
            "sum by (operation, outcome) (rate(\(log) [1h]))",
            "quantile_over_time(0.9, \(log) | unwrap operation_seconds [1h]) by (operation)",
        ]
        for _ in 0..<3 {
            #expect(try await check(Self.table, in: Self.week, store) == 0)
            #expect(try await check(Self.table + ", time(6h)", in: Self.week, store) == 0)
            #expect(try await check(Self.countsByName, in: unaligned, store) <= 2)
            for text in series {
                let found = try await store.metric(text, in: Self.week, step: hour)
                #expect(found.blocksRead == 0 && found.values.count > 300, "\(text)")
            }
        }
    }

    @Test func `a merge joins the summaries of its sources`() async throws {
        let store = try Store()
        for part in 0..<Int64(3) {
            let rows = (0..<Int64(300)).map {
                let line = Store.request("/\(Store.word(Int($0 % 4)))", microseconds: 900 * Int($0))
                return (day + $0 * Store.second + part, line)
            }
            try await store.node.push(rows, stream: part == 1 ? "0" : "a")
            try await store.node.flush()
        }
        store.node.turn(hour)
        while try store.node.merge() {}
        let records = store.node.store.state.withLock { Array($0.segments.index) }
        let object = DerivedObject(.outcomeSummary, of: try #require(records.first))
        let built = try #require(try OutcomeSummary.build(from: store.snapshot))
        #expect(records.count == 1)
        #expect(try store.node.objects.readAll(object.name) == object.encode(built.contents))
        #expect(try await check(Self.table, in: Self.week, store) == 0)
    }

    @Test func `starts are found without reading a block, also after a merge`() async throws {
        let store = try Store()
        for part in 0..<Int64(3) {
            let start = day + part * hour
            let chatter = (0..<300).map { (start + Int64($0), "listening on queue 1") }
            try await store.node.push(
                chatter + [(start + Store.minute, "Starting shop v1.\(part)")])
            try await store.node.flush()
        }
        let flushed = try await store.starts(in: Self.week)
        store.node.turn(hour)
        #expect(try store.node.merge())
        let merged = try await store.starts(in: Self.week)
        #expect(flushed.values.count == 3 * (StartListBuilder.startsPerMinuteMax + 1))
        #expect(flushed.values.keys.count { $0.hasSuffix(#""v1.2"]"#) } == 1)
        #expect(merged.values == flushed.values)
        #expect([flushed.blocksRead, merged.blocksRead] == [0, 0])
    }

    @Test func `too many names cost only the lines of their minutes`() async throws {
        let store = try Store(blockRows: 500)
        let scanned = (0..<OutcomeSummaryBuilder.seriesPerStreamMax + 100).map {
            (day + hour + Int64($0 + 1), Store.request("/\(Store.word($0))"))
        }
        let usual = (0..<Int64(2000)).map { (day + $0 * 20 * Store.second, Store.request("/cart")) }
        try await store.node.push(scanned + usual)
        try await store.node.flush()
        let summary = try #require(try OutcomeSummary.build(from: store.snapshot))
        #expect(summary.series.count == 2, "the usual route, and the minute without names")

        let log = #"{s="a"} | outcomes"#
        let cart = log + #" | operation="GET /cart" | stats count()"#
        let later = TimeRange(start: day + 2 * hour, end: 2 * day)
        #expect(try await check(log + " | stats count() by outcome", in: Self.week, store) == 0)
        #expect(try await check(cart, in: later, store) == 0)
        #expect((1...10).contains(try await check(cart, in: Self.week, store)))
        #expect(try await check(Self.countsByName + " | limit 5000", in: Self.week, store) > 0)
    }

    @Test(arguments: Damage.allCases)
    func `a damaged summary changes no result, and is written again`(damage: Damage) async throws {
        let store = try Store()
        try await fill(store, days: 1..<2)
        try store.writeDerivedObjects()
        let name = try #require(try store.summaryNames.first)
        let intact = try damage.apply(to: name, in: store.node.objects)
        #expect(try await check(Self.table, in: Self.week, store) > 0)
        try store.writeDerivedObjects()
        #expect(try store.node.objects.readAll(name) == intact)
        #expect(try await check(Self.table, in: Self.week, store) == 0)
    }

    @Test func `an erasure removes the names of its lines`() async throws {
        let store = try Store()
        try await store.node.push([(day, "x " + Store.request("/secret"))])
        try await fill(store, days: 1..<2)
        let before = try store.summaryNames
        #expect(try await "\(store.stats(Self.countsByName, in: Self.week))".contains("secret"))
        // Releases since 0.6.0 delete every such object that they do not know.
        #expect(before.allSatisfy { $0.hasPrefix("error-index/") && $0.hasSuffix(".eix") })

        #expect(try RewritingTests.dropX(store.node.store) == 1)
        try store.node.store.collector.deleteStaleDerivedObjects()
        #expect(try store.summaryNames == [])
        try store.writeDerivedObjects()
        #expect(try await check(Self.countsByName, in: Self.week, store) == 0)
        #expect(try await !"\(store.stats(Self.countsByName, in: Self.week))".contains("secret"))
    }

    @Test(arguments: [
        #"sum by (s) (count_over_time({s="a"} | outcomes | outcome="ok" [2m]))"#,
        #"quantile_over_time(0.5, {s="a"} | outcomes | unwrap quantity(operation_seconds) [2m]) by (s)"#,
    ])
    func `a rule evaluates only the time that is new`(text: String) async throws {
        var store = try Store()
        store.parts = KeptParts(bytesMax: 8 << 20, rowsMin: 0)
        store.limits.isRecurring = true
        var lines: [Int] = []
        for round in 0..<Int64(20) {
            let start = 10 * day + round * 20 * Store.second
            let rows = (1...Int64(20)).map {
                (start + $0 * Store.second, Store.request("/cart", microseconds: 5000))
            }
            try await store.node.push(rows)
            store.node.turn(20 * Store.second)
            let time = TimeRange(start: start, end: start + 20 * Store.second)
            lines.append(try await store.metric(text, in: time).headLines)
        }
        #expect(lines.suffix(6) == [20, 20, 20, 20, 20, 20])
    }

    @Test(arguments: SeededRandom.seeds(2))
    func `a bucket is within 2 percent of its durations, also after compaction`(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        let others = (0..<5000).map { _ in Int64(random.next() >> UInt64(1 + random.next() % 63)) }
        for microseconds in [0, 1, 1_000_000, .max] + others {
            let bucket = DurationHistogram.bucket(microseconds: microseconds)
            let value = QuantileSamples.bucketValue(DurationHistogram.seconds(of: bucket))
            let seconds = Double(microseconds) / 1e6
            #expect((0..<DurationHistogram.bucketCount).contains(bucket))
            #expect(abs(value - seconds) <= 0.020_000_1 * seconds, "\(microseconds)")
        }
    }

    @Test func `a slot contains its times`() {
        let minute = Store.minute
        for time in [.min, -minute - 1, -minute, -1, 0, 1, minute - 1, minute, Timestamp.max - 1] {
            #expect(MinuteSlot(holding: time).time.contains(time), "\(time)")
        }
    }
}
