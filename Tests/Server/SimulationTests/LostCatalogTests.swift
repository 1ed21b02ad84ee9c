import LogCatalog
import LogModel
import ObjectStores
import Synchronization
import TestSupport
import Testing

@testable import LogStorage

/// A commit of unknown outcome, and catalogs that are lost or come from a backup: no segment is deleted in doubt, and nothing counts twice.
@Suite struct LostCatalogTests {
    /// Fails commits as long as it is told to.
    private final class Faults: Sendable {
        let fault = Mutex<MemoryCatalog.Fault?>(nil)
        @Sendable func next() -> MemoryCatalog.Fault? { fault.withLock { $0 } }
        func set(_ value: MemoryCatalog.Fault?) { fault.withLock { $0 = value } }
    }

    private static let lines = ["a 1 one", "a 2 two"]

    @Test(arguments: [true, false], [true, false]) func `a flush whose commit was not answered keeps its segments until the catalog says`(
        isThere: Bool, isKilled: Bool
    ) async throws {
        let faults = Faults()
        let simulation = try SimulatedStore(catalog: MemoryCatalog(fault: faults.next))
        try await simulation.push([(1, "one"), (2, "two")])
        await withCheckedContinuation { done in simulation.store.committer.seal { done.resume() } }
        faults.set(.away(isThere: isThere))
        #expect(throws: StorageError.self) { try simulation.store.flusher.flushOldest() }
        #expect(simulation.disk.paths(below: "d/segments/").count == 1, "nobody knows whether the catalog names it")
        #expect(throws: StorageError.self) { try simulation.store.flusher.flushOldest() }
        #expect(simulation.disk.paths(below: "d/segments/").count == 1, "and no other is written meanwhile")
        #expect(try simulation.rows() == Self.lines)
        faults.set(nil)
        if isKilled { try simulation.kill() }
        try await simulation.flush()
        #expect(try simulation.rows() == Self.lines)
        #expect(simulation.store.metrics.segmentRows == 2 && simulation.store.metrics.headEntries == 0)
        try simulation.crash()
        #expect(try simulation.rows() == Self.lines)
    }

    @Test func `who waits for a flush is told when a merge learns that it came through`() async throws {
        let faults = Faults()
        let simulation = try SimulatedStore(catalog: MemoryCatalog(fault: faults.next))
        let store = simulation.store
        try await simulation.push([(1, "one")])
        await withCheckedContinuation { done in store.committer.seal { done.resume() } }
        faults.set(.away(isThere: true))
        #expect(throws: StorageError.self) { try store.flusher.flushOldest() }
        let waiter = Task { try await store.flush() }
        try await eventuallyAsync { store.state.withLock { !$0.wal.flushWaiters.isEmpty } }
        faults.set(nil)
        _ = try simulation.merge()
        #expect(store.background.flushPass())
        try #require(store.state.withLock { $0.wal.flushWaiters.isEmpty })
        try await waiter.value
    }

    @Test func `a merge whose commit came through unheard is not undone by the next one`() async throws {
        let faults = Faults()
        let simulation = try SimulatedStore(catalog: MemoryCatalog(fault: faults.next))
        for time in 1...2 as ClosedRange<Int64> {
            try await simulation.push([(time, "line")])
            try await simulation.flush()
        }
        // The answer is lost, but the next load tells: the merge is done, and says so.
        faults.set(.unknown(isThere: true))
        #expect(try simulation.merge())
        #expect(simulation.store.metrics.merges == 1 && simulation.store.metrics.segments == 1)
        faults.set(.unknown(isThere: false))
        try await simulation.push([(3, "line")])
        await #expect(throws: StorageError.self) { try await simulation.flush() }
        faults.set(nil)
        try await simulation.flush()
        #expect(try simulation.rows() == ["a 1 line", "a 2 line", "a 3 line"])
        simulation.store.collector.collect()
        #expect(simulation.disk.paths(below: "d/segments/").count == 2)
    }

    @Test func `without a catalog the segments tell what there is`() async throws {
        let simulation = try SimulatedStore()
        for round in 0..<5 as Range<Int64> {
            try await simulation.push([(round, "line \(round)"), (9, "same time \(round)")])
            try await simulation.flush()
            if round == 2 { while try simulation.merge() {} }
        }
        try await simulation.push([(7, "in the log")])
        let before = try simulation.rows()
        let named = try simulation.catalog.load()
        try simulation.kill(with: MemoryCatalog())
        #expect(try simulation.rows() == before)
        #expect(simulation.events.contains { $0.level == .warning && $0.message.hasPrefix("there was no catalog") })
        let made = try simulation.catalog.load()
        #expect(made.segments == named.segments, "order, level and counts are those of before")
        #expect(made.nextSegment >= named.nextSegment)
        try await simulation.push([(8, "later")])
        try await simulation.flush()
        try simulation.crash()
        #expect(try simulation.rows() == (before + ["a 8 later"]).sorted())
    }

    @Test func `a merged segment and its parts count once, whichever the catalog knows`() async throws {
        for knows in ["nothing", "the parts"] {
            let simulation = try SimulatedStore()
            for time in 1...3 as ClosedRange<Int64> {
                try await simulation.push([(time, "x"), (time, "k")])
                try await simulation.flush()
            }
            let older = knows == "nothing" ? CatalogState() : try simulation.catalog.load()
            #expect(try simulation.merge())
            // The parts are not deleted yet.
            try simulation.crash(with: MemoryCatalog(older))
            let wanted = (1...3).flatMap { ["a \($0) k", "a \($0) x"] }
            #expect(try simulation.rows() == wanted, "\(knows)")
            #expect(simulation.store.metrics.segmentRows == wanted.count, "\(knows): counted once, not only shown once")
            simulation.store.collector.collect()
            #expect(simulation.disk.paths(below: "d/segments/").count == 1, "\(knows): the merged segment is evidence against its parts")
        }
    }

    @Test func `lines that were deleted do not come back with an older catalog`() async throws {
        let simulation = try SimulatedStore()
        try await simulation.push([(1, "x"), (2, "k")])
        try await simulation.flush()
        let older = try simulation.catalog.load()
        #expect(try RewritingTests.dropX(simulation.store) == 1)
        try simulation.crash(with: MemoryCatalog(older))
        #expect(try simulation.rows() == ["a 2 k"])
    }

    @Test func `what a flush left that was cut off is deleted at the next start, and its lines are there once`() async throws {
        let faults = Faults()
        let simulation = try SimulatedStore(catalog: MemoryCatalog(fault: faults.next))
        try await simulation.push([(1, "one"), (2, "two")])
        await withCheckedContinuation { done in simulation.store.committer.seal { done.resume() } }
        faults.set(.away(isThere: false))
        _ = try? simulation.store.flusher.flushOldest()
        faults.set(nil)
        try simulation.kill()
        #expect(try simulation.rows() == Self.lines)
        #expect(simulation.store.metrics.segments == 0, "the log has them")
        #expect(simulation.disk.paths(below: "d/segments/").isEmpty)
        try await simulation.flush()
        let names = try simulation.storedObjects
        #expect(names.count == 1 && names != [SegmentRecord.objectName(1)], "the new one has another name")
        #expect(try simulation.rows() == Self.lines)
        try simulation.crash()
        #expect(try simulation.rows() == Self.lines)
    }
}
