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
        of tenant: String, selectors: [[Matcher]], windows: SourceEvidence.Windows, list: Listing
    ) async -> SourceEvidence {
        if selectors.isEmpty { return SourceEvidence() }
        watch.observe()
        let notable = await progress(ProgressRequest(tenant: tenant)).sum
        let overview = ProgressAssessment(notable, windows: windows, now: clock.now())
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
        var detailed = await progress(ProgressRequest(tenant: tenant, keys: keys)).sum
        detailed.streams.merge(notable.streams) { current, _ in current }
        return ProgressAssessment(detailed, windows: windows, now: clock.now())
            .evidence(for: streams.sorted())
    }

    /// See ``RuleData/werePunctual``.
    func werePunctual(
        of tenant: String, selectors: [[Matcher]], in time: TimeRange, since: Timestamp,
        list: Listing
    ) async -> Bool {
        let now = clock.now()
        // Older lines are not measured, and idle streams are forgotten.
        guard now.saturatingSubtract(time.start) < ActivityTable.delayMax,
            (0..<2 * Outage.retryTimeMax).contains(now.saturatingSubtract(since))
        else { return false }
        var streams: Set<Labels> = []
        for selector in Set(selectors) {
            // After an error the rule repeats its queries, which report it.
            guard let stored = try? await list(selector, time) else { return false }
            streams.formUnion(stored)
        }
        if streams.isEmpty { return true }
        if streams.count > ProgressTable.tenantStreamsMax { return false }
        let keys = streams.map { StreamKey($0) }
        let (sum, isComplete) = await progress(ProgressRequest(tenant: tenant, keys: keys))
        return isComplete && sum.werePunctual(keys, since: since)
    }

    /// - Returns: also whether all peers have answered.
    private func progress(_ request: ProgressRequest) async
        -> (sum: TenantProgress, isComplete: Bool)
    {
        var sum = TenantProgress()
        var isComplete = true
        if let cluster {
            let answers = await Blocking.run { () throws(Never) in
                cluster.progress(request, in: store)
            }.get()
            let current = Dictionary(answers) { $1 }
            for peer in store.cluster.neighbours where current[peer.node] == nil {
                watch.noteSilence(of: peer.node)
                isComplete = false
            }
            let saved = activity.savedProgress(of: request.tenant, except: Array(current.keys))
            for progress in saved + current.values {
                sum.merge(progress.withoutFuture(at: clock.now()))
            }
        }
        let own = activity.withProgress { $0.progress(of: request.tenant, keys: request.keys) }
        if cluster == nil { return (own, true) }
        sum.merge(own)
        return (sum, isComplete)
    }
}
