import LogCatalog
import LogEngine
import LogModel
import TestSupport
import Testing

@testable import LogStorage
@testable import TenantData

/// Entries that arrive in the range of a delete request before it is processed.
@Suite struct LateEntryTests {
    private func push(_ rows: [(Int64, String)], through pass: DeletePass) async throws {
        var entries = EntryColumns()
        for (time, line) in rows { entries.append(time: time, line: line) }
        try await EntryWriter(pass.requests).append(
            PushedEntries([StreamBatch(labels: Labels([Label("s", "a")]), entries: entries)]), tenant: "t")
    }

    @Test(arguments: [false, true]) func `one that was stored is erased from every object`(isMerged: Bool) async throws {
        let simulation = try SimulatedStore(bucket: TestBucket())
        try await simulation.flush("secret", at: 1)
        try simulation.requestDelete("secret")
        let pass = try simulation.deletePass()
        pass.run()
        let late = try await simulation.flush("late secret", at: 2)
        try await simulation.flush("public", at: 3)
        if isMerged { try #require(try simulation.merge()) }
        for _ in 0..<4 where try simulation.processedRequests.isEmpty {
            simulation.turn(hour)
            pass.run()
        }
        #expect(try simulation.processedRequests == ["secret"] && simulation.lines() == ["public"])
        #expect(try !simulation.storedObjects.contains(late))
    }

    @Test func `a steady flow neither delays the request nor outlives it`() async throws {
        let simulation = try SimulatedStore(bucket: TestBucket())
        try await simulation.flush("secret", at: 1)
        try simulation.requestDelete("secret", through: 100)
        let pass = try simulation.deletePass()
        for round: Int64 in 0..<2 {
            #expect(try simulation.processedRequests == [])
            try await push([(101 + round, "secret out of range"), (10 + round, "secret"), (5 + round, "public")], through: pass)
            try await simulation.flush()
            pass.run()
            simulation.turn(hour)
        }
        #expect(try simulation.processedRequests == ["secret"])
        try await push([(20, "secret afterwards")], through: pass)
        #expect(try simulation.lines() == ["public", "public", "secret afterwards", "secret out of range", "secret out of range"])
    }

    @Test func `one is stored while the request can be cancelled, and after another node has cancelled it`() async throws {
        let cluster = ManualCluster()
        let (first, second) = (try cluster.join(), try cluster.join())
        try first.requestDelete("secret")
        let pass = try first.deletePass(cancelPeriod: hour)
        try await push([(1, "secret early")], through: pass)
        try second.store.erasure.removeDelete("secret")
        first.turn(hour)
        try await push([(2, "secret late")], through: pass)
        #expect(try first.lines() == ["secret early", "secret late"])
    }

    @Test(arguments: SeededRandom.seeds(20)) func `a push loses exactly the covered entries, in whatever order they come`(seed: UInt64)
        throws
    {
        var random = SeededRandom(seed: seed)
        let tombstones = [
            try DeleteRequests.tombstone(#"{s="0"} |= "secret""#, 3, 7), try DeleteRequests.tombstone(#"{s=~"0|1"} | user="x""#, 0, 5),
        ]
        var (pushed, kept) = (PushedEntries(), PushedEntries())
        for stream in 0..<3 {
            var (all, uncovered) = (EntryColumns(), EntryColumns())
            for _ in 0..<Int.random(in: 1...12, using: &random) {
                let time = Int64.random(in: 0...9, using: &random)
                let line = Bool.random(using: &random) ? "a secret" : "public"
                let metadata = Bool.random(using: &random) ? [Label("user", "x")] : []
                all.append(time: time, line: line, metadata: metadata)
                let isInText = stream == 0 && line != "public" && (3...7).contains(time)
                let isInMetadata = stream < 2 && !metadata.isEmpty && time <= 5
                if !isInText && !isInMetadata { uncovered.append(time: time, line: line, metadata: metadata) }
            }
            pushed.append(Labels([Label("s", "\(stream)")]), all, rows: 0..<all.count)
            kept.append(Labels([Label("s", "\(stream)")]), uncovered, rows: 0..<uncovered.count)
        }
        #expect(try pushed.without(tombstones) == (kept == pushed ? nil : kept))
    }
}
