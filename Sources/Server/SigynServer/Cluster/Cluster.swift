import Documents
import Glibc
import LogCatalog
import LogEngine
import LogModel
import LogStorage
import Logging
import ObjectStores
import PeerClient
import ServerConfig
import ServerSupport
import SharedCatalog
import StoreAdmin
import Synchronization
import TenantData

/// This server as one of several over a catalog: how it reaches its peers, and the loop that watches them.
final class Cluster: Sendable {
    private static let stallCheckInterval: Int64 = 250_000_000

    let session: SharedCatalogSession
    private let bucket: AccessProbe
    private let objects: any ObjectStore
    private let client: ClusterClient
    private let config: Config
    private let clock: WallClock
    private let log: Logger
    private let shares = Mutex((onPeer: 0, takenBack: 0))
    private let lastClocks = Mutex(ClockComparison())
    private let loggedProblems = Mutex<[NodeProblem]>([])
    private let historyCheck = PeriodicTask()

    init(_ config: Config, address: String, clock: WallClock, log: Logger) throws(CatalogError) {
        let session = try SharedCatalogSession(config, address: address, clock: clock, log: log)
        client = ClusterClient(key: { session.key }, clock: clock, timeout: config.cluster.headTimeout, log: log)
        (self.session, self.config, self.clock, self.log) = (session, config, clock, log)
        bucket = try config.accessProbe()
        objects = try CatalogError.wrapping { try config.logStore() }
    }

    /// Joins the catalog, and keeps reading it from then on: the replay of a WAL may take longer than a period of the rollback watch.
    func join() throws(CatalogError) -> any Catalog {
        let catalog = try session.join()
        historyCheck.start(every: config.cluster.heartbeatInterval) { [session, log] in
            // The heartbeat and the store's maintenance report the same failures.
            do throws(CatalogError) { try session.renewRollbackWatch() } catch {
                log.debug("cannot verify the history of the catalog", metadata: ["error": "\(error)"])
            }
        }
        return catalog
    }

    /// Blocks until a rollback of the catalog can no longer hide this node from its peers. No push may be acknowledged before.
    func announceJoin(_ store: LogStore) throws(CatalogError) {
        guard let catalog = session.catalog, Safeguard.rollbackDetection.isEnabled else { return }
        let announcement = JoinAnnouncement(
            catalog: catalog, client: client, period: session.rollbackWatch.period, heartbeatInterval: config.cluster.heartbeatInterval,
            clock: clock, log: log)
        // A peer at this node's own address is its previous run.
        try announcement.send(to: store.cluster.neighbours.filter { !$0.isFenced && $0.address != session.address })
    }

    /// For the store.
    func neighbours(logs: any DeletableStore, keepsLog: Bool) -> Neighbours {
        var neighbours = Neighbours(logs: logs, keepsLog: keepsLog, ask: client.rows) { [log] in Restart.now(log) }
        neighbours.listing = session.takeListing
        neighbours.rollbackWatch = session.rollbackWatch
        // A backup does not hold the key, so a restored cluster has a new one.
        neighbours.incarnation = { [session] in session.key?.pin ?? "" }
        return neighbours
    }

    /// Returns nil if no peer can take a share of a query.
    func distributor(of data: QueryData, in store: LogStore) -> (any QueryDistributor)? {
        let working = store.cluster.work.living
        let peers = store.cluster.neighbours.filter {
            !$0.isFenced && working.contains($0.node) && !client.isSilent($0.node)
        }
        if peers.isEmpty { return nil }
        return ClusterDistributor(
            data, home: store.cluster.node, peers: peers.map(\.node), bytesMin: config.cluster.distributeAbove,
            patience: config.cluster.headTimeout
        ) {
            [client] request, node in
            if let peer = peers.first(where: { $0.node == node }) { await client.run(request, on: peer) } else { nil }
        } finished: { [self] onPeer in
            shares.withLock { if onPeer { $0.onPeer += 1 } else { $0.takenBack += 1 } }
        }
    }

    /// Each check is a task of its own, because any may hang. A shutdown waits only for the heartbeat.
    func start(_ store: LogStore, following documents: DocumentStore) -> [PeriodicTask] {
        guard let catalog = session.catalog else { return [historyCheck] }
        let detector = FailureDetector(
            catalog: catalog, store: store, address: session.address, deadAfter: config.cluster.deadAfter, clock: clock
        ) { [client] in client.isAlive($0) }
        let interval = config.cluster.heartbeatInterval
        let heartbeat = PeriodicTask(stopTimeout: nil).start(after: 0) { [self] in
            step(store, detector)
            _ = Blocking.wait { await documents.follow() }
            return interval
        }
        let checks = HealthChecks(
            store: store, detector: detector, client: client, bucket: bucket, objects: objects, config: config, clock: clock)
        let bucketProbe = PeriodicTask().start(after: interval) { checks.probeBucket() }
        let localChecks = PeriodicTask().start(after: interval) { [self] in
            checks.checkLocally()
            logProblems(store)
            return interval / 2
        }
        let stallCheck = PeriodicTask().start(every: Self.stallCheckInterval) { store.cluster.rejectStalledPushes() }
        return [heartbeat, historyCheck, bucketProbe, localChecks, stallCheck]
    }

    /// The peers' clocks, as of the last heartbeat.
    var clocks: ClockComparison { lastClocks.withLock { $0 } }

    /// The worst comes first.
    func problems(_ store: LogStore) -> [NodeProblem] {
        NodeProblem.allCases.filter { $0.error(in: store.failures, patience: config.cluster.healthPatience) != nil }
    }

    private func logProblems(_ store: LogStore) {
        let current = problems(store)
        let before = loggedProblems.withLock { exchange(&$0, with: current) }
        for problem in current where !before.contains(problem) {
            let error = problem.error(in: store.failures, patience: config.cluster.healthPatience) ?? ""
            log.error("a health check keeps failing", metadata: ["check": "\(problem.rawValue)", "error": "\(error)"])
        }
        for problem in before where !current.contains(problem) {
            log.info("a health check passes again", metadata: ["check": "\(problem.rawValue)"])
        }
    }

    func notReadyReason(_ store: LogStore) -> String? {
        problems(store).notReadyReason(hasHandedOver: store.cluster.work.hasHandedOver, keepsLog: config.keepsLog)
    }

    /// For a peer that has lost the catalog. A failure that has just begun counts: it may be the same outage.
    func reportedHealth(_ store: LogStore) -> Health { store.failures[.sharedCatalog].isFailing ? .cannotRead : problems(store).health }

    private func step(_ store: LogStore, _ detector: FailureDetector) {
        client.keepConnections(to: store.cluster.neighbours)
        // A query whose entries do not fit into the cache fetches all of them each time.
        if let other = store.cluster.takeFullestNeighbour() { OwnThread.start { [client] in _ = client.flush(other) } }
        do {
            for (peer, error) in try detector.step(health: store.fault == nil ? problems(store).health : .cannotRead) {
                log.warning(
                    "cannot recover the WAL of an unresponsive node, retrying",
                    metadata: ["node": "\(peer.node)", "address": "\(peer.address)", "error": "\(error)"])
            }
            lastClocks.withLock { $0 = detector.clocks }
            try session.upgradeFormat()
        } catch { log.warning("cluster heartbeat or catalog refresh failed, retrying", metadata: ["error": "\(error)"]) }
    }

    /// Has the others put into segments what they have in memory; blocks.
    ///
    /// - Returns: those that did not do it.
    func flushOthers(_ store: LogStore) -> [OtherServer] {
        let others = store.cluster.neighbours
        let isDone = OwnThread.map(others, threads: others.count) { [client] (other) throws(Never) in client.flush(other) }
        return zip(others, isDone).filter { !$1 }.map(\.0)
    }

    func runningQueries(in store: LogStore) -> (queries: [RunningQuery], problems: [String]) {
        let found = collect("queries", in: store) { [client] peer in
            try RunningQuery.decode(client.runningQueries(of: peer), of: peer.node)
        }
        return (found.items, found.problems)
    }

    func rejections(in store: LogStore) -> (rejections: [Rejection], problems: [String]) {
        let found = collect("rejected pushes", in: store) { [client] peer in
            try RejectionRoutes.rejections(inMessage: client.rejections(of: peer))
        }
        return (found.items, found.problems)
    }

    func activity(in store: LogStore) -> (items: [(DocumentKey, TenantActivity)], problems: [String]) {
        collect("services", in: store) { [client] peer in
            try ActivityTable.records(inMessage: client.services(of: peer), of: peer.node)
        }
    }

    /// Returns the progress of the peers that answer.
    func progress(_ request: ProgressRequest, in store: LogStore) -> [(UInt64, TenantProgress)] {
        collect("progress", in: store) { [client] peer -> [(UInt64, TenantProgress)] in
            if client.isSilent(peer.node) { return [] }
            return [(peer.node, try TenantProgress(JSONValue(parsing: client.progress(request.bytes, of: peer))))]
        }.items
    }

    func tenants(in store: LogStore) -> (items: [String], problems: [String]) {
        collect("tenants", in: store) { [client] peer in
            guard let names = try JSONValue(parsing: client.tenants(of: peer)).array else {
                throw ServerError("invalid response: expected an array")
            }
            return names.compactMap(\.string)
        }
    }

    /// Asks all peers at once; blocks.
    ///
    /// - Returns: also a sentence for each peer whose items are missing.
    private func collect<Item: Sendable>(
        _ name: String, in store: LogStore, _ list: @escaping @Sendable (OtherServer) throws -> [Item]
    ) -> (items: [Item], problems: [String]) {
        let peers = store.cluster.neighbours.filter { !$0.isFenced }
        let results = OwnThread.map(peers, threads: peers.count) { (peer) throws(Never) -> ([Item], String?) in
            do {
                return (try list(peer), nil)
            } catch { return ([], "cannot list the \(name) of node \(peer.node): \(error)") }
        }
        return (results.flatMap(\.0), results.compactMap(\.1))
    }

    /// Cancels a query on the peer that runs it, and returns false if it has ended; blocks.
    func cancel(_ query: RunningQuery, by name: String, in store: LogStore) throws -> Bool {
        guard let peer = store.cluster.neighbours.first(where: { $0.node == query.node }) else { return false }
        return try client.cancelQuery(query.id, by: name, on: peer)
    }

    /// - Parameter cluster: nil: the server is alone.
    static func write(_ cluster: Cluster?, _ store: LogStore, to page: inout MetricsPage) {
        page.gauge("sigyn_nodes", "Nodes in the cluster, including this one.", Double(store.cluster.neighbours.count + 1))
        let differing = cluster?.clocks.differences.count ?? 0
        page.gauge("sigyn_peer_clocks_differing", "Peers whose clock differs from this node's by more than 15 seconds.", Double(differing))
        let asked = cluster?.client.asked ?? (answered: 0, fromBucket: 0)
        page.family("sigyn_head_requests_total", .counter, "Requests for the unflushed entries of peers, by result.")
        page.sample("sigyn_head_requests_total", Double(asked.answered), ["result": "answered"])
        page.sample("sigyn_head_requests_total", Double(asked.fromBucket), ["result": "from_bucket"])
        let shares = cluster?.shares.withLock { $0 } ?? (onPeer: 0, takenBack: 0)
        page.family("sigyn_query_shares_total", .counter, "Shares of distributed queries that were sent to peers, by where they ran.")
        page.sample("sigyn_query_shares_total", Double(shares.onPeer), ["result": "on_peer"])
        page.sample("sigyn_query_shares_total", Double(shares.takenBack), ["result": "taken_back"])
        page.counter(
            "sigyn_logs_taken_over_total", "Failovers: WALs of dead nodes that this node has recovered.", store.metrics.logsTakenOver)
        page.counter(
            "sigyn_checkpoint_failures_total", "Failed checkpoints of the shared catalog.", cluster?.session.failedCheckpoints ?? 0)
    }
}
