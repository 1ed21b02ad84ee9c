import LogCatalog
import LogEngine
import LogModel
import LogQL
import LogScan
import LogSnapshots
import LogStorage
import Logging
import LokiAPI
import Rules
import ServerConfig
import ServerSupport
import Synchronization

/// Extends requests to what rules have made of their lines (decision 0114).
extension DeleteRequests {
    /// A new request waits this long for the search. The pass continues one that takes longer.
    private static let searchTimeout: Int64 = 10 * .nanosecondsPerSecond

    /// Sets the function that returns the state of rules. Without it, no result is erased.
    public func follow(ruleState: @escaping @Sendable () -> (any ErasableRuleState)?) {
        findRuleState.withLock { $0 = ruleState }
    }

    var ruleState: (any ErasableRuleState)? { findRuleState.withLock { $0 }() }

    /// Returns what the tenant's pending requests name.
    public func erasedTexts(of tenant: String) -> [ErasedText] {
        (all(tenant) + all(InternalTenant.alertHistory.name(of: tenant))).compactMap(\.erased)
    }

    /// Hides the results of a new request.
    func extendNew(_ id: String, of tenant: String, isRestricted: Bool) async {
        guard ruleState != nil else { return }
        let result = await Blocking.run { [self] in
            try Budget.$current.withValue(Budget(timeout: Self.searchTimeout)) {
                try extend(id, of: tenant, requiresLabels: isRestricted) { Budget.isExhausted }
            }
        }
        guard case .failure(let error) = result else { return }
        log.warning(
            "cannot hide the results of rules with a request's lines, retrying",
            metadata: ["tenant": "\(tenant)", "request": "\(id)", "error": "\(error)"])
        passes.wake()
    }

    /// Searches once more for the results of the tenant's requests, since some were not stored yet
    /// when a request was made. Blocks.
    func extendPending(of tenant: String, isStopping: () -> Bool) throws {
        for known in all(tenant) where known.hasWork && !known.isSearchedAgain {
            guard clock.monotonic() - known.seen >= Self.searchTimeout else { continue }
            try extend(known.record.id, of: tenant, requiresLabels: true, isStopping: isStopping)
            update(known.record.id, tenant) { $0.isSearchedAgain = true }
        }
    }

    /// - Parameter requiresLabels: false only while its author is known to have all streams.
    private func extend(
        _ id: String, of tenant: String, requiresLabels: Bool, isStopping: () -> Bool
    ) throws {
        guard ruleState != nil, let known = all(tenant).first(where: { $0.record.id == id })
        else { return }
        if !known.hasQuotedTexts {
            try extendToHistory(known, isStopping: isStopping)
            update(id, tenant) { $0.hasQuotedTexts = true }
        }
        try extendToResults([known] + copies(of: known.record), requiresLabels: requiresLabels)
    }

    /// Adds delete requests for the series and history that a request and its copies name. Blocks.
    func extendToResults(_ requests: [Known], requiresLabels: Bool) throws {
        var erasures = requests.compactMap(\.erased)
        guard let ruleState, let record = requests.first?.record, let time = erasures.first?.time
        else { return }
        for index in erasures.indices where requiresLabels { erasures[index].requiresLabels = true }
        let tenant = InternalTenant.owner(of: record.tenant)
        let search = ResultSearch(
            erasures: erasures, rules: ruleState.rules(of: tenant),
            keptValues: try keptValues(erasures, record.kind, of: tenant))
        let prefix = DeleteRecord.prefixOfResults(of: record.parent ?? record.id)
        var copies: [DeleteRecord] = []
        for part in InternalTenant.allCases {
            let name = part.name(of: tenant)
            let own = all(name).filter { $0.record.id.hasPrefix(prefix) }.compactMap(\.tombstone)
            let left = TombstonedSnapshot(snapshot(of: name, in: time, .lines), without: own)
            var queries = try search.queries(for: part.kind, in: left, time: time)
            // A redaction masks summaries.
            if part == .alertHistory && record.kind == .delete {
                queries += try search.summaryQueries(in: left, time: time)
            }
            copies += queries.map { query in
                DeleteRecord(
                    id: prefix + makeID(), tenant: name, query: query, start: time.start,
                    end: time.end - 1, created: record.created)
            }
        }
        try add(copies: copies)
    }

    private func keptValues(_ erasures: [ErasedText], _ kind: DeleteRecord.Kind, of tenant: String)
        throws -> Set<String>
    {
        if kind == .delete {
            let fixed = erasures.flatMap(\.selector.matchers).filter { $0.operation == .equal }
            return Set(fixed.map(\.value)).subtracting([""])
        }
        let time = erasures[0].time
        let streams = try snapshot(of: tenant, in: time, .streams).streams(matching: nil, in: time)
        return Set(streams.lazy.flatMap(\.pairs).map(\.value))
    }

    /// Returns the entries as they are stored, including the unflushed ones of peers that respond.
    func snapshot(of tenant: String, in time: TimeRange, _ detail: RowDemand.Detail)
        -> StoreSnapshot
    {
        let peers = store.cluster.catchUp(tenant: tenant, demand: RowDemand([], in: time, detail))
        return store.snapshot(tenant: tenant, peers: peers, lacking: peers.failure?.message)
    }

    /// Returns whether the state of rules still has what a request names.
    func isHeldByRules(_ known: Known) -> Bool {
        guard let erased = known.erased, let ruleState else { return false }
        return ruleState.holds(erased, of: InternalTenant.owner(of: known.record.tenant))
    }
}
