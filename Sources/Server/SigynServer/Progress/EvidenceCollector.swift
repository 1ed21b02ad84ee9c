import LogCatalog
import LogModel
import LogStorage
import Rules
import ServerSupport

/// Collects the ``SourceEvidence`` for a rule from this node, its peers and the catalog.
struct EvidenceCollector: Sendable {
    /// Returns nil if the streams are too many.
    typealias Listing = @Sendable ([Matcher], TimeRange) async throws -> [Labels]?

    let activity: ActivityTable
    let watch: OutageWatch
    let store: LogStore
    let cluster: Cluster?
    let clock: WallClock

    func evidence(
        of tenant: String, selectors: [[Matcher]], lookback: Int64, list: Listing
    ) async -> SourceEvidence {
        if selectors.isEmpty { return SourceEvidence() }
        watch.observe()
        let notable = await progress(ProgressRequest(tenant: tenant))
        let overview = ProgressAssessment(notable, lookback: lookback, now: clock.now())
        guard let time = overview.timeOfInterest else { return overview.evidence(for: []) }
        // Only the store knows which streams were sending before a restart, or to a lost node.
        var streams: Set<Labels> = []
        do {
            for selector in Set(selectors) {
                guard let stored = try await list(selector, time) else {
                    return overview.evidence(for: nil)
                }
                let matching = try LabelMatching(selector)
                streams.formUnion(stored + notable.unstored.filter { matching.matches($0) })
            }
        } catch {
            // The rule's query meets the same error, and reports it.
            return overview.evidence(for: nil)
        }
        if streams.isEmpty { return overview.evidence(for: []) }
        if streams.count > ProgressTable.tenantStreamsMax { return overview.evidence(for: nil) }
        let keys = streams.map { StreamKey($0) }
        var detailed = await progress(ProgressRequest(tenant: tenant, keys: keys))
        detailed.streams.merge(notable.streams) { current, _ in current }
        return ProgressAssessment(detailed, lookback: lookback, now: clock.now())
            .evidence(for: streams.sorted())
    }

    private func progress(_ request: ProgressRequest) async -> TenantProgress {
        var sum = TenantProgress()
        if let cluster {
            let answers = await Blocking.run { () throws(Never) in
                cluster.progress(request, in: store)
            }.get()
            let current = Dictionary(answers) { $1 }
            for peer in store.cluster.neighbours where current[peer.node] == nil {
                watch.noteSilence(of: peer.node)
            }
            let saved = activity.savedProgress(of: request.tenant, except: Array(current.keys))
            for progress in saved + current.values {
                sum.merge(progress.withoutFuture(at: clock.now()))
            }
        }
        let own = activity.withProgress { $0.progress(of: request.tenant, keys: request.keys) }
        if cluster == nil { return own }
        sum.merge(own)
        return sum
    }
}
