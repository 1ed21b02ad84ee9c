import LogCatalog
import LogModel
import LogQL
import LogScan
import ObjectStores
import TestSupport
import Testing

@testable import LogEngine
@testable import LogSegments
@testable import LogSnapshots
@testable import LogStorage

@Suite struct ErrorHistoryTests {
    private static let pool = WorkerPool(threads: 1)
    private static let level = [Label(ErrorIndex.levelName, "error")]
    private static let words = ["vault", "stock", "mail", "card", "queue", "disk", "cart", "tax"]

    private let bucket = GatedStore()
    private let cacheDisk = SimulatedDisk()

    private func node() throws -> SimulatedStore {
        var options = SimulatedStore.options
        options.segments = SegmentOptions()
        options.indexErrors = { try ErrorIndex.build(from: StoreSnapshot($0)) }
        let cache = try PageCache(disk: cacheDisk, folder: "c", bytesMax: 64 << 20)
        return try SimulatedStore(
            options: options, bucket: CachedStore(bucket, cache: cache), time: TestClock(40 * day))
    }

    /// Stores a segment that is large enough for an error index on each of the days.
    private func fill(_ node: SimulatedStore, days: some Sequence<Int64>) async throws {
        for (number, start) in days.map(UTCDay.start).enumerated() {
            let rows = (0..<Int64(256)).map { (start + $0, $0 == 9 ? "ERROR no stock" : "INFO ok") }
            try await node.push(rows, stream: "\(number)", metadata: [9: Self.level])
            try await node.flush()
        }
    }

    private func writeDerivedObjects(_ node: SimulatedStore) throws {
        for _ in 0..<2 {
            while try node.store.background.derived.writeNext() {}
            node.turn(node.store.options.maintenanceInterval)
        }
    }

    private func clearCaches(_ node: SimulatedStore) throws {
        node.store.cache.clear { _ in false }
        for name in try bucket.list("") { try node.objects.open(name).invalidate() }
        bucket.state.withLock { $0.reads = [] }
    }

    private func keys(_ node: SimulatedStore) async throws -> [ErrorKey] {
        let engine = QueryEngine(pool: Self.pool, parallelism: 1)
        return try await engine.triage(ErrorScope(now: 0), over: node.store.snapshot(tenant: "t")) {
            (triage) async throws(QueryError) in
            try await triage.counts(of: [], in: .all).map(\.key).sorted()
        }.0
    }

    private func history(
        of keys: [ErrorKey], in snapshot: any LogSnapshot, time: TimeRange = .all,
        onlyLast: Bool = false, isPlain: Bool = false, parts: KeptParts? = nil
    ) async throws -> [ErrorKey: String] {
        var scope = ErrorScope(now: 0)
        scope.isPlain = isPlain
        let engine = QueryEngine(pool: Self.pool, parallelism: 1, parts: parts)
        let (spans, _) = try await engine.triage(scope, over: snapshot) {
            (triage) async throws(QueryError) in
            try await ErrorHistory(matchers: [], context: triage.context)
                .spans(of: Set(keys), in: time, needsOnlyLast: onlyLast)
        }
        return spans.mapValues { onlyLast ? "\($0.last)" : "\($0)" }
    }

    private func inbox(
        in snapshot: any LogSnapshot, time: TimeRange, isPlain: Bool
    ) async throws -> Set<String> {
        var scope = ErrorScope(now: 0)
        scope.isPlain = isPlain
        let lines = LogQueryRequest(query: LogQuery(matchers: []), time: time, limit: 1)
        let engine = QueryEngine(pool: Self.pool, parallelism: 1)
        let (rows, _) = try await engine.triage(scope, over: snapshot) {
            (triage) async throws(QueryError) in
            try await ErrorListing.rows(of: lines, includesEarlier: true, triage)
        }
        return Set(rows.map { "\($0.key) \($0.title) \($0.count) \($0.inRange) \($0.state)" })
    }

    @Test(.slow, arguments: SeededRandom.seeds(4, byDefault: [1, 2]))
    func `summaries and cached periods give the history of a plain scan`(seed: UInt64) async throws
    {
        var random = SeededRandom(seed: seed)
        func number(_ end: Int64) -> Int64 { Int64.random(in: 0..<end, using: &random) }
        let node = try node()
        // Small enough for crowded periods in half of the seeds.
        let parts = KeptParts(bytesMax: seed.isMultiple(of: 2) ? 16 << 10 : 1 << 20)
        try await fill(node, days: [1, 1, 1, 1, 35, 35, 35, 35])
        var rows: [(Int64, String)] = []
        for round in 0..<6 {
            let repeated = rows.suffix(5)
            rows = (0..<20).map { _ in
                let line = "ERROR the \(Self.words[Int(number(8))]) failed version=1.\(number(4))"
                return ([1, 15, 16, 20, 35, 39][Int(number(6))] * day + number(day), line)
            }
            let levels = Dictionary(uniqueKeysWithValues: (0..<25).map { ($0, Self.level) })
            try await node.push(rows + repeated, stream: "\(round / 2)", metadata: levels)
            if round != 3 { try await node.flush() }
            try writeDerivedObjects(node)
            let all = node.store.snapshot(tenant: "t")
            let deleted = try Tombstone(
                LogQuery(matchers: [Matcher("s", .equal, "0")]),
                time: TimeRange(start: number(20 * day), end: 20 * day + number(20 * day)))
            let snapshots: [any LogSnapshot] = [
                all, all, TombstonedSnapshot(all, without: [deleted]),
                all.restricted(since: day + number(day), cacheVariant: [round]) { $0["s"] != "1" },
            ]
            let known = try await keys(node)
            #expect(known.count > 2)
            for snapshot in snapshots {
                let keys = known.filter { _ in number(2) == 0 }.map { round < 2 ? $0.whole : $0 }
                let time = number(3) > 0 ? .all : TimeRange(start: number(20 * day), end: 36 * day)
                let onlyLast = number(3) == 0
                let expected = try await history(
                    of: keys, in: snapshot, time: time, onlyLast: onlyLast, isPlain: true)
                let found = try await history(
                    of: keys, in: snapshot, time: time, onlyLast: onlyLast, parts: parts)
                #expect(found == expected, "seed \(seed), round \(round)")

                let start = 35 * day + number(5 * day)
                let range = TimeRange(start: start, end: start + number(2 * day))
                let listed = try await inbox(in: snapshot, time: range, isPlain: false)
                let plain = try await inbox(in: snapshot, time: range, isPlain: true)
                #expect(listed == plain, "seed \(seed), round \(round)")
            }
        }
        var lengths: Set<Int64> = []
        try node.store.snapshot(tenant: "t").forEachErrorSummary(
            matching: LabelMatching([]), within: [.all]
        ) { period, _ in lengths.insert((period.end - period.start) / day) }
        #expect(lengths == [1, 16])
    }

    private func counts(
        in snapshot: any LogSnapshot, time: TimeRange, isPlain: Bool
    ) async throws -> Set<String> {
        var scope = ErrorScope(now: 0)
        scope.isPlain = isPlain
        let engine = QueryEngine(pool: Self.pool, parallelism: 1)
        let (rows, _) = try await engine.triage(scope, over: snapshot) {
            (triage) async throws(QueryError) in try await triage.counts(of: [], in: time)
        }
        return Set(rows.map { "\($0.key) \($0.title) \($0.count) \($0.trend) \($0.inRange)" })
    }

    @Test(arguments: SeededRandom.seeds(3))
    func `errors that are counted by step equal those of a plain scan`(seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        func number(_ end: Int64) -> Int64 { Int64.random(in: 0..<end, using: &random) }
        let node = try node()
        var rows: [(Int64, String)] = []
        for round in 0..<4 {
            let repeated = rows.suffix(5)
            rows = (0..<260).map { row in
                let line = "ERROR the \(Self.words[Int(number(2))]) failed version=1.\(number(2))"
                return (day + number(200), "\(line) row=\(row)")
            }
            let levels = Dictionary(uniqueKeysWithValues: (0..<265).map { ($0, Self.level) })
            try await node.push(rows + repeated, stream: "\(min(round, 2))", metadata: levels)
            try await node.flush()
        }
        try writeDerivedObjects(node)
        let all = node.store.snapshot(tenant: "t")
        let deleted = try Tombstone(
            LogQuery(matchers: [Matcher("s", .equal, "0")]),
            time: TimeRange(start: day, end: day + 1 + number(200)))
        let snapshots: [any LogSnapshot] = [
            all, TombstonedSnapshot(all, without: [deleted]),
            all.restricted(since: day + number(100), cacheVariant: [1]) { $0["s"] != "1" },
        ]
        for snapshot in snapshots {
            let time = TimeRange(start: day + number(50), end: day + 150 + number(2000))
            let expected = try await counts(in: snapshot, time: time, isPlain: true)
            #expect(try await counts(in: snapshot, time: time, isPlain: false) == expected)
        }
        var hints = ScanHints()
        hints.usesErrorIndex = { _, _ in true }
        hints.errorStepEnd = { _ in .max }
        let scan = try all.scan(ScanRequest(matching: LabelMatching([]), time: .all), hints)
        #expect(scan.indexedErrors.flatMap(\.entries).contains { !$0.omitted.isEmpty })
    }

    @Test func `the versions before and after a resolution are requested together`() async throws {
        let node = try node()
        try await fill(node, days: [1, 35])
        try clearCaches(node)
        bucket.state.withLock { $0.gates = ["segments/": 2] }
        let key = ErrorKey(service: "", fingerprint: "f")
        let span = ErrorSpan([36 * day], version: "1.0")
        let engine = QueryEngine(pool: WorkerPool(threads: 2), parallelism: 1)
        _ = try await engine.triage(ErrorScope(now: 0), over: node.store.snapshot(tenant: "t")) {
            (triage) async throws(QueryError) in
            var returns = ErrorReturns(triage.context)
            try await returns.prepare([(key, span, 2 * day)])
        }
        #expect(bucket.state.withLock { $0.gates["segments/"] ?? 1 <= 0 && !$0.hasTimedOut })
    }

    @Test func `retired objects are examined together`() async throws {
        let node = try node()
        try await fill(node, days: [1, 1, 1, 1])
        let retired = node.namedObjects
        node.turn(hour)
        while try node.merge() {}
        node.turn(2 * hour)
        try clearCaches(node)
        bucket.state.withLock { $0.gates = ["segments/": retired.count] }
        #expect(node.store.collector.collect() >= retired.count)
        #expect(bucket.state.withLock { $0.gates["segments/"] ?? 1 <= 0 && !$0.hasTimedOut })
    }

    @Test func `days are requested together, and once summarized take two requests`() async throws {
        let node = try node()
        try await fill(node, days: 0..<32)
        let keys = try await keys(node)
        try clearCaches(node)
        bucket.state.withLock { $0.gates = ["segments/": 32, "error-index/": 32] }
        let expected = try await history(of: keys, in: node.store.snapshot(tenant: "t"))
        #expect(bucket.state.withLock { $0.gates.values.max() ?? 1 <= 0 && !$0.hasTimedOut })

        try writeDerivedObjects(node)
        try clearCaches(node)
        for _ in 0..<2 {
            #expect(try await history(of: keys, in: node.store.snapshot(tenant: "t")) == expected)
            #expect(bucket.state.withLock { $0.reads.count } == 2)
            node.store.cache.clear { _ in false }
        }
    }

    @Test(arguments: Damage.allCases)
    func `a damaged summary is written again`(damage: Damage) async throws {
        let node = try node()
        try await fill(node, days: 0..<4)
        try writeDerivedObjects(node)
        let name = try #require(bucket.list("").filter(DerivedObject.isSummary).first)
        let intact = try damage.apply(to: name, in: bucket)
        #expect(try await history(of: keys(node), in: node.store.snapshot(tenant: "t")).count == 1)
        try writeDerivedObjects(node)
        #expect(try node.objects.readCached(name, refreshes: false) == intact)
        let warnings = node.events.filter { "\($0)".contains("cannot read an error index") }
        #expect(warnings.count == (damage == .missing ? 0 : 1))
    }

    @Test func `cached and stored copies go with their segments`() async throws {
        let node = try node()
        try await fill(node, days: [1, 1, 1, 1])
        try writeDerivedObjects(node)
        _ = try await history(of: keys(node), in: node.store.snapshot(tenant: "t"))
        let cached = Set(try cacheDisk.list("c").filter { $0.hasPrefix("error-index") })
        let stored = Set(try bucket.list(ErrorIndexObject.prefix))
        #expect(cached.count == 6 && stored.count == 6)
        node.turn(hour)
        while try node.merge() {}
        node.store.background.removeRetiredPages()
        #expect(cached.isDisjoint(with: try cacheDisk.list("c")))
        try node.store.collector.deleteStaleDerivedObjects()
        #expect(stored.isDisjoint(with: try bucket.list(ErrorIndexObject.prefix)))
    }
}

/// A bucket that can hold back the reads below a prefix until some number of them are waiting.
private final class GatedStore: DeletableStore {
    struct State {
        var reads: [String] = []
        var gates: [String: Int] = [:]
        var hasTimedOut = false
    }

    let state = Monitor(State())
    private let store = MemoryStore()

    func write(_ name: String) throws(ObjectStoreError) -> any ObjectWriter {
        try store.write(name)
    }

    func overwrite(_ name: String) throws(ObjectStoreError) -> any ObjectWriter {
        try store.overwrite(name)
    }

    func contains(_ name: String) throws(ObjectStoreError) -> Bool { try store.contains(name) }

    func delete(_ name: String) throws(ObjectStoreError) { try store.delete(name) }

    func list(_ prefix: String, after name: String) throws(ObjectStoreError) -> [String] {
        try store.list(prefix, after: name)
    }

    func open(_ name: String) throws(ObjectStoreError) -> any ObjectReader {
        let reader = try store.open(name)
        let prefix = String(name.prefix { $0 != "/" }) + "/"
        state.change { state in
            state.reads.append(name)
            state.gates[prefix]? -= 1
        }
        let isOpen = state.wait(nanoseconds: 60 * .nanosecondsPerSecond) {
            $0.gates[prefix] ?? 0 <= 0 || $0.hasTimedOut ? true : nil
        }
        if isOpen == nil { state.change { $0.hasTimedOut = true } }
        return reader
    }
}
