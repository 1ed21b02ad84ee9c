import LogModel
import LogQL
import LogScan
import TestSupport
import Testing

@testable import LogEngine
@testable import LogSnapshots
@testable import LogStorage

@Suite struct FlushedErrorsTests {
    private static let pool = WorkerPool(threads: 1)
    private static let lines = [
        "paid", "mail failed: no host", "KeyError: 'tax'", "", "\tat a.B", "GET /a 502 3ms",
        "GET /a 200 3ms", "TLS handshake error from 192.0.2.9",
    ]
    private static let levels = ["info", "info", "debug", "warn", "unknown", "error", "notice"]

    private let isFailing = Monitor(false)

    private func node() throws -> SimulatedStore {
        var options = SimulatedStore.options
        options.indexErrors = { [isFailing] view in
            if isFailing.withLock({ $0 }) { throw StorageError(.unavailable, "out of memory") }
            return try ErrorIndex.build(from: StoreSnapshot(view))
        }
        return try SimulatedStore(options: options, time: TestClock(2 * day))
    }

    /// Pushes unordered rows with duplicates to two streams.
    private func fill(_ node: SimulatedStore, seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        func number(_ end: Int) -> Int { Int.random(in: 0..<end, using: &random) }
        for round in 0..<4 {
            let rows = (0..<100).map { row in
                (day + Int64(round == 0 ? number(100) : row), Self.lines[number(Self.lines.count)])
            }
            var metadata: [Int: [Label]] = [:]
            for row in rows.indices where round != 1 && number(8) > 0 {
                metadata[row] = [Label(ErrorIndex.levelName, Self.levels[number(7)])]
                if number(5) == 0 { metadata[row]?.append(Label("reason", "refused")) }
                if number(5) == 0 {
                    let status = Label("status", number(2) == 0 ? "200" : "503")
                    metadata[row]? += [status, Label("method", "GET")]
                }
            }
            try await node.push(rows, stream: "\(round / 3)", metadata: metadata)
        }
    }

    private func counts(in snapshot: any LogSnapshot, isPlain: Bool) async throws -> Set<String> {
        var scope = ErrorScope(now: 0)
        scope.isPlain = isPlain
        let engine = QueryEngine(pool: Self.pool, parallelism: 1)
        let (rows, _) = try await engine.triage(scope, over: snapshot) {
            (triage) async throws(QueryError) in try await triage.counts(of: [], in: .all)
        }
        return Set(rows.map { "\($0.key) \($0.count)" })
    }

    private func expectPlainResults(_ node: SimulatedStore) async throws {
        let all = node.store.snapshot(tenant: "t")
        let deleted = try Tombstone(
            LogQuery(matchers: [Matcher("s", .equal, "0")]),
            time: TimeRange(start: day, end: day + 40))
        let snapshots: [any LogSnapshot] = [
            all, TombstonedSnapshot(all, without: [deleted]),
            all.restricted(since: day + 20, cacheVariant: [1]) { $0["s"] != "1" },
        ]
        for snapshot in snapshots {
            let expected = try await counts(in: snapshot, isPlain: true)
            #expect(!expected.isEmpty)
            #expect(try await counts(in: snapshot, isPlain: false) == expected)
        }
    }

    private func scan(_ node: SimulatedStore, _ hints: ScanHints) throws -> any LogScan {
        try node.store.snapshot(tenant: "t")
            .scan(ScanRequest(matching: LabelMatching([]), time: .all), hints)
    }

    private func isIndexed(_ node: SimulatedStore) throws -> Bool {
        var hints = ScanHints()
        hints.usesErrorIndex = { _, _ in true }
        return try scan(node, hints).units.isEmpty
    }

    private func copiedBytes(_ node: SimulatedStore, without levels: [String]) throws -> Int {
        var hints = ScanHints()
        let failures = WantedErrors.Failures(
            metadataNames: [], mayFailByLine: { _ in false }, mayFailByValue: { _ in false })
        hints.errors = WantedErrors(harmlessLevels: levels, words: .anything, failures: failures)
        var bytes = 0
        try scan(node, hints).forEachBatch { batch, _ in
            bytes += batch.lines.count
            return true
        }
        return bytes
    }

    @Test(arguments: SeededRandom.seeds(4))
    func `the errors of a head and of its index are those of a plain scan`(seed: UInt64)
        async throws
    {
        let node = try node()
        try await fill(node, seed: seed)
        #expect(try copiedBytes(node, without: ["info"]) < copiedBytes(node, without: []))
        try await expectPlainResults(node)
        try await node.flush()
        #expect(try isIndexed(node))
        try await expectPlainResults(node)
    }

    @Test func `a flush succeeds without its error index, which is built later`() async throws {
        let node = try node()
        try await fill(node, seed: 1)
        let pushed = try node.rows()
        isFailing.change { $0 = true }
        try await node.flush()
        #expect(node.store.metrics.flushFailures == 0)
        #expect(node.store.metrics.segmentRows == pushed.count)
        #expect(try node.rows() == pushed)
        #expect(try !isIndexed(node))
        try await expectPlainResults(node)

        isFailing.change { $0 = false }
        node.turn(node.store.options.maintenanceInterval)
        while try node.store.background.derived.writeNext() {}
        #expect(try isIndexed(node))
        try await expectPlainResults(node)
    }
}
