import LogEngine
import LogModel
import LogQL
import LogScan

/// What an event rule knows of the alerts with which its errors may share an incident.
public struct IncidentOutlook: Sendable {
    /// An alert has just become pending.
    let isForming: Bool
    let open: [IncidentMembership]

    /// Returns nil if no rule can detect an outage, or no receiver is told of incidents.
    ///
    /// - Parameter runs: the tenant's groups.
    public init?(_ runs: [GroupRun], _ routes: AlertRoutes, at now: Timestamp) {
        let rules = runs.flatMap(\.rules).filter(\.compiled.measuresHealth)
        let alerting = rules.filter { $0.kind.rule.kind == .alert && $0.kind.status.isNotifying }
        guard !alerting.isEmpty, routes.direct.contains(where: \.gathersMembers) else { return nil }
        isForming = alerting.flatMap(\.kind.book.alerts.values).contains {
            $0.state == .pending && $0.activeAt.isWithin(IncidentMembership.forming, of: now)
        }
        let incidents = OngoingIncident.all(of: runs.flatMap(\.incidentMembers))
        open = incidents.filter(\.isOutage).map(\.membership)
    }
}

/// Delays errors that may be the beginning of an outage, until its alert has had time to fire.
///
/// It has no state: a held error stays unread in the ledger, and is found again.
struct ErrorHold {
    /// The rule's selector.
    let matchers: [Matcher]
    let step: RuleStep

    /// Returns the news that need not wait. The errors of one service are released together.
    ///
    /// - Parameter followers: are sent with their leaders, so an outage of their service holds
    ///   those too.
    func released(of news: [ErrorNews], followers: [ErrorNews], _ ledger: inout ErrorLedger) async
        -> [ErrorNews]
    {
        if news.isEmpty { return [] }
        let byService = [news, followers].map {
            Dictionary(grouping: $0.map(\.sighting), by: \.latest.key.service)
        }
        let services = await heldServices(
            among: byService[0].merging(byService[1]) { own, _ in own })
        if services.isEmpty { return news }
        let held = news.map(\.sighting).filter { services.contains($0.latest.key.service) }
        let times = held.map { TimeRange(first: $0.first, last: $0.last) }
        ledger.position.setUnread(ledger.position.unread + times)
        return news.filter { !services.contains($0.sighting.latest.key.service) }
    }

    /// Returns the services whose errors wait.
    private func heldServices(among errors: [String: [ErrorSighting]]) async -> Set<String> {
        let now = step.evaluation.clock.now()
        let recent = errors.compactMapValues { $0.map(\.first).min() }.filter {
            $0.value.isWithin(IncidentMembership.forming, of: now)
        }
        guard !recent.isEmpty, let outlook = step.evaluation.incidentOutlook() else { return [] }
        let unclaimed = recent.filter { _, start in
            !outlook.open.contains { $0.began(withErrorAt: start) }
        }
        if outlook.isForming || unclaimed.isEmpty { return Set(unclaimed.keys) }
        let failures = await failureCounts(at: now)
        // The requests that an error fails may be those of a proxy.
        if failures.values.contains(where: { $0 >= Excess.countMin }) { return Set(unclaimed.keys) }
        // A service without requests is judged by its errors.
        let suspected = unclaimed.filter { service, start in
            let count = errors[service, default: []].reduce(0) { $0 + $1.count }
            // Rarer failures cannot raise an alert in time, unless they have only just begun.
            let failuresMin = start.isWithin(Onset.lead, of: now) ? 1 : Excess.countMin / 2
            return failures[service] ?? 0 >= failuresMin || Double(count) >= Excess.countMin
        }
        // A database has no requests, but its error begins with that of its client.
        let held = unclaimed.filter { _, start in
            suspected.values.contains { $0.isWithin(Onset.lead, of: start) }
        }
        return Set(held.keys)
    }

    /// Counts the last minute's failed requests and jobs by service. A failed query finds none.
    private func failureCounts(at now: Timestamp) async -> [String: Double] {
        let isFailure = Matcher(OutcomeLabel.result, .matches, "failed|abandoned")
        let lines = LogQuery(
            matchers: matchers, stages: [.outcomes, .labelFilter(.string(isFailure))])
        let range = DurationText.prometheus(IncidentMembership.together)
        let text = "sum by (\(ErrorLabel.service)) (count_over_time(\(lines) [\(range)]))"
        guard case .metric(let query)? = try? Query(parsing: text),
            case .samples(let samples) = await step.evaluation.query(query, now)
        else { return [:] }
        let counts = samples.map { ($0.labels[ErrorLabel.service] ?? "", $0.value) }
        return Dictionary(counts, uniquingKeysWith: +)
    }
}
