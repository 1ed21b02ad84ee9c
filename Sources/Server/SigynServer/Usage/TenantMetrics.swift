import IngestRules
import LineRules
import LogModel
import ServerConfig
import Synchronization
import TenantData

/// The per-tenant series of `/metrics`. The first tenants that have data get their own, and keep them, so that counters never fall.
final class TenantMetrics: Sendable {
    private struct Counts {
        var ingestedBytes = 0
        var ingestedEntries = 0
        var queries = 0
        var blockedQueries = 0
        var queryBytes = 0
        var rules: [Rule: RuleCounts] = [:]
    }

    private struct Rule: Hashable {
        var name: String
        var action: String
    }

    private struct State {
        var tenants: [String: Counts] = [:]
        var others: Counts?
    }

    /// No tenant can have this name.
    private static let othersName = "@other"

    private let tenantsMax: Int
    private let state = Mutex(State())

    init(tenantsMax: Int) { self.tenantsMax = tenantsMax }

    /// Gives the largest tenants their series, as far as there is room.
    func admit(_ storedBytes: [String: Int]) {
        let bySize = storedBytes.sorted { ($0.value, $1.key) > ($1.value, $0.key) }
        for (tenant, _) in bySize { count(tenant, hasData: true) { _ in } }
    }

    func pushed(_ tenant: String, entries: Int, bytes: Int) {
        count(tenant, hasData: entries > 0) { counts in
            counts.ingestedEntries += entries
            counts.ingestedBytes += bytes
        }
    }

    func applied(_ rules: [IngestRuleSet.Effect], to tenant: String) {
        if rules.isEmpty { return }
        count(tenant, hasData: rules.contains { $0.counts.lines > 0 }) { counts in
            for rule in rules { counts.rules[Rule(name: rule.name, action: rule.kind.rawValue), default: RuleCounts()].add(rule.counts) }
        }
    }

    /// The bytes of a query over several tenants are divided evenly.
    func queried(_ tenants: [String], _ facts: QueryTrace.Facts) {
        for tenant in tenants {
            count(tenant, hasData: false) { counts in
                counts.queries += 1
                counts.blockedQueries += facts.isBlocked ? 1 : 0
                counts.queryBytes += facts.bytesRead / tenants.count
            }
        }
    }

    /// - Parameter hasData: otherwise anyone could use up the series by naming tenants.
    private func count(_ tenant: String, hasData: Bool, _ change: (inout Counts) -> Void) {
        state.withLock { state in
            if state.tenants[tenant] != nil || hasData && state.tenants.count < tenantsMax {
                change(&state.tenants[tenant, default: Counts()])
            } else {
                var others = state.others ?? Counts()
                change(&others)
                state.others = others
            }
        }
    }

    /// Writes the series of the tenants that the scraper may see.
    func write(to page: inout MetricsPage, for scope: AccessScope, usage: UsageKeeper, limits: TenantTable) {
        var stored = usage.storedBytes
        for tenant in usage.tenantsUsingQuota where stored[tenant] == nil { stored[tenant] = 0 }
        admit(stored)
        let state = state.withLock { $0 }
        let own = state.tenants.filter { scope.seesAll(of: $0.key) }.sorted { $0.key < $1.key }
        var all = own
        if let others = state.others, scope.identity.isUnrestricted { all.append((Self.othersName, others)) }
        stored[Self.othersName] = stored.reduce(0) { $0 + (state.tenants[$1.key] == nil ? $1.value : 0) }

        page.family("sigyn_tenant_ingested_bytes_total", .counter, "Bytes of lines and metadata stored, by tenant.")
        for (name, counts) in all { page.sample("sigyn_tenant_ingested_bytes_total", Double(counts.ingestedBytes), ["tenant": name]) }
        page.family("sigyn_tenant_ingested_entries_total", .counter, "Entries stored, by tenant.")
        for (name, counts) in all { page.sample("sigyn_tenant_ingested_entries_total", Double(counts.ingestedEntries), ["tenant": name]) }
        page.family("sigyn_tenant_queries_total", .counter, "Queries, including those of rules, by tenant.")
        for (name, counts) in all { page.sample("sigyn_tenant_queries_total", Double(counts.queries), ["tenant": name]) }
        page.family("sigyn_tenant_queries_blocked_total", .counter, "Queries rejected by blocked_queries, by tenant.")
        for (name, counts) in all { page.sample("sigyn_tenant_queries_blocked_total", Double(counts.blockedQueries), ["tenant": name]) }
        page.family("sigyn_tenant_query_bytes_total", .counter, "Bytes of lines read by queries, by tenant.")
        for (name, counts) in all { page.sample("sigyn_tenant_query_bytes_total", Double(counts.queryBytes), ["tenant": name]) }
        page.family("sigyn_tenant_stored_bytes", .gauge, "Stored bytes of a tenant's segments.")
        for (name, _) in all { page.sample("sigyn_tenant_stored_bytes", Double(stored[name] ?? 0), ["tenant": name]) }
        writeRules(of: all, to: &page)
        writeLimits(of: own.map { ($0.key, limits.limits(of: $0.key).limits) }, ledger: usage.ledger, to: &page)
    }

    private func writeRules(of tenants: [(key: String, value: Counts)], to page: inout MetricsPage) {
        let rows = tenants.flatMap { tenant, counts in
            counts.rules
                .sorted { ($0.key.name, $0.key.action) < ($1.key.name, $1.key.action) }
                .map { (tenant: tenant, rule: $0.key, counts: $0.value) }
        }
        page.family("sigyn_ingest_rule_lines_total", .counter, "Lines that an ingest rule has dropped or redacted.")
        for (tenant, rule, counts) in rows {
            page.sample(
                "sigyn_ingest_rule_lines_total", Double(counts.lines),
                ["tenant": tenant, "rule": rule.name, "action": rule.action])
        }
        page.family("sigyn_ingest_rule_bytes_total", .counter, "Bytes of the entries that an ingest rule has dropped or redacted.")
        for (tenant, rule, counts) in rows {
            page.sample(
                "sigyn_ingest_rule_bytes_total", Double(counts.bytes),
                ["tenant": tenant, "rule": rule.name, "action": rule.action])
        }
    }

    private func writeLimits(of tenants: [(name: String, limits: Config.Limits)], ledger: IngestionLedger, to page: inout MetricsPage) {
        page.family("sigyn_tenant_stored_limit_bytes", .gauge, "limits.max_stored_bytes of the tenants that have one.")
        for (name, limits) in tenants where limits.maxStoredBytes > 0 {
            page.sample("sigyn_tenant_stored_limit_bytes", Double(limits.maxStoredBytes), ["tenant": name])
        }
        let withQuota = tenants.filter { $0.limits.dailyIngestionQuota > 0 }
        page.family("sigyn_tenant_quota_bytes", .gauge, "limits.daily_ingestion_quota of the tenants that have one.")
        for (name, limits) in withQuota { page.sample("sigyn_tenant_quota_bytes", Double(limits.dailyIngestionQuota), ["tenant": name]) }
        page.family("sigyn_tenant_quota_used_bytes", .gauge, "Bytes that a tenant with a quota has pushed today (UTC), on all nodes.")
        for (name, _) in withQuota { page.sample("sigyn_tenant_quota_used_bytes", Double(ledger.usedBytes(of: name)), ["tenant": name]) }
    }
}
