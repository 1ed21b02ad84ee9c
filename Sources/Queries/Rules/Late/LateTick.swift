import LogModel
import LogQL
import LogScan
import LokiAPI

/// One evaluation of a group with `max_lateness`.
struct LateTick: Sendable {
    /// Logs, series and alert history change independently of each other, so a rule watches only
    /// the kinds that its selectors read.
    private typealias Kinds = Set<[InternalStream]>

    let time: Timestamp
    let group: RuleGroup
    let source: LateSource
    let evaluation: RuleEvaluation
    /// Read before any query of this evaluation.
    private var watched: [Kinds: (demand: RowDemand, history: SnapshotHistory?)] = [:]
    private var kinds = Kinds()

    var interval: Int64 { source.interval }
    var history: SnapshotHistory? { watched[kinds]?.history }

    /// Nil if the group is evaluated in the ordinary way, as in backtests and rule tests, whose
    /// lines are never late.
    init?(_ run: GroupRun, at time: Timestamp, _ evaluation: RuleEvaluation) async {
        guard let source = evaluation.late, !run.lateSelectors.isEmpty else { return nil }
        self.time = time
        self.source = source
        self.evaluation = evaluation
        group = run.group
        let rules = run.rules.map(\.compiled).filter {
            $0.rule.kind == .alert && !$0.selectors.isEmpty
        }
        for (kinds, rules) in Dictionary(grouping: rules, by: Self.kinds) {
            var seen: Set<[Matcher]> = []
            let selectors = rules.flatMap(\.selectors).filter { seen.insert($0).inserted }
            let demand = RowDemand(
                selections: selectors.map { RowDemand.Selection($0) }, in: .all, .lengths)
            watched[kinds] = (demand, await source.data.history(demand))
        }
    }

    private static func kinds(of rule: CompiledRule) -> Kinds {
        Set(rule.selectors.map(InternalStream.selected))
    }

    /// The same with the ``history`` of what a rule reads.
    func watching(_ rule: CompiledRule) -> LateTick {
        var tick = self
        tick.kinds = Self.kinds(of: rule)
        return tick
    }

    /// The steps that a new or changed rule finds in the stored logs: all but the current one, and
    /// those changed since it was loaded.
    /// Call it after the rule's queries, which may have seen lines that ``history`` lacks.
    ///
    /// - Parameter oldest: the rule reads no earlier lines.
    func historicSteps(readingFrom oldest: Timestamp) async -> ClosedRange<Timestamp> {
        let history =
            if let demand = watched[kinds]?.demand { await source.data.history(demand) } else {
                SnapshotHistory?.none
            }
        let changes = history?.changes(sinceMark: source.startMark) ?? [.all]
        let oldestArrival = changes.filter { $0.end > oldest }.map(\.start).min() ?? .max
        let firstChanged =
            oldestArrival == .min ? time : oldestArrival.saturatingAdd(group.queryOffset)
        return .min...min(time, firstChanged) - 1
    }
}
