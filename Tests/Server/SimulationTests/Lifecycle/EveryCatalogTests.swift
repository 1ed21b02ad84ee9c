import LogCatalog
import LogModel
import LogSegments
import ObjectStores
import Synchronization
import TestSupport
import Testing

@testable import LogStorage

/// After each step of a random history, every catalog that has existed is put back, on a copy of the
/// store. The history itself also continues from old catalogs, so some are from other branches.
@Suite(.slow) struct EveryCatalogTests {
    /// The catalogs that a copy could have held, and how the next commits fail.
    private final class Catalogs: Sendable {
        let history = Mutex([CatalogState()])
        let fault = Mutex<MemoryCatalog.Fault?>(nil)

        func make(_ state: CatalogState) -> MemoryCatalog {
            MemoryCatalog(
                state, fault: { self.fault.withLock { $0 } },
                onWrite: { written in
                    self.history.withLock { if !$0.contains(written) { $0.append(written) } }
                })
        }
    }

    /// All that a start depends on, apart from its catalog.
    private struct Surroundings: Equatable {
        var diskSteps: Int
        var bucket: [String: [UInt8]]
        var now: Timestamp
    }

    private final class History {
        let catalogs = Catalogs()
        let bucket: TestBucket?
        /// Leaves what releases before 0.6.0 did: no reserved ids, and retirements without a size.
        let isLegacy: Bool
        var simulation: SimulatedStore
        var acknowledged: [String] = []
        var bytesByName: [String: [UInt8]] = [:]

        init(isBucket: Bool, isLegacy: Bool) throws {
            self.isLegacy = isLegacy
            bucket = isBucket ? TestBucket() : nil
            simulation = try SimulatedStore(catalog: catalogs.make(CatalogState()), bucket: bucket)
        }

        var states: [CatalogState] { catalogs.history.withLock { $0 }.map(asStored) }

        func surroundings() throws -> Surroundings {
            var objects: [String: [UInt8]] = [:]
            for name in try bucket?.list("") ?? [] { objects[name] = try bucket?.readAll(name) }
            return Surroundings(
                diskSteps: simulation.disk.steps, bucket: objects, now: simulation.time.now)
        }

        func asStored(_ state: CatalogState) -> CatalogState {
            guard isLegacy else { return state }
            var state = state
            for segment in state.lifecycle.retired.keys {
                state.lifecycle.retired[segment]?.rows = nil
                state.lifecycle.retired[segment]?.objectBytes = nil
                state.lifecycle.retired[segment]?.objectCRC = nil
                state.lifecycle.retired[segment]?.rewrite = nil
            }
            return state
        }

        func restart(with state: CatalogState) throws {
            simulation.disk.kill()
            simulation.store.committer.stop()
            if isLegacy {
                for name in try simulation.objects.list(IDReservation.prefix) {
                    try simulation.objects.delete(name)
                }
            }
            simulation = try EveryCatalogTests.start(
                catalogs.make(state), disk: simulation.disk, bucket: bucket, time: simulation.time)
        }
    }

    /// Starts a node, and follows the runbook: a rebuild if the start fails, then a drop of what is damaged.
    private static func start(
        _ catalog: MemoryCatalog, disk: SimulatedDisk, bucket: TestBucket?, time: TestClock
    ) throws -> SimulatedStore {
        let simulation: SimulatedStore
        do {
            simulation = try SimulatedStore(
                disk: disk, catalog: catalog, bucket: bucket, time: time)
        } catch let error as StorageError where error.message.contains("sigyn catalog rebuild") {
            let objects: any ObjectStore = bucket ?? DiskStore(disk: disk, root: "d")
            try SimulatedStore.rebuild(catalog, disk: disk, objects: objects, now: time.now)
            simulation = try SimulatedStore(
                disk: disk, catalog: catalog, bucket: bucket, time: time)
        }
        try simulation.dropDamaged()
        return simulation
    }

    /// Deletes all that the garbage collector is willing to.
    private static func collectAll(_ simulation: SimulatedStore) throws {
        for _ in 0..<2 {
            simulation.turn(hour)
            while try simulation.store.merger.moveSome() {}
            simulation.store.collector.collect()
        }
    }

    private func step(_ number: Int, of history: History, _ random: inout SeededRandom) async throws
    {
        let simulation = history.simulation
        let failures: [MemoryCatalog.Fault] = [
            .refused, .unknown(isThere: false), .unknown(isThere: true),
        ]
        let action = Int.random(in: 0..<14, using: &random)
        // The lines of the tenant `old` expire, and those that begin with `x` are erased.
        if action < 5 {
            if !random.oneIn(4) {
                try await simulation.push([(Int64(number), "line \(number)")])
                history.acknowledged.append("line \(number)")
            }
            if random.oneIn(3) { try await simulation.push([(Int64(number), "x \(number)")]) }
            if random.oneIn(3) {
                try await simulation.push([(Int64(number), "old \(number)")], tenant: "old")
            }
            await withCheckedContinuation { done in
                simulation.store.committer.seal { done.resume() }
            }
        }
        // Their records do not tell that the source of a missing rewrite is needed.
        let mayFail = action < 11 && !(history.isLegacy && action == 8)
        if random.oneIn(3) && mayFail {
            let fault = failures.randomElement(using: &random)
            history.catalogs.fault.withLock { $0 = fault }
        }
        switch action {
        case 0..<4: try? await simulation.flush()
        // The process dies between the commit and the deletion of the WAL.
        case 4: _ = try? simulation.store.flusher.flushOldest()
        case 5, 6, 7: _ = try? simulation.merge()
        case 8: _ = try? RewritingTests.dropX(simulation.store)
        case 9:
            var expiry = CatalogChange()
            let expired = simulation.store.cluster.segments.filter { $0.tenant == "old" }
            expiry.retire(expired, .expired, at: simulation.time.now)
            try? simulation.store.catalog.commit(expiry)
        default: break
        }
        history.catalogs.fault.withLock { $0 = nil }
        simulation.store.collector.recordAbandoned()
        switch action {
        case 10: try Self.collectAll(simulation)
        case 11: try history.restart(with: history.asStored(simulation.catalog.load()))
        case 4, 12, 13:
            try history.restart(
                with: #require(history.states.suffix(6).randomElement(using: &random)))
        default: if random.oneIn(2) { simulation.store.collector.collect() }
        }
    }

    private func checkNames(of history: History) throws {
        for name in try history.simulation.storedObjects {
            let bytes = try history.simulation.objects.readAll(name)
            #expect(history.bytesByName[name] ?? bytes == bytes, "\(name) is used twice")
            history.bytesByName[name] = bytes
        }
    }

    /// The listed seeds reach an interrupted flush that another catalog names, a missing rewrite, and a drop under a reused name.
    private static let seeds =
        SeededRandom.seeds(32, from: 200, byDefault: []) + [5, 29, 35, 59, 104]

    @Test(arguments: seeds, [(false, false), (true, false), (false, true), (true, true)])
    func `no earlier catalog costs an acknowledged line`(
        seed: UInt64, kind: (isBucket: Bool, isLegacy: Bool)
    ) async throws {
        var random = SeededRandom(seed: seed)
        let history = try History(isBucket: kind.isBucket, isLegacy: kind.isLegacy)
        var checked: (surroundings: Surroundings?, states: Int) = (nil, 0)
        for number in 0..<24 {
            try await step(number, of: history, &random)
            if !kind.isLegacy { try checkNames(of: history) }
            let (surroundings, states) = (try history.surroundings(), history.states)
            // After a step that has changed nothing, the known catalogs would repeat their result.
            let known = surroundings == checked.surroundings ? checked.states : 0
            checked = (surroundings, states.count)
            for (index, state) in states.enumerated().dropFirst(known) {
                let copy = try Self.start(
                    MemoryCatalog(state), disk: history.simulation.disk.copy(),
                    bucket: history.bucket?.copy(),
                    time: TestClock(history.simulation.time.now))
                try Self.collectAll(copy)
                try await copy.flush()
                try copy.crash()
                let lines = try copy.lines().filter { !$0.hasPrefix("x") }
                try #require(
                    lines == history.acknowledged.sorted(), "step \(number), catalog \(index)")
            }
        }
    }
}
