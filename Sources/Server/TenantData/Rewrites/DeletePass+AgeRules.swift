import IngestRules
import LogCatalog
import LogModel
import LogSnapshots
import LogStorage
import Logging

extension DeletePass {
    /// After this time the pass ends, so that requests do not wait for a new rule's first run.
    private static let turn: Int64 = 30 * .nanosecondsPerSecond
    private static let countTimeout = Duration.seconds(5)

    func applyAgeRules(_ rules: AgeRules) {
        let end = requests.clock.monotonic() + Self.turn
        let hasTime = { requests.clock.monotonic() < end && !isStopping() }
        let tenants = store.cluster.segments.tenants.keys.filter { !rules.configured($0).isEmpty }
        for tenant in tenants.shuffled() where store.cluster.work.isOurs(tenant) && hasTime() {
            logging(tenant) { try announce(rules, tenant) }
            logging(tenant) { try apply(rules, tenant, while: hasTime) }
        }
        if !hasTime() { requests.wake() }
    }

    private func apply(_ rules: AgeRules, _ tenant: String, while hasTime: () -> Bool) throws {
        let first = try jobs(rules, tenant)
        let segments = (store.cluster.segments.tenants[tenant] ?? []).lazy.flatMap(\.records)
        guard first.contains(where: { segments.contains(where: $0.needs) }) else { return }
        let finished = try sweep(tenant, jobs: { hasTime() ? try jobs(rules, tenant) : [] }, changed: {})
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

    /// Logs once what waiting rules will change. The server's log has no lines, so no examples either.
    private func announce(_ rules: AgeRules, _ tenant: String) throws {
        for (rewrite, isInForce) in rules.status(of: tenant) {
            let wasAnnounced = rules.withProgress(of: rewrite.fingerprint, tenant) {
                exchange(&$0.isAnnounced, with: true)
            }
            if wasAnnounced || isInForce { continue }
            let snapshot = store.snapshot(tenant: tenant)
            let effect = try RewriteEffect(of: rewrite, on: snapshot, deadline: .now + Self.countTimeout)
            let bound = effect.isComplete ? "" : "at least "
            log.warning(
                "ingest rules will change stored lines once all nodes have had them for retention.grace_period",
                metadata: [
                    "tenant": "\(tenant)",
                    "rules": "\(rewrite.rules.map(\.name).joined(separator: ","))",
                    "removed_lines": "\(bound)\(effect.removedLines)",
                    "masked_lines": "\(bound)\(effect.maskedLines)",
                    "saved_bytes": "\(effect.savedBytes)",
                    "remedy": "see `logq usage age-rules`; correct them, or run `sigyn retention confirm`",
                ])
        }
    }
}
