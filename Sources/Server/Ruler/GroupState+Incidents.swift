import LogModel
import Rules

extension GroupState {
    /// How long the alerts of one evaluation wait for the causes that decide on their incidents.
    private static let causeWait: Int64 = 5 * .nanosecondsPerSecond

    /// Gives an incident to the alerts that have begun to fire, and to the events that belong to one.
    func assignIncidents(in draft: inout Draft, at time: Timestamp, interval: Int64) async {
        let reader = quotes
        let others = planner(at: time, interval: interval).otherMembers
        let deadline = (reader?.clock.monotonic() ?? 0) + Self.causeWait
        var run = draft.run
        await IncidentAssignment.assign(
            &run, events: &draft.output.events, others: others, at: time
        ) { await reader?.causes(of: $0, until: deadline) ?? [:] }
        draft.run = run
    }
}

extension QuoteReader {
    /// After a failure or the deadline, the lack of errors proves nothing, so such a cause is left out.
    fileprivate func causes(
        of queries: [CauseQuery], until deadline: Int64
    ) async -> [CauseQuery: Cause] {
        let notices = queries.map { query in
            var notice = AlertNotice(
                labels: Labels(), annotations: [], value: 0, startsAt: 0, endsAt: 0,
                isResolved: false)
            notice.causeQuery = query
            return notice
        }
        let lookup = QuoteLookup(notices, in: logs)
        await lookup.run(nanoseconds: max(0, deadline - clock.monotonic()))
        var causes: [CauseQuery: Cause] = [:]
        for (query, var notice) in zip(queries, notices) {
            lookup.apply(to: &notice)
            guard let cause = notice.cause else { continue }
            if !cause.isIncomplete || !cause.errors.isEmpty { causes[query] = cause }
        }
        return causes
    }
}
