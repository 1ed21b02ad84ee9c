import IngestRules
import LogEngine
import LogModel
import LogScan
import LogSnapshots
import LogStorage
import LokiAPI
import Rules
import ServerConfig
import ServerSupport
import WorkScheduling

/// The data of a request's tenants at one moment, without what its scope hides and what delete requests cover.
public struct QueryData: Sendable {
    public struct Tenant: Sendable {
        var name: String
        /// Unrestricted: only for dividing it into shares.
        var stored: StoreSnapshot
        var restriction: Restriction
        var tombstones: [Tombstone]
        var masks: [Redaction] = []
        /// Of the gaps that the store knows.
        public var warnings: [String] = []
        /// The internal streams that the request names, unless `stored` has them.
        var internalStreams: [InternalStream: any LogSnapshot] = [:]
        /// The delete and redaction requests that have shaped it, including processed ones.
        var requests: [DeleteRequests.Known] = []
        /// Rules with `after` mask lines before this time.
        var maskedBefore = Timestamp.min
        /// Whether the request asks only which streams there are.
        var isListing = false

        var snapshot: any LogSnapshot {
            let visible = restriction.apply(to: stored)
            let isAsStored = tombstones.isEmpty && masks.isEmpty
            var own = isAsStored ? visible : TombstonedSnapshot(visible, without: tombstones, masks: PendingMasks(masks))
            if isListing && !tombstones.isEmpty { own = ListedSnapshot(inner: own, tombstones: tombstones) }
            return internalStreams.isEmpty ? own : SnapshotWithInternalStreams(tenant: name, logs: own, internalStreams: internalStreams)
        }
    }

    public var tenants: [Tenant]
    /// Whether streams carry their tenant, where there are several.
    var isLabelled = true
    /// Then it cannot be divided into shares.
    var hasInternalStreams = false

    /// For counting what a request will select, which is the stored text.
    public mutating func removeMasks() {
        for place in tenants.indices { tenants[place].masks = [] }
    }

    public var snapshot: any LogSnapshot {
        let parts = tenants.map { ($0.name, $0.snapshot) }
        return parts.count == 1 ? parts[0].1 : TenantUnion(parts: parts, isLabelled: isLabelled)
    }
}

/// Takes the snapshots that requests and rules read: all that was acknowledged before, by whichever node, and that their scope reaches.
public struct QueryDataSource: Sendable {
    private let store: LogStore
    private let deletes: DeleteRequests
    private let history: QueryHistory
    let clock: WallClock
    /// `cluster.partial_answers`
    private let acceptsGaps: Bool
    let rules: ResultRules

    public init(
        store: LogStore, deletes: DeleteRequests, history: QueryHistory, rules: ResultRules, clock: WallClock, acceptsGaps: Bool
    ) {
        self.rules = rules
        self.store = store
        self.deletes = deletes
        self.history = history
        self.clock = clock
        self.acceptsGaps = acceptsGaps
    }

    /// - Parameters:
    ///   - demand: what the request needs of the unflushed entries of peers.
    ///   - takesParts: whoever asks wants an answer with a warning rather than none.
    ///   - countsAsQueried: the request is about the lines of its streams, and not only about their labels or sizes.
    /// - Throws: ``APIError`` 503 when entries of peers may be missing.
    public func data(
        in scope: AccessScope, for demand: RowDemand, isLabelled: Bool = true, takesParts: Bool = false, countsAsQueried: Bool,
        warningsIn time: TimeRange? = nil
    ) async throws(APIError) -> QueryData {
        let selected = demand.selections.map { InternalStream.selected(by: $0.matchers) }
        let kinds = Set(selected.joined())
        let isOnlyInternal = !kinds.isEmpty && !selected.contains([])
        var data = try await read(.logs, scope, demand, takesParts, countsAsQueried: countsAsQueried && !isOnlyInternal, warningsIn: time)
        data.isLabelled = isLabelled
        data.hasInternalStreams = !kinds.isEmpty
        for kind in kinds {
            let part: InternalTenant = kind == .alertHistory ? .alertHistory : SeriesReading.part
            // A row that fails a filter, or lies beyond the limit, may still replace one that does not.
            let whole = RowDemand(selections: demand.selections.map { RowDemand.Selection($0.matchers) }, in: demand.time, demand.detail)
            var stored = try await read(.results(part), scope, whole, takesParts, countsAsQueried: false, warningsIn: time)
            try await restrict(&stored, of: kind, to: scope, for: whole, takesParts: takesParts)
            for place in data.tenants.indices {
                try data.tenants[place].add(stored.tenants[place], as: kind, isAlone: isOnlyInternal && kinds.count == 1, in: demand.time)
            }
        }
        return data
    }

    /// What a tenant stores.
    enum Part: Equatable {
        case logs
        case results(InternalTenant)
        case sourceRecords

        func name(of owner: String) -> String {
            switch self {
            case .logs: owner
            case .results(let part): part.name(of: owner)
            case .sourceRecords: SourceRecord.tenant(of: owner)
            }
        }
    }

    func read(
        _ part: Part, _ scope: AccessScope, _ demand: RowDemand, _ takesParts: Bool, countsAsQueried: Bool,
        warningsIn time: TimeRange?
    ) async throws(APIError) -> QueryData {
        let owners = try Self.tenants(of: scope)
        let names = owners.map(part.name)
        let now = clock.now()
        let restrictions = owners.map {
            part == .sourceRecords ? Restriction.none : scope.restriction(of: $0, at: now, isInternal: part != .logs)
        }
        let isListing = demand.detail == .streams
        var demand = demand
        for place in demand.selections.indices where names.count > 1 {
            demand.selections[place].matchers.removeAll { $0.name == TenantUnion.label }
        }
        while true {
            demand = names.reduce(demand, widening)
            // The labels of a result do not show who may see it.
            let demands = restrictions.map { (part == .logs ? $0 : Restriction(oldest: $0.oldest)).narrowing(demand) }
            let fetched = await fetch(names, demands)
            let requests = names.map(deletes.all)
            let tombstones = names.map(deletes.tombstones)
            let masks = names.map(deletes.masks)
            // The catalog may have brought a new request.
            if names.reduce(demand, widening) != demand { continue }
            if names.map({ deletes.all($0).count }) != requests.map(\.count) { continue }
            var data = QueryData(tenants: [])
            for (place, name) in names.enumerated() {
                let peers = fetched[place]
                if let failure = peers.failure, Budget.isExhausted || !(takesParts || acceptsGaps) { throw APIError(failure) }
                let lacking = peers.failure.map { "the newest lines may be missing: \($0.message)" }
                let warnings = time.map { store.warnings(tenant: name, in: $0, peers: peers, lacking: lacking) } ?? []
                let stored = store.snapshot(tenant: name, peers: peers, lacking: lacking)
                if countsAsQueried && !stored.isEmpty { history.note(demands[place], of: name, at: now) }
                data.tenants.append(
                    QueryData.Tenant(
                        name: owners[place], stored: stored, restriction: restrictions[place], tombstones: tombstones[place],
                        masks: masks[place], warnings: warnings, requests: requests[place]))
                data.tenants[place].isListing = isListing
                data.tenants[place].maskedBefore = deletes.ageRules?.reached(name).filter(\.masks).map(\.time.end).max() ?? .min
            }
            return data
        }
    }

    /// Returns what peers have to send, given the tenant's pending requests and its rules.
    private func widening(_ demand: RowDemand, for tenant: String) -> RowDemand {
        let isInTime = { (time: TimeRange) in !time.intersection(demand.time).isEmpty }
        let hasMasks = deletes.masks(tenant).contains { isInTime($0.rewrite.time) }
        let hasTombstones = deletes.tombstones(tenant).contains { isInTime($0.time) }
        // An entry is compared with a tag by its line.
        let mayHaveTags = deletes.ageRules?.reached(tenant).contains { $0.masks && isInTime($0.time) } == true
        var wide = demand
        if (hasMasks || hasTombstones || mayHaveTags) && demand.detail == .lengths { wide.detail = .lines }
        // A stream is listed only if an entry of it remains.
        if deletes.tombstones(tenant).contains(where: { $0.filtersEntries(in: demand.time) }) { wide.detail = .lines }
        if hasMasks || hasTombstones { wide.limit = nil }
        // Filters see the masked text.
        if hasMasks { wide.selections = demand.selections.map { RowDemand.Selection($0.matchers) } }
        return wide
    }

    /// Returns the history of a tail, and a feed of later entries.
    ///
    /// - Throws: ``APIError`` 503 when entries of peers may be missing. With `cluster.partial_answers` they come with the feed, or it ends.
    public func follow(in scope: AccessScope, history past: RowDemand, live: RowDemand, bufferBytes: Int, pool: MemoryPool)
        async throws(APIError) -> (history: any LogSnapshot, feed: TailFeed)
    {
        let names = try Self.tenants(of: scope)
        precondition(names.count == 1 && live.selections.count == 1, "a tail has one tenant and one selector")
        let tenant = names[0]
        let matching: LabelMatching
        do throws(RegexError) { matching = try LabelMatching(live.selections[0].matchers) } catch { throw APIError(400, error.description) }
        let restriction = scope.restriction(of: tenant, at: clock.now())
        let past = restriction.narrowing(widening(past, for: tenant))
        let peers = await fetch([tenant], [past], isTail: true)[0]
        if let failure = peers.failure, !acceptsGaps { throw APIError(failure) }
        let tombstones = deletes.tombstones(tenant)
        let masks = deletes.masks(tenant)
        let future = restriction.narrowing(widening(live, for: tenant))
        let batches = BatchFeed(tenant: tenant, demand: future, bytesMax: bufferBytes, pool: pool)
        let stored = StoreSnapshot(TenantView(store, tenant: tenant, peers: peers, follower: batches))
        let feed = TailFeed(
            batches, of: store, matching: matching,
            pending: { [deletes] in (deletes.tombstones(tenant), PendingMasks(deletes.masks(tenant))) },
            restriction: { [clock] in scope.restriction(of: tenant, at: clock.now()) })
        if !stored.isEmpty { history.note(past, of: tenant, at: clock.now()) }
        let visible = QueryData.Tenant(name: tenant, stored: stored, restriction: restriction, tombstones: tombstones, masks: masks)
        return (visible.snapshot, feed)
    }

    /// A route that is declared with a lower permission, or without tenants, gets no data.
    private static func tenants(of scope: AccessScope) throws(APIError) -> [String] {
        guard scope.identity.permissions.contains(.read) else { throw APIError(403, "reading logs needs the `read` permission\n") }
        guard !scope.tenants.isEmpty else { throw APIError.noOrgID }
        return scope.tenants
    }

    private func fetch(_ names: [String], _ demands: [RowDemand], isTail: Bool = false) async -> [PeerRows] {
        let catchUp = { @Sendable [store] (place: Int) in
            store.cluster.catchUp(tenant: names[place], demand: demands[place], isTail: isTail)
        }
        if store.cluster.node == 0 { return names.indices.map(catchUp) }
        return await Blocking.runUnderBudget { () throws(Never) in OwnThread.map(Array(names.indices), threads: 8, catchUp) }.get()
    }
}
