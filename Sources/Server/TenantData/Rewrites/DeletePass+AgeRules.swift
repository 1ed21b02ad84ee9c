import IngestRules
import LogCatalog
import LogModel
import LogStorage
import Logging
import ServerSupport

extension DeletePass {
    /// After this time the pass ends, so that requests do not wait for a new rule's first run.
    private static let turn: Int64 = 30 * .nanosecondsPerSecond

    func applyAgeRules(_ rules: AgeRules) {
        let end = requests.clock.monotonic() + Self.turn
        let hasTime = { requests.clock.monotonic() < end && !isStopping() }
        let tenants = rules.tenants.filter(store.cluster.work.isOurs)
        for tenant in tenants.shuffled() where store.cluster.work.isOurs(tenant) && hasTime() {
            logging(tenant) { try apply(rules, tenant, while: hasTime) }
        }
        if !hasTime() { requests.passes.wake() }
    }

    private func apply(_ rules: AgeRules, _ tenant: String, while hasTime: () -> Bool) throws {
        let first = try jobs(rules, tenant)
        let segments = (store.cluster.segments.tenants[tenant] ?? []).lazy.flatMap(\.records)
        guard first.contains(where: { segments.contains(where: $0.needs) }) else { return }
        let finished = try sweep(
            tenant, jobs: { hasTime() ? try jobs(rules, tenant) : [] }, changed: {})
        let retryAt = requests.clock.monotonic().saturatingAdd(store.erasure.patience)
        for job in first {
            job.examined.keep(in: store.cluster.segments)
            let hasFailed = !finished.contains(job.name) && hasTime()
            if hasFailed { rules.withProgress(of: job.name, tenant) { $0.retryAt = retryAt } }
        }
    }

    private func jobs(_ rules: AgeRules, _ tenant: String) throws -> [RewriteJob] {
        try rules.due(tenant).compactMap { rewrite in
            let progress = rules.withProgress(of: rewrite.fingerprint, tenant) { $0 }
            guard progress.retryAt <= requests.clock.monotonic() else { return nil }
            return RewriteJob(
                name: rewrite.fingerprint, examined: progress.examined, time: rewrite.time,
                rewrite: try rules.keyed(rewrite, of: tenant), needsWholeSegments: true)
        }
    }

    func logAgeRules(_ rewrites: [KeyedRewrite], from old: SegmentRecord, to id: UInt64?) {
        let names = rewrites.flatMap(\.rewrite.rules).filter { $0.age != nil }.map(\.name)
        if names.isEmpty { return }
        var metadata: Logger.Metadata = [
            "tenant": "\(old.tenant)", "rules": "\(names.joined(separator: ","))",
            "until": "\(RFC3339.text(old.lastTime))", "lines_before": "\(old.rows)",
        ]
        // A merge may have replaced it already.
        let linesLeft = id == nil ? 0 : id.flatMap { store.cluster.segments[id: $0]?.rows }
        metadata["lines_after"] = linesLeft.map { "\($0)" }
        log.info("ingest rules have rewritten a segment", metadata: metadata)
    }
}
