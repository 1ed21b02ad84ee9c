import APIParameters
import HTTPServer
import HTTPTypes
import IngestRules
import LogCatalog
import LogModel
import LogScan
import LokiAPI
import Rules
import ServerConfig
import ServerSupport
import SigynAPI
import TenantData
import WorkScheduling

/// Redaction requests, which ``DeleteRoutes`` lists and cancels, and the effect of rules with `after`.
enum RewriteRoutes {
    static let all = [
        Route("/sigyn/api/v1/redact", [.post], .admin) { try await create($0) },
        Route("/sigyn/api/v1/redact/preview", [.post], .query) { try await preview($0) },
        Route("/sigyn/api/v1/ingest_rules/by_age", [.get], .query) { try await ageRules($0) },
    ].auditingChanges(as: .delete)

    private static let countTimeoutMax: Int64 = 20 * .nanosecondsPerSecond

    private static func create(_ call: Call) async throws -> Reply {
        let (services, tenant) = try DeleteRoutes.enabled(call)
        try services.requireActive(to: "redact lines")
        let redaction = try await redaction(call)
        let policy = call.scope.streams(of: tenant)
        let notes = try redaction.notes()
        let id = try await services.deletes.create(redaction, tenant: tenant, within: policy)
        call.trace.update { $0.object = id }
        return .json(try RedactionReceipt(id: id, notes: notes).json())
    }

    private static func preview(_ call: Call) async throws -> Reply {
        let redaction = try await redaction(call)
        let demand = RowDemand(redaction.matchers, in: redaction.rewrite.time, .lines)
        var report = try await effect(of: redaction.rewrite, demand, call, shares: 1)
        report.notes = try redaction.notes()
        return .json(try report.json())
    }

    /// The search is named `selector`, because the audit log records a `query` as it was sent.
    private static func redaction(_ call: Call) async throws -> Redaction {
        let (services, tenant) = try DeleteRoutes.enabled(call)
        let form = try call.form()
        guard let selector = form["selector"] else { throw APIError(400, "selector not set\n") }
        var range = form
        range.append("query", selector)
        let now = services.clock.now()
        let limited = try DeleteParameters(exact: range, newest: .max)
            .limited(to: call.scope, tenant: tenant, now: now)
        // Pushes may be so far ahead.
        let newest = now.saturatingAdd(call.scope.limits.push.creationGracePeriod)
        let time = TimeRange(start: limited.start, end: min(limited.end, newest) + 1)
        if time.isEmpty { throw APIError(400, "cannot redact in the future: use an ingest rule\n") }
        let redaction = try Redaction(form, selector: limited.query, time: time)
        call.trace.update { facts in
            facts.query = redaction.summary
            facts.range = time
        }
        let snapshot = try await snapshot(RowDemand(redaction.matchers, in: time, .streams), call)
        try await Blocking.runUnderBudget { try redaction.checkLabels(in: snapshot) }.get()
        return redaction
    }

    private static func ageRules(_ call: Call) async throws -> Reply {
        let tenant = try call.tenant()
        let all = try call.ready().ageRules.status(of: tenant)
        var list = AgeRuleList()
        for (rewrite, isInForce) in all {
            let demand = RowDemand([], in: rewrite.time, .lines)
            var row = try await effect(of: rewrite, demand, call, shares: all.count)
            row.after = DurationText.prometheus(rewrite.age)
            row.rules = rewrite.rules.map(\.name)
            row.status = isInForce ? "active" : "waiting"
            list.ages.append(row)
        }
        return .json(try list.json())
    }

    /// - Parameter shares: the number of counts that share the request's time.
    private static func effect(of rewrite: Rewrite, _ demand: RowDemand, _ call: Call, shares: Int)
        async throws -> EffectReport
    {
        let hasHidden = try call.ready().deletes.hidesUnmaskedEntries(
            of: call.tenant(), in: rewrite.time)
        let snapshot = try await snapshot(demand, call)
        let timeout =
            min(countTimeoutMax, (call.work.budget.nanosecondsLeft ?? .max) / 2) / Int64(shares)
        var report = try EffectReport(
            of: rewrite, on: snapshot, deadline: .now + .nanoseconds(timeout))
        report.hidden = hasHidden
        if hasHidden { report.complete = false }
        return report
    }

    private static func snapshot(_ demand: RowDemand, _ call: Call) async throws -> any LogSnapshot
    {
        let scope = call.scope.forAdministration
        return try await call.ready().source.data(in: scope, for: demand, countsAsQueried: false)
            .snapshot
    }
}
