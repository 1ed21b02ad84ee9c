import IngestRules
import LogCatalog
import LogModel
import LogStorage
import Logging

extension DeletePass {
    /// After this time the pass ends, so that requests do not wait for a new rule's first run.
    private static let turn: Int64 = 30 * .nanosecondsPerSecond

    func applyAgeRules(_ rules: AgeRules) {
        let end = requests.clock.monotonic() + Self.turn
        let hasTime = { requests.clock.monotonic() < end && !isStopping() }
        let tenants = rules.tenants.filter(store.cluster.work.isOurs)
        logging(nil) { try flushIfNeeded(rules, tenants) }
        for tenant in tenants.shuffled() where store.cluster.work.isOurs(tenant) && hasTime() {
            logging(tenant) { try apply(rules, tenant, while: hasTime) }
        }
        if !hasTime() { requests.wake() }
    }

    /// A rewrite sees only the duplicates in segments. Entries get no new ones from half of a rule's
    /// age on, so a flush serves for a quarter of it, and another quarter allows for clock skew.
    private func flushIfNeeded(_ rules: AgeRules, _ tenants: [String]) throws {
        let editing = tenants.flatMap { tenant in
            rules.due(tenant).filter { !$0.onlyDrops }.map { (tenant, $0) }
        }
        let isNeeded = editing.contains { tenant, rewrite in
            let start = rules.withProgress(of: rewrite.fingerprint, tenant) { $0.flushedUntil }
            if start >= rewrite.time.end { return false }
            let days = store.cluster.segments.tenants[tenant] ?? []
            let segments = days.records(from: start, through: rewrite.time.end)
            return segments.contains { rewrite.time.contains($0.lastTime) }
        }
        guard isNeeded else { return }
        try flushAllNodes()
        for (tenant, rewrite) in editing {
            let end = rewrite.time.end.saturatingAdd(rewrite.age / 4)
            rules.withProgress(of: rewrite.fingerprint, tenant) { $0.flushedUntil = end }
        }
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
            var time = rewrite.time
            if !rewrite.onlyDrops { time.end = min(time.end, progress.flushedUntil) }
            return RewriteJob(
                name: rewrite.fingerprint, examined: progress.examined, time: time,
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
