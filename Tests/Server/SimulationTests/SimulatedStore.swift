import LogCatalog
import LogModel
import ObjectStores
import Synchronization
import TestSupport

@testable import LogScan
@testable import LogSegments
@testable import LogSnapshots
@testable import LogStorage

/// A clock that moves only when a test moves it.
final class TestClock: Sendable {
    private let elapsed = Atomic<Int64>(0)
    private let offset: Atomic<Timestamp>

    init(_ now: Timestamp = 1_000_000) { offset = Atomic(now) }

    var now: Timestamp { offset.load(ordering: .relaxed) + elapsed.load(ordering: .relaxed) }
    var clock: WallClock { WallClock(now: { self.now }, monotonic: { self.elapsed.load(ordering: .relaxed) }) }

    /// Lets time pass.
    func turn(_ nanoseconds: Int64) { elapsed.add(nanoseconds, ordering: .relaxed) }
    /// Sets the wall clock.
    func jump(_ nanoseconds: Int64) { offset.add(nanoseconds, ordering: .relaxed) }
}

/// A store on a disk that can be broken, with a clock that is turned by hand and no background threads but the log's.
final class SimulatedStore {
    let disk: SimulatedDisk
    let objects: any DeletableStore
    let time: TestClock
    private(set) var catalog: any Catalog
    private(set) var store: LogStore
    /// What the last ``catchUp(_:)`` has brought.
    private(set) var peers = PeerRows()
    var events: [StorageEvent] { log.events }
    private let log = EventLog()
    private let open: (any Catalog) throws -> LogStore

    final class EventLog: @unchecked Sendable {
        // Sendable: the tests look at it while no operation runs.
        var events: [StorageEvent] = []
    }

    static var options: StorageOptions {
        var options = StorageOptions()
        options.background = false
        options.segments.blockBytes = 64
        options.segments.blockRowsMax = 4
        options.segments.blockEncoding = .columns
        options.mergeSegmentsMin = 2
        options.diskReserveBytes = 0
        options.headBytesMax = 1 << 30
        options.logObjectInterval = 0
        return options
    }

    /// - Parameter bucket: holds the segments, which then stay for an hour after they are retired.
    init(
        disk: SimulatedDisk = SimulatedDisk(), catalog: any Catalog = MemoryCatalog(), options: StorageOptions = SimulatedStore.options,
        bucket: (any DeletableStore)? = nil, time: TestClock = TestClock(), neighbours: Neighbours = .singleNode,
        checkOwner: @escaping OwnerCheck = {}
    ) throws {
        var options = options
        if bucket != nil { options.orphanGrace = 3600 * .nanosecondsPerSecond }
        let objects = bucket ?? DiskStore(disk: disk, root: "d")
        (self.disk, self.catalog, self.objects, self.time) = (disk, catalog, objects, time)
        open = { [log] catalog in
            try LogStore(
                disk: disk, directory: "d", objects: objects, catalog: catalog, neighbours: neighbours, checkOwner: checkOwner,
                options: options, clock: time.clock, report: { log.events.append($0) })
        }
        store = try open(catalog)
    }

    deinit { store.committer.stop() }

    func push(_ rows: [(Int64, String)], stream: String = "a", metadata: [Int: [Label]] = [:], tenant: String = "t") async throws {
        var entries = EntryColumns()
        for (index, row) in rows.enumerated() { entries.append(time: row.0, line: row.1, metadata: metadata[index] ?? []) }
        try await store.append([StreamBatch(labels: Labels([Label("s", stream)]), entries: entries)], tenant: tenant)
    }

    /// Seals the head and flushes all that is sealed.
    func flush() async throws {
        await withCheckedContinuation { done in store.committer.seal { done.resume() } }
        while try store.flusher.flushOldest() != nil { store.collector.collectOwnWAL() }
    }

    func turn(_ nanoseconds: Int64) { time.turn(nanoseconds) }

    /// One merge, if any is due.
    func merge() throws -> Bool { try store.merger.mergeSome() }

    /// The power goes, and comes back.
    func crash() throws {
        disk.crash()
        store.committer.stop()
        store = try open(catalog)
    }

    /// The power goes, and the catalog with it: another one lies in its place.
    func crash(with other: MemoryCatalog) throws {
        catalog = other
        try crash()
    }

    /// The process dies and is started again, perhaps with another catalog.
    func kill(with other: MemoryCatalog? = nil) throws {
        catalog = other ?? catalog
        disk.kill()
        store.committer.stop()
        store = try open(catalog)
    }

    func catchUp(_ demand: RowDemand = .everything) throws(StorageError) {
        peers = store.cluster.catchUp(tenant: "t", demand: demand)
        if let failure = peers.failure { throw failure }
    }

    /// "stream time line" of every row, sorted.
    func rows(tenant: String = "t", in time: TimeRange = .all) throws -> [String] {
        let snapshot = store.snapshot(tenant: tenant, peers: peers)
        let scan = try snapshot.scan(ScanRequest(matching: LabelMatching([]), time: time))
        var rows: [String] = []
        var batch = LogBatch()
        var statistics = QueryStatistics()
        for unit in scan.units.indices {
            try scan.read(unit, into: &batch, statistics: &statistics)
            let selected = batch.selection.map(Set.init)
            for run in batch.runs {
                for row in run.rows where selected?.contains(UInt32(row)) != false {
                    let line = String(decoding: batch.lines[batch.lineRange(row)], as: UTF8.self)
                    let metadata = batch.metadataSets[batch.metadataCode(row)].map { " \($0.name)=\($0.value)" }.joined()
                    rows.append("\(scan.streams[run.stream]["s"] ?? "") \(batch.timestamps[row]) \(line)\(metadata)")
                }
            }
        }
        return rows.sorted()
    }
}
