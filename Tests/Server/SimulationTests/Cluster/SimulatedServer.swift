import LogCatalog
import LogEngine
import LogModel
import Logging
import ObjectStores
import SharedCatalog
import TestSupport

@testable import LogScan
@testable import LogSegments
@testable import LogSnapshots
@testable import LogStorage
@testable import LogWAL
@testable import ServerConfig
@testable import SigynServer
@testable import TenantData

/// A server as far as it is a store, with its way to the bucket.
final class SimulatedServer: @unchecked Sendable {
    // Sendable: threads of a simulation run one at a time.
    static let tenant = "t"

    let wire: SimulatedWire
    /// Of its threads.
    let group: Int
    let catalog: JournalCatalog
    let store: LogStore
    let deletes: DeleteRequests
    private let passes: DeletePass
    private let state: State

    private final class State: @unchecked Sendable {
        var isTakenOver = false
        var isStopping = false
        let hasDetectorEnded = Monitor(false)
    }

    static var options: StorageOptions {
        var options = StorageOptions()
        options.headBytesMax = 1500
        options.headAgeMax = 2 * .nanosecondsPerSecond
        options.mergeSegmentsMin = 5
        options.segments.blockBytes = 700
        options.segments.blockRowsMax = 8
        options.segments.blockEncoding = .columns
        options.diskReserveBytes = 0
        options.logObjectInterval = 20_000_000
        // A run is so short that its pushes would otherwise never wait for the interval.
        options.logObjectBurstMax = 1
        options.maintenanceInterval = 500_000_000
        options.daySettleTime = .nanosecondsPerSecond
        options.orphanGrace = 5 * .nanosecondsPerSecond
        options.lateUploadMax = 20 * .nanosecondsPerSecond
        return options
    }

    /// - Parameter group: no other server has it.
    init(_ cluster: SimulatedCluster, group: Int) throws {
        let (simulation, broken) = (cluster.simulation, cluster.broken)
        let wire = SimulatedWire(simulation, cluster.bucket)
        wire.isUnsure = cluster.isUnsure
        let bytes = BrokenBytes(bytes: SimulatedBytes(wire: wire), broken: broken)
        let journal = BrokenJournal(journal: BucketJournal(bytes, requestsMax: 3), broken: broken) {
            // Between writing a segment and committing it is the worst moment to sleep.
            guard wire.isUnsure, simulation.oneIn(broken?.protectsSleepers == true ? 8 : 200) else { return }
            simulation.pause(group, nanoseconds: 7 * .nanosecondsPerSecond)
        }
        let state = State()
        (self.wire, self.group, self.state) = (wire, group, state)
        (catalog, store, deletes, passes) = try simulation.within(group) {
            let catalog = try JournalCatalog.open(journal, bytes, clock: simulation.clock, checkpointsEvery: 4)
            catalog.writeCheckpoints(inBackground: true) { _ in }
            try catalog.begin(about: "test", address: "server\(group)")
            let known = BrokenCatalog(catalog, without: broken, simulation)
            var logs = SimulatedObjects(wire: wire, broken: broken)
            logs.onList = { known.hasReadLog = true }
            let neighbours = Neighbours(logs: logs) { [unowned cluster] other, request in
                cluster.ask(other, request, by: wire)
            } onTakenOver: {
                state.isTakenOver = true
            }
            var options = Self.options
            // Otherwise peers flush on their own before an erasure ends.
            if broken == .othersFlushFirst { (options.headBytesMax, options.headAgeMax) = (1 << 20, 20 * .nanosecondsPerSecond) }
            if cluster.rewrites != nil {
                options.retentionGrace = 0
                // As in a server: opening may already flush a log that has copies of masked lines.
                options.readTagKeys = RewriteLedger.tagKeys
            }
            let store = try LogStore(
                disk: SimulatedDisk(), directory: "d", objects: SimulatedObjects(wire: wire, broken: broken), catalog: known,
                neighbours: neighbours, options: options, clock: simulation.clock, report: { _ in })
            var config = Config.Deletes()
            config.cancelPeriod = 0
            let log = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
            let deletes: DeleteRequests
            do {
                let rules = cluster.rewrites == nil ? nil : try SimulatedRewrites.ageRules(of: store, catalog, log: log)
                deletes = try DeleteRequests(config, store: store, clock: simulation.clock, log: log, ageRules: rules)
            } catch {
                wire.isCut = true
                try? store.close()
                throw error
            }
            store.erasure.followDeletes { deletes.follow($0) }
            let passes = DeletePass(
                requests: deletes, store: store,
                flushOthers: { [unowned cluster] in broken == .othersFlushFirst ? [] : cluster.flushOthers(of: store, by: wire) },
                isStopping: { wire.isCut }, log: log, purgeJournal: { try catalog.purgeEndedRedactions() })
            return (catalog, store, deletes, passes)
        }
        let detector = FailureDetector(
            catalog: catalog, store: store, address: "server\(group)", deadAfter: cluster.deadAfter, clock: simulation.clock
        ) { [unowned cluster] in cluster.isReachable($0.node) }
        simulation.within(group) {
            simulation.start { [self, interval = cluster.deadAfter / 4] in
                while !isOver && !state.isStopping {
                    _ = try? detector.step()
                    simulation.sleep(interval)
                }
                state.hasDetectorEnded.change { $0 = true }
            }
        }
    }

    var isDead: Bool { wire.isCut }
    /// Killed, or taken for dead: it has to begin anew.
    var isOver: Bool { state.isTakenOver || isDead }

    /// As a machine that is gone: nothing that it does arrives anywhere.
    func kill() {
        wire.isCut = true
        try? wire.simulation.within(group) { try store.close() }
    }

    func stop(servesTails: Bool = false) throws {
        state.isStopping = true
        _ = state.hasDetectorEnded.wait { $0 ? true : nil }
        try wire.simulation.within(group) {
            try store.close()
            if servesTails { store.tails.serveLastPolls() }
            try catalog.end()
        }
        wire.isCut = true
    }

    /// Whether it was acknowledged.
    func push(_ line: String, at time: Timestamp, stream: Int) -> Bool {
        var entries = EntryColumns()
        entries.append(time: time, line: line)
        let labels = Labels([Label("stream", "\(stream)")])
        var pushed = PushedEntries([StreamBatch(labels: labels, entries: entries)])
        // The steps of `EntryWriter.append`, which a simulated thread cannot await.
        let ticket = deletes.pushes.begin()
        defer { deletes.pushes.end(ticket) }
        do {
            var outcome = try treatLate(pushed)
            if outcome.isChangedByRequest {
                try wire.simulation.within(group) { try store.cluster.readCatalog() }
                outcome = try treatLate(pushed)
            }
            pushed = outcome.entries
        } catch { return false }
        if pushed.isEmpty { return true }
        let answer = Monitor<StorageError??>(nil)
        let record = WALRecord(tenant: Self.tenant, entries: pushed).encoded()
        let refusal = store.committer.enqueue(
            LogCommitter.Append(record: record, tenant: Self.tenant, entries: pushed) { failure in answer.change { $0 = .some(failure) } })
        if refusal != nil { return false }
        let failure: StorageError? = answer.wait { $0 }!
        return failure == nil
    }

    private func treatLate(_ entries: PushedEntries) throws -> LateEntries.Outcome {
        try wire.simulation.within(group) {
            try LateEntries(entries, received: nil, tenant: Self.tenant, deletes)?.treated() ?? (entries, false)
        }
    }

    /// The lines of one stream, or of all.
    ///
    /// - Parameter cluster: its nodes get shares of the query.
    func lines(stream: Int? = nil, distributedIn cluster: SimulatedCluster? = nil) throws -> [String] {
        try wire.simulation.within(group) {
            let matching = try LabelMatching(stream.map { [Matcher("stream", .equal, "\($0)")] } ?? [])
            let peers = store.cluster.catchUp(tenant: Self.tenant, demand: RowDemand(matching.matchers, in: .all, .lines))
            if let failure = peers.failure { throw failure }
            let masks = PendingMasks(deletes.masks(Self.tenant))
            let (tombstones, snapshot) = (deletes.tombstones(Self.tenant), store.snapshot(tenant: Self.tenant, peers: peers))
            guard let cluster else { return try Self.lines(of: snapshot, matching, without: tombstones, masks: masks) }
            let nodes = [store.cluster.node] + store.cluster.neighbours.map(\.node)
            let shares = snapshot.shares(of: .all, matching: matching, among: nodes, home: store.cluster.node, pieceBytes: 300)
            return try shares.sorted { $0.key < $1.key }.flatMap { node, share in
                var share = share
                if cluster.broken == .sharesSeeEarlierSegments { share.parts.removeAll(where: \.owned.isEmpty) }
                let fromPeer =
                    node == store.cluster.node
                    ? nil : cluster.run(share, on: node) { try Self.lines(of: $0, matching, without: tombstones, masks: masks) }
                if fromPeer == nil && node != store.cluster.node && cluster.broken == .lostSharesAreRunAgain { return [String]() }
                return try fromPeer ?? Self.lines(of: snapshot.restricted(to: share), matching, without: tombstones, masks: masks)
            }
        }
    }

    static func lines(of snapshot: StoreSnapshot, _ matching: LabelMatching, without tombstones: [Tombstone], masks: PendingMasks = .none)
        throws -> [String]
    {
        let scan = try TombstonedSnapshot(snapshot, without: tombstones, masks: masks).scan(ScanRequest(matching: matching, time: .all))
        var lines: [String] = []
        var batch = LogBatch()
        var statistics = QueryStatistics()
        for unit in scan.units.indices {
            try scan.read(unit, into: &batch, statistics: &statistics)
            let selected = batch.selection.map(Set.init)
            for row in batch.runs.flatMap(\.rows) where selected?.contains(UInt32(row)) != false {
                lines.append(String(decoding: batch.lines[batch.lineRange(row)], as: UTF8.self))
            }
        }
        return lines
    }

    /// Returns when lines with this word are in no answer of this server any more.
    func delete(word: String, id: String) throws { try request("{stream=~\".+\"} |= \"\(word)\"", id: id) }

    func request(_ query: String, id: String, kind: DeleteRecord.Kind = .delete) throws {
        try wire.simulation.within(group) {
            let now = wire.simulation.now
            try store.erasure.put(
                DeleteRecord(id: id, tenant: Self.tenant, query: query, start: .min, end: .max, created: now, kind: kind))
            try store.cluster.readCatalog()
        }
    }

    /// Returns whether a new reading of the catalog shows that a request is not processed.
    func isUnprocessed(_ id: String) -> Bool {
        let known = try? wire.simulation.within(group) { try catalog.load() }
        return known?.deletes.contains { $0.id == id && $0.state == .processed } == false
    }

    /// What any server does now and then.
    func work(_ cluster: SimulatedCluster) {
        wire.simulation.within(group) {
            passes.run()
            try? store.repair.run()
            store.collector.collect()
            guard cluster.broken == .deletionNeedsEvidence, let names = try? store.objects.list("segments/") else { return }
            store.objects.abandon(names.compactMap(SegmentRecord.id(ofObject:)))
        }
    }

    /// Maintenance does this an hour after a merge, and age rules do not hasten it.
    func emptyPartlyDeadObjects() throws {
        try wire.simulation.within(group) {
            let objects = Set(store.state.withLock { $0.segments.partlyDeadObjects })
            while try store.merger.moveSome(of: objects) {}
        }
    }

    func takeOver(_ node: UInt64) { wire.simulation.within(group) { try? store.cluster.takeOver(node) } }
}
