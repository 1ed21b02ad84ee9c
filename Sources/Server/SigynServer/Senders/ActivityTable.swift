import Documents
import LogCatalog
import LogModel
import Logging
import LokiAPI
import Synchronization

/// Measures the ``ServiceActivity`` and ``TenantProgress`` of this node's pushes, and keeps those
/// of all nodes in the catalog, in one record for each tenant and node.
final class ActivityTable: Sendable {
    private struct State {
        var tenants: [String: TenantActivity] = [:]
        var serviceCount = 0

        /// Does nothing for a new service beyond the limits.
        mutating func update(
            _ key: ServiceKey, in own: inout TenantActivity,
            _ change: (inout ServiceActivity) -> Void
        ) {
            if own.services.index(forKey: key) == nil {
                guard own.services.count < tenantServicesMax, serviceCount < servicesMax else {
                    return
                }
                serviceCount += 1
            }
            change(&own.services[key, default: ServiceActivity()])
        }
    }

    private static let tenantServicesMax = 1000
    private static let servicesMax = 10_000
    private static let nameLengthMax = 200
    /// An older line is history, and says nothing about lateness.
    static let delayMax = 86_400 * Timestamp.nanosecondsPerSecond

    private let documents: DocumentStore
    private let table: DocumentTable<TenantActivity>
    private let node: String
    private let clock: WallClock
    private let state = Mutex(State())
    private let progress = Mutex(ProgressTable())

    init(documents: DocumentStore, node: UInt64, clock: WallClock, log: Logger) {
        self.documents = documents
        self.node = "\(node)"
        self.clock = clock
        table = DocumentTable(kind: .serviceActivity, store: documents, log: log)
    }

    /// Continues the records of this node's previous run, once the catalog has been read.
    func restore() {
        state.withLock { state in
            for (key, activity) in table.all where key.id == node {
                guard let activity else { continue }
                state.tenants[key.tenant] = TenantActivity(services: activity.services)
                state.serviceCount += activity.services.count
                let past = activity.progress.withoutFuture(at: clock.now())
                withProgress { $0.restore(past, tenant: key.tenant) }
            }
        }
    }

    func withProgress<T: Sendable>(_ body: (inout ProgressTable) -> T) -> T {
        progress.withLock { body(&$0) }
    }

    /// Returns what the catalog has from other nodes than this one and those.
    func savedProgress(of tenant: String, except peers: [UInt64]) -> [TenantProgress] {
        let skipped = Set(peers.map { "\($0)" } + [node])
        let rows = [tenant, ProgressTable.allTenants].flatMap { table.rows(of: $0) }
        return rows.filter { !skipped.contains($0.key) }
            .compactMap { $0.value?.progress.recent(at: clock.now()) }
    }

    /// The time of the last push that any node has noted in the catalog; 0 if there is none.
    var lastSavedPush: Timestamp {
        table.all.values.compactMap { $0?.progress.storedAt }.max() ?? 0
    }

    /// Takes its locks once for the push, and only compares the timestamps of lines.
    func noteStored(_ entries: PushedEntries, from client: Int64, tenant: String) {
        let now = clock.now()
        let horizon = now.saturatingSubtract(Self.delayMax)
        let times = entries.columns.timestamps
        var oldest: [ServiceKey: Timestamp] = [:]
        var pushed: [(key: StreamKey, lines: TimeRange, ages: LineAges)] = []
        for stream in entries.streams {
            var first = Timestamp.max
            var last = Timestamp.min
            var ages = LineAges()
            for row in stream.rows where times[row] > horizon {
                first = min(first, times[row])
                last = max(last, times[row])
                ages.add(now.saturatingSubtract(times[row]))
            }
            if first == .max { continue }
            let lines = TimeRange(start: min(first, now), end: min(last, now).saturatingAdd(1))
            pushed.append((StreamKey(stream.labels), lines, ages))
            let key = ServiceKey(of: stream.labels)
            oldest[key] = min(first, oldest[key] ?? .max)
        }
        withProgress { progress in
            progress.noteAwake(at: clock.now())
            if !entries.isEmpty { progress.store(pushed, from: client, tenant: tenant, at: now) }
        }
        change(tenant) { state, own in
            for (key, time) in oldest {
                state.update(key, in: &own) { $0.add(delay: now.saturatingSubtract(time), at: now) }
            }
        }
    }

    /// Counts the entries by service, and notes that the client has to keep them.
    func record(_ push: RejectedPush) {
        if push.origin.isInternal { return }
        let (reason, tenant, now) = (push.part.reason, push.origin.tenant, clock.now())
        if !push.origin.isImport {
            let (streams, client) = (push.part.streams.map(\.labels), push.origin.client)
            withProgress { $0.reject(streams, for: reason, from: client, tenant: tenant, at: now) }
        }
        change(tenant) { state, own in
            for stream in push.part.streams where stream.count > 0 {
                state.update(ServiceKey(of: stream.labels), in: &own) { service in
                    let rejected = ServiceActivity.Rejected(entries: Int64(stream.count), last: now)
                    service.add(rejected, reason: reason.rawValue)
                    guard service.delays.isEmpty, service.name == nil else { return }
                    let name = stream.labels[ServiceKey.label] ?? ""
                    service.name = String(name.unicodeScalars.prefix(Self.nameLengthMax))
                }
            }
        }
    }

    /// Removes the names of a tenant's services, which a delete request may be about.
    func removeNames(of tenant: String) {
        withProgress { $0.removeLabels(of: tenant) }
        change(tenant) { _, own in
            for key in Array(own.services.keys) { own.services[key]?.name = nil }
        }
    }

    private func change(_ tenant: String, _ body: (inout State, inout TenantActivity) -> Void) {
        state.withLock { state in
            var own = state.tenants.removeValue(forKey: tenant) ?? TenantActivity()
            body(&state, &own)
            if !own.services.isEmpty { state.tenants[tenant] = own }
        }
    }

    /// Returns the sum over all nodes, by tenant. Stored records are up to a minute old.
    ///
    /// - Parameter current: replaces the records of the peers that it is from.
    func merged(with current: [(DocumentKey, TenantActivity)] = []) -> [String: TenantActivity] {
        var records = table.all.compactMapValues(\.self)
        for (key, activity) in current { records[key] = activity }
        for (tenant, own) in state.withLock({ $0.tenants }) {
            records[DocumentKey(tenant, node)] = own
        }
        var sums: [String: TenantActivity] = [:]
        for (key, activity) in records {
            guard let recent = activity.recent(at: clock.now()) else { continue }
            sums[key.tenant, default: TenantActivity()].services.merge(recent.services) {
                $0.merging($1)
            }
        }
        return sums
    }

    /// This node's current records, for a peer.
    var message: [UInt8] {
        let members = state.withLock { $0.tenants }.map { (name: $0, value: $1.json) }
        return Array(JSONValue.members(members).text.utf8)
    }

    static func records(
        inMessage bytes: [UInt8], of node: UInt64
    ) throws -> [(DocumentKey, TenantActivity)] {
        try (JSONValue(parsing: bytes).object ?? []).map {
            (DocumentKey($0.name, "\(node)"), try TenantActivity($0.value))
        }
    }

    /// Commits this node's changes, and deletes the expired records of any node. Blocks.
    func save() throws(CatalogError) {
        let now = clock.now()
        var tenants = state.withLock { state in
            state.tenants = state.tenants.compactMapValues { $0.recent(at: now) }
            state.serviceCount = state.tenants.values.reduce(0) { $0 + $1.services.count }
            return state.tenants
        }
        for (tenant, saved) in withProgress({ $0.checkpoint(at: now) }) {
            if saved.isEmpty && tenants[tenant] == nil { continue }
            tenants[tenant, default: TenantActivity()].progress = saved
        }
        try documents.exclusively { () throws(CatalogError) in
            let stored = table.all.compactMapValues(\.self)
            var changed: [DocumentKey: TenantActivity] = [:]
            for (tenant, own) in tenants where stored[DocumentKey(tenant, node)] != own {
                changed[DocumentKey(tenant, node)] = own
            }
            let expired = stored.filter { $0.value.recent(at: now) == nil }
            try table.commit(changed, removing: Array(expired.keys))
        }
    }
}
