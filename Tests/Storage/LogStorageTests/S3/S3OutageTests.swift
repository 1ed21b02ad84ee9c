import LogCatalog
import LogModel
import ObjectStores
import TestSupport
import Testing

@testable import LogColumns
@testable import LogSegments
@testable import LogSnapshots
@testable import LogStorage

/// Segments on S3, and S3 in trouble.
@Suite(.needs(.servers)) struct S3OutageTests {
    let remote: RemoteFolder

    init() throws { remote = try RemoteFolder() }

    private func rows(_ store: LogStore) throws -> [Row] { try store.snapshot(tenant: "t").rows().sorted() }

    @Test(arguments: [false, true]) func `one request opens a segment`(isCached: Bool) async throws {
        let store = try remote.open()
        _ = try await remote.push(store, 5)
        try await remote.flush(store)
        var objects: any DeletableStore = remote.objects
        if isCached { objects = CachedStore(objects, cache: try PageCache(disk: SimulatedDisk(), folder: "c", bytesMax: 4 << 20)) }
        remote.proxy.reset()
        let again = try remote.open(objects)
        #expect(remote.proxy.requests.allSatisfy { $0.method == "PUT" || $0.target.contains("list-type=2") }, "a start reads no segment")
        for fails in [0, 1] {
            remote.proxy.reset()
            remote.proxy.set { $0.number < fails ? .refuse(status: 503, code: "SlowDown") : .none }
            let segment = try #require(again.liveSegments.first)
            again.cache.forget(segment.record.id)
            _ = try again.snapshot(tenant: "t").streams(matching: nil, in: .all)
            let wanted = isCached && fails == 1 ? 0 : 1 + fails
            #expect(remote.proxy.requests.map(\.method) == Array(repeating: "GET", count: wanted))
        }
    }

    @Test(
        arguments: [
            .drop, .refuse(status: 503, code: "SlowDown"), .refuse(status: 500, code: "InternalError"), .loseAnswer,
        ] as [FaultProxy.Fault])
    func `an outage fills a bounded space, refuses what is beyond, and loses nothing`(fault: FaultProxy.Fault) async throws {
        let store = try remote.open()
        var acknowledged = try await remote.push(store, 20).rows
        try await remote.flush(store)

        remote.proxy.set { _ in fault }
        // Flushes fail, and pushes are taken until the heads are full.
        let during = try await remote.push(store, 30, from: 100)
        acknowledged += during.rows
        await remote.seal(store)
        #expect(throws: StorageError.self) { try store.flusher.flushOldest() }
        #expect(during.refusal == nil && store.metrics.flushFailures == 1)
        let more = try await remote.push(store, 1000, from: 200)
        acknowledged += more.rows
        let refusal = try #require(more.refusal)
        #expect(refusal.kind == .unavailable && refusal.message.contains("s3://stores/"))
        #expect(store.metrics.headBytes < (store.options.sealedHeadsMax + 2) * store.options.headBytesMax)
        #expect(throws: StorageError.self) { try store.flusher.flushOldest() }
        // What is in memory is answered; what is in the bucket fails clearly.
        #expect(try store.snapshot(tenant: "t").rows([], TimeRange(start: 1000, end: .max)).count == acknowledged.count - 100)
        let failure = #expect(throws: StorageError.self) { try rows(store) }
        #expect(failure?.kind == .unavailable)

        // A crash in the middle of it: the log has everything.
        let again = try remote.open()
        #expect(throws: StorageError.self) { try again.flusher.flushOldest() }
        remote.proxy.set { _ in .none }
        #expect(try rows(again) == acknowledged.sorted())
        try await remote.flush(again)
        acknowledged += try await remote.push(again, 10, from: 5000).rows
        try await remote.flush(again)
        #expect(again.metrics.headEntries == 0)
        #expect(try rows(again) == acknowledged.sorted())
        #expect(try rows(remote.open()) == acknowledged.sorted())
    }

    @Test(arguments: [.cut(afterBytes: 3), .flip(atByte: SegmentFormat.headerBytes + 3)] as [FaultProxy.Fault])
    func `an answer that is cut off or changed fails the query, and is in no answer`(fault: FaultProxy.Fault) async throws {
        let store = try remote.open()
        let pushed = try await remote.push(store, 20).rows
        try await remote.flush(store)
        remote.proxy.set { $0.method == "GET" ? fault : .none }
        let error = #expect(throws: StorageError.self) { try rows(store) }
        #expect(error?.kind == (fault == .cut(afterBytes: 3) ? .unavailable : .corrupt))
        remote.proxy.set { _ in .none }
        #expect(try rows(store) == pushed.sorted())
    }

    @Test(arguments: [0.0, 0.3, 0.99], [false, true])
    func `a truncated object is corrupt, not an outage, and is readable once it is restored`(kept: Double, isCached: Bool) async throws {
        let cache = try PageCache(disk: SimulatedDisk(), folder: "c", bytesMax: 4 << 20)
        let store = try remote.open(isCached ? CachedStore(remote.objects, cache: cache) : nil)
        var pushed: [Row] = []
        for round in 0..<4 {
            pushed += try await remote.push(store, 5, from: round * 100).rows
            try await remote.flush(store)
        }
        let name = try #require(try remote.objects.list("segments/").min())
        let intact = try remote.objects.open(name).readAll()
        try remote.objects.replace(name, with: Array(intact.prefix(Int(Double(intact.count) * kept))))
        try store.objects.open(name, size: intact.count).invalidate()
        let error = #expect(throws: StorageError.self) { try rows(store) }
        #expect(error?.kind == .corrupt && error?.message.contains("sigyn catalog drop \(name)") == true, "\(String(describing: error))")
        while try store.merger.mergeSome() {}
        #expect(store.metrics.segments == 2 && store.metrics.damagedObjects == 1)
        try remote.objects.replace(name, with: intact)
        #expect(try rows(store) == pushed.sorted())
    }

    @Test func `pushes do not wait for ever for flushes that do not come to an end`() async throws {
        let store = try remote.open()
        let outcome = try await remote.push(store, 1000)
        let refusal = try #require(outcome.refusal)
        #expect(refusal.kind == .unavailable && refusal.message.contains("storage.heads_waiting_max"))
        try await remote.flush(store)
        #expect(try await remote.push(store, 10, from: 2000).refusal == nil)
        #expect(try rows(store).count == outcome.rows.count + 50)
    }

    @Test func `the background catches up by itself`() async throws {
        var options = remote.options
        options.background = true
        remote.proxy.set { _ in .refuse(status: 503, code: "SlowDown") }
        let store = try remote.open(nil, options)
        let taken = try await remote.push(store, 40)
        #expect(taken.refusal == nil || taken.refusal?.kind == .unavailable)
        try await eventuallyAsync { store.metrics.flushFailures > 0 }
        remote.proxy.set { _ in .none }
        try await eventuallyAsync { store.metrics.flushes > 0 }
        #expect(try rows(store) == taken.rows.sorted())
        try store.close()
        #expect(try rows(remote.open()) == taken.rows.sorted())
    }

    @Test func `replaced objects are deleted when their grace period is over, and no sooner`() async throws {
        let crashed = try remote.open()
        var acknowledged: [Row] = []
        for round in 0..<3 {
            acknowledged += try await remote.push(crashed, 10, from: round * 100).rows
            try await remote.flush(crashed)
        }
        let before = try remote.objects.list("segments/").sorted()
        while try crashed.merger.mergeSome() {}
        #expect(crashed.collector.collect() == 0)
        remote.turn(RemoteFolder.hour - 1)

        let store = try remote.open()
        let named = store.liveSegments.map(\.record.objectName)
        #expect(named.count == 1 && store.collector.collect() == 0)
        #expect(try remote.objects.list("segments/").sorted() == before + named)
        remote.turn(1)
        remote.proxy.set { _ in .drop }
        #expect(store.collector.collect() == 0)
        remote.proxy.set { _ in .none }
        #expect(store.collector.collect() == before.count)
        #expect(try remote.objects.list("segments/") == named)
        #expect(try rows(store) == acknowledged.sorted())
    }

    @Test(arguments: ["lost", "older", "older, of the same run"])
    func `a catalog that does not know the bucket's segments learns of them`(kind: String) async throws {
        let store = try remote.open()
        var acknowledged = try await remote.push(store, 10).rows
        try await remote.flush(store)
        let path = remote.folder.path + "/data/catalog.sqlite"
        let disk = SystemDisk()
        var second = store
        if kind == "older, of the same run" {
            let state = try SQLiteCatalog.read(path: path)
            var change = CatalogChange(adding: state.segments.inArrivalOrder, flushedLog: state.flushedLog)
            change.reservingSegments = state.nextSegment
            let older = try SQLiteCatalog(path: path + ".older")
            try older.commit(change).get()
            older.close()
        } else {
            store.flusher.catalog.close()
            try disk.copy(path, to: path + ".older")
            second = try remote.open()
        }
        for round in 1...4 {
            acknowledged += try await remote.push(second, 10, from: round * 100).rows
            try await remote.flush(second)
        }
        while try second.merger.mergeSome() {}
        acknowledged += try await remote.push(second, 5, from: 1000).rows
        remote.turn(RemoteFolder.hour)
        #expect(second.collector.collect() > 0)
        second.flusher.catalog.close()
        try disk.remove(path)
        if kind != "lost" { try disk.rename(path + ".older", to: path) }
        for _ in 0..<2 {
            let again = try remote.open()
            #expect(try rows(again) == acknowledged.sorted())
            again.flusher.catalog.close()
        }
    }
}
