import IngestRules
import LogCatalog
import LogEngine
import LogModel
import LogQL
import LogRetention
import LogScan
import LogSnapshots
import LogStorage
import SigynAPI

/// Counts the lines of one ``PendingDestruction``, including the unflushed ones of all nodes.
struct DestructionCount {
    let item: PendingDestruction
    let requests: DeleteRequests
    let deadline: ContinuousClock.Instant

    private var store: LogStore { requests.store }

    /// Returns nil if the catalog's estimate is the best one. Blocks.
    func run() throws -> LineEstimate? {
        switch item.kind {
        case .delete, .redaction:
            guard let known = requests.all(item.tenant).first(where: { $0.record.id == item.id })
            else { return nil }
            if let rewrite = known.redaction?.pending?.rewrite { return try count(rewrite) }
            return known.tombstone == nil
                ? nil : try count([known] + requests.copies(of: known.record))
        case .ageRule:
            let rewrites = requests.ageRules?.configured(item.tenant) ?? []
            guard var rewrite = rewrites.first(where: { $0.fingerprint == item.id }) else {
                return nil
            }
            rewrite.time = item.range
            return try count(rewrite)
        case .retention: return try countExpiring()
        case .ingestRule, .sizeLimit, .clockJump: return nil
        }
    }

    private func count(_ rewrite: Rewrite) throws -> LineEstimate? {
        let selections = rewrite.filters.map { RowDemand.Selection($0.query.matchers) }
        let demand = RowDemand(selections: selections, in: item.range, .lines)
        let snapshot = StoreSnapshot(try view(of: item.tenant, demand))
        let effect = try EffectReport(of: rewrite, on: snapshot, deadline: deadline)
        return estimate(effect.removedLines + effect.maskedLines, isComplete: effect.complete)
    }

    private func count(_ deletes: [DeleteRequests.Known]) throws -> LineEstimate? {
        var lines = 0
        var isComplete = true
        for known in deletes {
            guard let tombstone = known.tombstone else { continue }
            let demand = RowDemand(tombstone.query.matchers, in: item.range, .lines)
            let snapshot = StoreSnapshot(try view(of: known.record.tenant, demand))
            for day in snapshot.days(in: item.range) where isComplete {
                try tombstone.forEachEntries(in: snapshot, within: day) { entries in
                    lines += entries.count
                    isComplete = ContinuousClock.now < deadline
                    return isComplete
                }
            }
        }
        return estimate(lines, isComplete: isComplete)
    }

    /// Compares the index's totals with and without the change, so routine expiry does not count.
    private func countExpiring() throws -> LineEstimate {
        var view = try view(of: item.tenant, RowDemand([], in: item.range, .lengths))
        let everything = try LabelMatching([])
        func kept(by horizon: RetentionHorizon) throws -> Int {
            view.horizon = horizon
            return try StoreSnapshot(view).totals(matching: everything, in: .all).entries
        }
        // Under a short period, today's lines expire anyway before the change takes effect.
        for delay in [item.takesEffect?.saturatingSubtract(view.now) ?? 0, 0] {
            let (old, new) = store.retention.horizons(of: item.tenant, after: delay)
            let lines = try kept(by: old) - kept(by: new)
            if lines > 0 { return .about(lines) }
        }
        return .about(0)
    }

    private func estimate(_ lines: Int, isComplete: Bool) -> LineEstimate? {
        if isComplete { return .about(lines) }
        return lines > 0 ? .atLeast(lines) : nil
    }

    private func view(of tenant: String, _ demand: RowDemand) throws -> TenantView {
        let peers =
            tenant.isEmpty ? PeerRows() : store.cluster.catchUp(tenant: tenant, demand: demand)
        if let failure = peers.failure { throw failure }
        var view = TenantView(store, tenant: tenant, peers: peers)
        // Lines that only a pending period hides are still stored.
        view.horizon = store.retention.horizons(of: tenant, after: 0).old
        view.history = nil
        return view
    }
}
