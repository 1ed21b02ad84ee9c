import LogModel
import LogQL
import LogScan

/// One evaluation of a group with `max_lateness`.
struct LateTick: Sendable {
    let time: Timestamp
    let group: RuleGroup
    let source: LateSource
    let evaluation: RuleEvaluation
    /// Read before any query of this evaluation.
    let history: SnapshotHistory?
    private let demand: RowDemand

    var interval: Int64 { source.interval }

    /// Nil if the group is evaluated in the ordinary way, as in backtests and rule tests, whose lines are never late.
    init?(_ run: GroupRun, at time: Timestamp, _ evaluation: RuleEvaluation) async {
        let selectors = run.lateSelectors
        guard let source = evaluation.late, !selectors.isEmpty else { return nil }
        self.time = time
        self.source = source
        self.evaluation = evaluation
        group = run.group
        demand = RowDemand(selections: selectors.map { RowDemand.Selection($0) }, in: .all, .lengths)
        history = await source.data.history(demand)
    }

    /// The steps that a new or changed rule finds in the stored logs: all but the current one, and those changed since it was loaded.
    /// Call it after the rule's queries, which may have seen lines that ``history`` lacks.
    func historicSteps() async -> ClosedRange<Timestamp> {
        let oldestArrival = await source.data.history(demand)?.arrivals.oldest(since: source.startMark) ?? .min
        let firstChanged = oldestArrival == .min ? time : oldestArrival.saturatingAdd(group.queryOffset)
        return .min...min(time, firstChanged) - 1
    }
}
