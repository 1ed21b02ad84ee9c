import LogEngine
import LogModel
import LogStorage
import LokiAPI

/// The data of a request's tenants at one moment, without the entries that delete requests cover.
struct QueryData: Sendable {
    struct Tenant: Sendable {
        var name: String
        var stored: StoreSnapshot
        var tombstones: [Tombstone]
        /// Of the gaps that the store knows.
        var warnings: [String] = []
    }

    var tenants: [Tenant]
    /// Whether streams carry their tenant, where there are several.
    var isLabelled = true

    var snapshot: any LogSnapshot {
        let parts = tenants.map {
            ($0.name, $0.tombstones.isEmpty ? $0.stored : TombstonedSnapshot($0.stored, without: $0.tombstones) as any LogSnapshot)
        }
        return parts.count == 1 ? parts[0].1 : TenantUnion(parts: parts, isLabelled: isLabelled)
    }
}

/// Takes the snapshots that requests and rules read: all that was acknowledged before, by whichever node.
struct QueryDataSource: Sendable {
    let store: LogStore
    let deletes: DeleteRequests
    /// `cluster.partial_answers`
    let acceptsGaps: Bool

    /// - Parameters:
    ///   - demand: what the request needs of the unflushed entries of peers.
    ///   - takesParts: whoever asks wants an answer with a warning rather than none.
    /// - Throws: ``APIError`` 503 when entries of peers may be missing.
    func data(
        of names: [String], for demand: RowDemand, isLabelled: Bool = true, takesParts: Bool = false, warningsIn time: TimeRange? = nil
    )
        async throws(APIError) -> QueryData
    {
        var demand = demand
        for place in demand.selections.indices where names.count > 1 {
            demand.selections[place].matchers.removeAll { $0.name == TenantUnion.label }
        }
        var hasTombstones = names.contains { !deletes.tombstones($0).isEmpty }
        while true {
            let reduced = demand
            // A tombstone reads lines, and may cover the first entries.
            if hasTombstones { (demand.limit, demand.detail) = (nil, demand.detail == .streams ? .streams : .lines) }
            let fetched = await fetch(names, demand)
            let tombstones = names.map(deletes.tombstones)
            let isRepeated = !hasTombstones && tombstones.contains { !$0.isEmpty } && (reduced.limit != nil || reduced.detail == .lengths)
            hasTombstones = hasTombstones || isRepeated
            if isRepeated { continue }
            var data = QueryData(tenants: [], isLabelled: isLabelled)
            for (name, (peers, tombstones)) in zip(names, zip(fetched, tombstones)) {
                if let failure = peers.failure, Budget.isExhausted || !(takesParts || acceptsGaps) { throw Services.refusal(failure) }
                let lacking = peers.failure.map { "the newest lines may be missing: \($0.message)" }
                let warnings = time.map { store.warnings(tenant: name, in: $0, peers: peers, lacking: lacking) } ?? []
                let stored = store.snapshot(tenant: name, peers: peers, lacking: lacking)
                data.tenants.append(QueryData.Tenant(name: name, stored: stored, tombstones: tombstones, warnings: warnings))
            }
            return data
        }
    }

    func fetch(_ names: [String], _ demand: RowDemand, isTail: Bool = false) async -> [PeerRows] {
        let catchUp = { @Sendable [store] in store.catchUp(tenant: $0, demand: demand, isTail: isTail) }
        if store.node == 0 { return names.map(catchUp) }
        return await Blocking.runUnderBudget { () throws(Never) in OwnThread.map(names, threads: 8, catchUp) }.get()
    }
}
