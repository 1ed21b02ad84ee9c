import LineReading
import LogModel
import LogQL
import LogScan
import LogSegments
import LogSnapshots
import LogStorage
import TestSupport
import Testing

@testable import LogEngine

/// One line of a shape shows where the fields of all are.
struct ShapeTests {
    private static let second: Int64 = 1_000_000_000

    /// Returns the keys of the pairs; nil if a value decides where one ends.
    private static func keys(_ line: [UInt8]) -> [[UInt8]]? {
        line.withUnsafeBytes { line in
            var parts = TextParts(line)
            var keys: [[UInt8]] = []
            while let part = parts.next() {
                guard case .pair(let pair) = part else {
                    keys.append([])
                    continue
                }
                keys.append(Array(line[pair.key]))
            }
            return parts.lastSeparator < 0 ? keys : nil
        }
    }

    private static func fieldNames(_ line: [UInt8]) -> [String] {
        ParseHarness.found(String(decoding: line, as: UTF8.self)) { line, names, found in
            AutoParser(names: &names).parse(line, names: &names, into: &found)
            return nil
        }.labels.map { String($0.prefix { $0 != "=" }) }
    }

    @Test(arguments: SeededRandom.rounds(16))
    func `other values in the slots move no pair`(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        var compared = 0
        for _ in 0..<500 {
            let sample = ShapeSample.all.randomElement(using: &random)!
            let variant = sample.variant(&random)
            // Readers see a line without its colors.
            guard ShapeSample(variant)?.shape == sample.shape, !sample.shape.contains(0x1B),
                let expected = Self.keys(sample.line), let found = Self.keys(variant)
            else { continue }
            compared += 1
            #expect(found == expected, "\(String(decoding: variant, as: UTF8.self))")
        }
        #expect(compared > 100)
    }

    private static func entries(_ lines: [[UInt8]], step: Int64) -> EntryColumns {
        var entries = EntryColumns()
        for (row, line) in lines.enumerated() {
            let level = Label("detected_level", row % 7 == 0 ? "error" : "info")
            line.withUnsafeBytes { line in
                MetadataCodec.encode([level]).withUnsafeBytes {
                    entries.append(time: Int64(row + 1) * step, line: line, metadata: $0)
                }
            }
        }
        return entries
    }

    private static func store(
        _ streams: [[[UInt8]]], step: Int64, blockRows: Int = 1000, in folder: TemporaryFolder
    ) async throws -> LogStore {
        var options = StorageOptions()
        options.segments.blockEncoding = .columns
        options.segments.blockRowsMax = blockRows
        options.segments.countsShare = 100
        options.diskReserveBytes = 0
        let store = try LogStore.open(
            directory: folder.path + "/data", options: options, clock: .system
        ) { _ in }
        let batches = streams.enumerated().map { number, lines in
            StreamBatch(
                labels: Labels([Label("app", "\(number)")]), entries: entries(lines, step: step))
        }
        try await store.append(batches, tenant: "t")
        try await store.flush()
        return store
    }

    /// Adds a pending delete, a mask, or a restriction at times.
    private static func snapshot(of store: LogStore, _ random: inout SeededRandom) throws
        -> any LogSnapshot
    {
        var stored = store.snapshot(tenant: "t")
        if random.oneIn(5) {
            stored = stored.restricted(since: 20_000_000, cacheVariant: [1]) { $0["app"] != "1" }
        }
        guard random.oneIn(3) else { return stored }
        let isMask = random.oneIn(2)
        let search = try Tombstone(
            LogQuery(parsingFilter: #"{app="0"} |= "500""#), time: .all, isMask: isMask)
        guard isMask else { return TombstonedSnapshot(stored, without: [search]) }
        let masks = PendingMasks([search]) {
            let masked = PendingMasksTests.masking("500", in: $0.columns)
            $0 = PushedEntries(streams: $0.streams, columns: masked)
        }
        return TombstonedSnapshot(stored, without: [], masks: masks)
    }

    @Test(arguments: SeededRandom.rounds(120))
    func `fields read by shape are those of each line`(seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        let samples = (0..<4).map { _ in ShapeSample.all.randomElement(using: &random)! }
        // A few variants each, since an odd value may end the pushdown for its whole column.
        let streams = (0..<2).map { _ in
            let lines = samples.flatMap { [$0.line, $0.variant(&random), $0.variant(&random)] }
            return (0..<80).map { _ in lines.randomElement(using: &random)! }
        }
        let folder = TemporaryFolder()
        let store = try await Self.store(streams, step: 1_000_000, blockRows: 80, in: folder)
        if random.oneIn(5) {
            let copies = Self.entries(Array(streams[0].prefix(30)), step: 1_000_000)
            try await store.append(
                [StreamBatch(labels: Labels([Label("app", "0")]), entries: copies)], tenant: "t")
            try await store.flush()
        }
        let snapshot = try Self.snapshot(of: store, &random)
        let names = Set(streams.joined()).flatMap(Self.fieldNames).sorted() + ["status", "route"]
        for _ in 0..<16 {
            let name = (random.oneIn(4) ? ["status"] : names).randomElement(using: &random)!
            let stages = [
                "", "", "| search \(name)>=300", "| search \(name)<1", "| \(name)!=\"\"",
                "| \(name)=\"\"", "| search \(name)=\"500\"", "| search not \(name)=~\".*1.*\"",
            ].randomElement(using: &random)!
            let log = #"{app=~".+"} | autoparse \#(stages)"#
            let key = names.randomElement(using: &random)!
            let query = [log, "sum by (\(key), __error__) (count_over_time(\(log) [50ms]))"]
                .randomElement(using: &random)!
            let optimized = try await AutoparseTests.run(query, over: snapshot).outcome
            let plain = try await AutoparseTests.run(query, plain: true, over: snapshot).outcome
            let lines = Set(streams.joined()).map { String(decoding: $0, as: UTF8.self) }
            #expect(optimized == plain, "seed \(seed), \(query) on \(lines)")
        }
        try store.close()
    }

    private static func count(_ stages: String, by: String, over snapshot: any LogSnapshot)
        async throws -> (outcome: MetricOutcome, statistics: QueryStatistics)
    {
        let text = #"sum by (\#(by)) (count_over_time({app=~".+"} \#(stages) [60s] offset 1ns))"#
        guard case .metric(let query) = try Query(parsing: text) else { throw UnexpectedCase() }
        func run(plain: Bool) async throws -> (MetricOutcome, QueryStatistics) {
            let request = MetricQueryRequest(
                query: query, start: 60 * second, end: 600 * second, step: 60 * second, plain: plain
            )
            return await EngineHarness.outcome(try QueryPlan(request), over: snapshot)
        }
        let (outcome, statistics) = try await run(plain: false)
        #expect(outcome == (try await run(plain: true).0), "\(text)")
        return (outcome, statistics)
    }

    @Test(arguments: SeededRandom.rounds(60))
    func `words counted by shape are those of each line`(seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        let samples = (0..<6).map { _ in ShapeSample.all.randomElement(using: &random)! }
        let odd = [
            "reque\u{17F}t 1", "\\request 2", "a \"request\" 3", "Request 4", "\u{212A}ey 5",
        ]
        let streams = (0..<2).map { _ in
            var lines = samples.flatMap { [$0.line, $0.line, $0.variant(&random)] }
            lines.append(Array(odd.randomElement(using: &random)!.utf8))
            return (0..<200).map { _ in lines.randomElement(using: &random)! }
        }
        let folder = TemporaryFolder()
        let store = try await Self.store(streams, step: Self.second, blockRows: 70, in: folder)
        let snapshot = try Self.snapshot(of: store, &random)
        let words =
            samples.flatMap { $0.line.split { !Bytes.isNameByte($0) } }.map {
                String(decoding: $0, as: UTF8.self)
            } + ["request", "key", "error"]
        for _ in 0..<16 {
            func word() -> String { words.randomElement(using: &random)! }
            let stages = [
                "|= `\(word())`", "!= `\(word())`", "|~ `(?i)\(word())`", "|= `\(word()) `",
                "| search `(?i)\(word())`", "| search not `(?i)\(word())`", "|~ `\(word()).*1`",
                "| search `\(word())` or `(?i)\(word())` | detected_level=`info`",
                "| search `\(word())` or not `\(word())`", "!= `\(word())` | search `\(word())`",
            ].randomElement(using: &random)!
            _ = try await Self.count(
                stages, by: random.oneIn(2) ? "app" : "detected_level", over: snapshot)
        }
        try store.close()
    }

    @Test(arguments: ["|= `timeout`", "| search `(?i)request` | drop __error__", "!= `served`"])
    func `a word in a shape is counted without reading a block`(stages: String) async throws {
        let lines = (0..<500).map { $0 % 5 == 0 ? "Request \($0): timeout" : "✓ served \($0)" }
        let folder = TemporaryFolder()
        let store = try await Self.store(
            [lines.map { Array($0.utf8) }], step: Self.second, blockRows: 200, in: folder)
        let (outcome, statistics) = try await Self.count(
            stages, by: "detected_level", over: store.snapshot(tenant: "t"))
        #expect(outcome.values.reduce(0, +) == 100)
        #expect(statistics.blocksRead == 0)
        try store.close()
    }

    @Test(arguments: ["GET /cart/@ % 12 ms", "took=1.@ status=%", #"{"status":%,"id":"@"}"#])
    func `a comparison reads only blocks whose bounds allow it`(format: String) async throws {
        let lines = (0..<1000).map { row in
            let status = row == 450 ? "500" : ["200", "304", "499"][row % 3]
            return Array(format.replacing("@", with: "\(row)").replacing("%", with: status).utf8)
        }
        let folder = TemporaryFolder()
        let store = try await Self.store([lines], step: 1000, blockRows: 100, in: folder)
        let (outcome, statistics) = try await AutoparseTests.run(
            #"{app="0"} | autoparse | search status>=500"#, over: store.snapshot(tenant: "t"))
        #expect(outcome.texts.count == 1)
        #expect(statistics.blocksRead == 1)
        try store.close()
    }

    @Test func `rare and very long lines are not parsed one by one`() async throws {
        let lines = (0..<200).map { row in
            let list = (0..<600 + row % 40).map { "\($0 + row)" }.joined(separator: ", ")
            return Array("batch [\(list)] status=\(row == 77 ? 500 : 200)".utf8)
        }
        let folder = TemporaryFolder()
        let store = try await Self.store([lines], step: 1000, in: folder)
        let (outcome, statistics) = try await AutoparseTests.run(
            #"{app="0"} | autoparse | search status>=500"#, over: store.snapshot(tenant: "t"))
        #expect(outcome.texts.count == 1)
        #expect(statistics.bytesRendered < 2 * lines[77].count)
        try store.close()
    }
}
