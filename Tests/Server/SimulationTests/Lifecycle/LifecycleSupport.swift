import LogCatalog
import LogModel
import LogSegments
import Logging
import ObjectStores
import SharedCatalog
import Synchronization
import TestSupport

@testable import LogColumns
@testable import LogStorage
@testable import LogWAL
@testable import ServerConfig
@testable import SigynServer
@testable import StoreTools
@testable import TenantData

let hour = 3600 * Timestamp.nanosecondsPerSecond
let day = 24 * hour

/// A bucket in memory with delete markers, whose DELETE requests can fail and whose uploads can be damaged.
final class TestBucket: DeletableStore {
    private let objects = MemoryStore()
    private let rejects = Mutex<@Sendable (String) -> Bool>({ _ in false })
    private let archived = Mutex(Set<String>())
    private let uploads = Mutex<@Sendable (String) -> Damage?>({ _ in nil })
    private let reads = Mutex<[String: Int]>([:])
    let markers = DeleteMarkers()

    /// Returns the number of reads of each object since the last call.
    func takeReads() -> [String: Int] { reads.withLock { exchange(&$0, with: [:]) } }

    /// Returns an independent bucket with the same objects.
    func copy() throws -> TestBucket {
        let copy = TestBucket()
        for name in try objects.list("") { try copy.replace(name, with: objects.readAll(name)) }
        return copy
    }

    func damageUploads(_ rule: @escaping @Sendable (String) -> Damage?) { uploads.withLock { $0 = rule } }
    func rejectReads(of names: Set<String>) { archived.withLock { $0 = names } }
    func rejectDeletes(where rule: @escaping @Sendable (String) -> Bool) { rejects.withLock { $0 = rule } }

    func write(_ name: String) throws(ObjectStoreError) -> any ObjectWriter {
        let writer = try objects.write(name)
        // These are empty.
        if name.hasPrefix(IDReservation.prefix) { return writer }
        guard let damage = uploads.withLock({ $0 })(name) else { return writer }
        return DamagingWriter(writer) { [objects] in _ = try damage.apply(to: name, in: objects) }
    }

    func overwrite(_ name: String) throws(ObjectStoreError) -> any ObjectWriter { try objects.overwrite(name) }
    func open(_ name: String) throws(ObjectStoreError) -> any ObjectReader {
        if archived.withLock({ $0.contains(name) }) { throw ObjectStoreError(.unavailable, "InvalidObjectState") }
        return ObservedReader(try objects.open(name)) { [self] in reads.withLock { $0[name, default: 0] += 1 } }
    }

    func list(_ prefix: String, after name: String) throws(ObjectStoreError) -> [String] {
        markers.list(prefix, after: name)
        return try objects.list(prefix, after: name).sorted()
    }

    func delete(_ name: String) throws(ObjectStoreError) {
        if rejects.withLock({ $0 })(name) { throw ObjectStoreError(.unavailable, "access denied") }
        try objects.delete(name)
        markers.add(name)
    }
}

private final class ObservedReader: ObjectReader {
    private let reader: any ObjectReader
    private let onRead: @Sendable () -> Void

    init(_ reader: any ObjectReader, onRead: @escaping @Sendable () -> Void) { (self.reader, self.onRead) = (reader, onRead) }

    func size() throws(ObjectStoreError) -> Int { try reader.size() }

    func read(at offset: Int, into buffer: UnsafeMutableRawBufferPointer) throws(ObjectStoreError) {
        onRead()
        try reader.read(at: offset, into: buffer)
    }
}

/// What a versioned bucket keeps of deleted objects, and every listing has to walk over.
final class DeleteMarkers: Sendable {
    private let state = Mutex((names: Set<String>(), walked: 0))

    func add(_ name: String) { state.withLock { _ = $0.names.insert(name) } }

    func list(_ prefix: String, after name: String) {
        state.withLock { state in
            let count = state.names.count { $0.hasPrefix(prefix) && $0 > name }
            state.walked = max(state.walked, count)
        }
    }

    /// Returns the most that one listing has walked over since the last call.
    func takeWalked() -> Int { state.withLock { exchange(&$0.walked, with: 0) } }
}

/// Reports success for an object that is not stored as it was written.
private final class DamagingWriter: ObjectWriter {
    private let writer: any ObjectWriter
    private let damage: () throws -> Void

    init(_ writer: any ObjectWriter, damage: @escaping () throws -> Void) { (self.writer, self.damage) = (writer, damage) }

    func append(_ bytes: [UInt8]) throws(ObjectStoreError) { try writer.append(bytes) }
    func abandon() { writer.abandon() }

    func finish() throws(ObjectStoreError) {
        try writer.finish()
        do { try damage() } catch { throw ObjectStoreError(.unavailable, "\(error)") }
    }
}

/// Nodes over one bucket and catalog that do only what a test tells them.
struct ManualCluster {
    var bucket = TestBucket()
    var time = TestClock(1000 * day)
    var bytes: any NamedBytes = MemoryBytes()

    func openCatalog() throws -> JournalCatalog { try JournalCatalog.open(BucketJournal(bytes), bytes, clock: time.clock) }

    /// - Parameter peer: responds to the new node. Other peers are unreachable.
    func join(reaching peer: LogStore? = nil, options: StorageOptions = SimulatedStore.options) throws -> SimulatedStore {
        try join(options: options) { peer?.cluster.node == $0 ? peer : nil }
    }

    /// - Parameter peers: returns a node if it is reachable.
    func join(options: StorageOptions = SimulatedStore.options, peers: @escaping @Sendable (UInt64) -> LogStore?) throws -> SimulatedStore {
        let catalog = try openCatalog()
        try catalog.begin(about: "test")
        let neighbours = Neighbours(logs: bucket, ask: { other, request in try? peers(other.node)?.cluster.rows(for: request) })
        return try SimulatedStore(catalog: catalog, options: options, bucket: bucket, time: time, neighbours: neighbours)
    }

    /// Removes the later entries of the journal, as a point-in-time restore does.
    func restoreCatalog(to entry: UInt64) throws {
        for name in try bytes.list("catalog/journal/").dropFirst(Int(entry)) { try bytes.delete(name) }
    }
}

enum Damage: CaseIterable {
    case flippedFirstBlock, flippedFooter, truncated, emptied, missing

    /// Returns the intact bytes.
    @discardableResult
    func apply(to name: String, in store: any DeletableStore) throws -> [UInt8] {
        let intact = try store.open(name).readAll()
        var bytes = intact
        switch self {
        case .flippedFirstBlock: bytes[SegmentFormat.headerBytes] ^= 4
        case .flippedFooter: bytes[bytes.count - 1] ^= 4
        case .truncated: bytes.removeLast(bytes.count / 3)
        case .emptied, .missing: bytes = []
        }
        if self == .missing { try store.delete(name) } else { try store.replace(name, with: bytes) }
        return intact
    }
}

extension SimulatedStore {
    var namedObjects: [String] { Set(store.state.withLock { $0.segments.index.map(\.objectName) }).sorted() }
    var storedObjects: [String] { get throws { try objects.list("segments/").sorted() } }

    /// Writes one segment with one line, and returns its object.
    @discardableResult
    func flush(_ line: String, at time: Timestamp, tenant: String = "t") async throws -> String {
        try await push([(time, line)], tenant: tenant)
        try await flush()
        return store.state.withLock { $0.segments.index.inArrivalOrder.last { $0.tenant == tenant }?.objectName ?? "" }
    }

    /// The lines alone, sorted.
    func lines(tenant: String = "t", in time: TimeRange = .all) throws -> [String] {
        try rows(tenant: tenant, in: time).map { String($0.split(separator: " ", maxSplits: 2)[2]) }.sorted()
    }

    func warnings(tenant: String = "t") -> [String] { store.warnings(tenant: tenant, in: .all, peers: peers, lacking: nil) }

    /// Does what `sigyn catalog drop` does.
    ///
    /// - Parameters:
    ///   - names: nil drops all missing objects.
    ///   - beforeCommit: runs between the first plan and its commit.
    ///   - afterCommit: runs while the command waits for running servers.
    @discardableResult
    func drop(_ names: [String]? = nil, beforeCommit: () -> Void = {}, afterCommit: () -> Void = {}) throws -> [String] {
        func reconcile() throws -> (CatalogState, Reconciliation) {
            let known = try catalog.load()
            return (known, try Reconciler(objects, after: known).reconcile(known, .settled(below: .max), now: time.now))
        }
        func begin() throws -> ObjectDrop {
            let (known, found) = try reconcile()
            return ObjectDrop(known, objects: objects, found: found, now: time.now)
        }
        var isFirst = true
        func commit(_ change: CatalogChange) throws {
            if exchange(&isFirst, with: false) { beforeCommit() }
            try catalog.commit(change).get()
        }
        let names = try names ?? reconcile().1.missing.map(\.objectName)
        let losses = try ObjectDrop.run(names, begin: begin, commit: commit, sleep: { _ in afterCommit() })
        try store.cluster.readCatalog()
        return losses
    }

    /// Does what `sigyn catalog drop --damaged` does to the named objects.
    func dropDamaged() throws {
        let damaged = try DeepCheck(objects: objects, catalog: catalog.load).run { _ in }.damagedObjects
        if !damaged.isEmpty { try drop(damaged.sorted()) }
    }

    /// Does what `sigyn catalog rebuild` does to the catalog of a stopped single node.
    static func rebuild(_ catalog: any Catalog, disk: SimulatedDisk, objects: any ObjectStore, now: Timestamp) throws {
        let state = try catalog.load()
        var result = try Reconciler(objects, after: state).reconcile(state, .rebuild(adoptsErased: false), now: now)
        let files = disk.paths(below: "d/wal/").compactMap { WALFormat.fileNumber(String($0.dropFirst("d/wal/".count))) }
        _ = result.skipFlushedWAL(of: state, limit: files.first { $0 > state.flushedLog }.map { $0 - 1 } ?? .max)
        result.change.reservingSegments = max(state.nextSegment, result.highestID + 1)
        try catalog.commit(result.change).get()
    }

    /// Records a request to delete the lines with a word.
    func requestDelete(_ word: String, tenant: String = "t", from start: Timestamp = .min, through end: Timestamp = .max) throws {
        try store.erasure.put(
            DeleteRecord(id: word, tenant: tenant, query: "{s=~\".+\"} |= \"\(word)\"", start: start, end: end, created: time.now))
    }

    /// Creates the delete worker of a server that has just started. Everything must be flushed before it runs.
    func deletePass(cancelPeriod: Int64 = 0) throws -> DeletePass {
        var config = Config.Deletes()
        config.cancelPeriod = cancelPeriod
        let log = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
        let requests = try DeleteRequests(config, store: store, clock: time.clock, log: log)
        store.erasure.followDeletes { requests.follow($0) }
        return DeletePass(requests: requests, store: store, flushOthers: { [] }, isStopping: { false }, log: log)
    }

    var processedRequests: [String] { get throws { try store.erasure.deletes().filter { $0.state == .processed }.map(\.id).sorted() } }
}
