import LogModel
import LogQL
import LogScan
import LokiAPI

/// One live evaluation of a group, with what has arrived and what is missing.
struct LateTick: Sendable {
    /// Logs, series and alert history change independently of each other, so a rule watches only
    /// the kinds that its selectors read.
    private typealias Kinds = Set<[InternalStream]>

    private struct Reading: Hashable {
        var selectors: [[Matcher]]
        var windows: SourceEvidence.Windows
    }

    let time: Timestamp
    /// The time of the group's last evaluation.
    let previous: Timestamp?
    let group: RuleGroup
    let source: LateSource
    let evaluation: RuleEvaluation
    /// Read before any query of this evaluation.
    private var watched: [Kinds: (demand: RowDemand, history: SnapshotHistory?)] = [:]
    private var coverages: [Coverage] = []
    private var kinds = Kinds()
    var coverage = Coverage()
    /// Whether the rule reads lines, and its group has a duration in `max_lateness`.
    private(set) var hasFixedLateness = false
    /// Since when current lines arrive beside a backlog that a retry should have delivered by now.
    var lastingBacklogSince: Timestamp?

    var interval: Int64 { source.interval }
    var history: SnapshotHistory? { watched[kinds]?.history }

    /// Nil in backtests and rule tests, whose lines are never late.
    init?(_ run: GroupRun, at time: Timestamp, _ evaluation: RuleEvaluation) async {
        guard let source = evaluation.late else { return nil }
        self.time = time
        self.source = source
        self.evaluation = evaluation
        group = run.group
        previous = run.lastTime
        coverages = await readCoverages(of: run.rules)
        let rules = zip(run.rules, coverages).filter(needsHistory).map(\.0.compiled)
        for (kinds, rules) in Dictionary(grouping: rules, by: Self.kinds) {
            var seen: Set<[Matcher]> = []
            let selectors = rules.flatMap(\.selectors).filter { seen.insert($0).inserted }
            let demand = RowDemand(
                selections: selectors.map { RowDemand.Selection($0) }, in: .all, .lengths)
            watched[kinds] = (demand, await source.data.history(demand))
        }
    }

    private func readCoverages(of runs: [RuleRun]) async -> [Coverage] {
        var known: [Reading: SourceEvidence] = [:]
        var coverages: [Coverage] = []
        for run in runs {
            let rule = run.compiled
            // A recorded series may wait for the lines of any stream.
            let selectors = rule.readsSeries ? [[]] : rule.selectors
            let windows = SourceEvidence.Windows(
                shortest: rule.shortestRange, lookback: lookback(of: rule))
            let reading = Reading(selectors: selectors, windows: windows)
            if known[reading] == nil && !selectors.isEmpty && run.kind.timing != .arrivals {
                known[reading] = await source.data.sources(selectors, windows)
            }
            var evidence = known[reading] ?? SourceEvidence()
            evidence.late = awaitedStreams(of: run, among: evidence.late)
            coverages.append(Coverage(evidence, for: rule, self))
        }
        return coverages
    }

    private func awaitedStreams(of run: RuleRun, among found: [SourceEvidence.LateStream])
        -> [SourceEvidence.LateStream]
    {
        let rule = run.compiled
        guard measuresLateness(of: rule) else { return [] }
        var late = found
        if rule.readsSeries {
            let maySelect = rule.streamTest
            late = (late + source.unwrittenSeries()).filter { maySelect($0.stream) }
        }
        // A longer delay would hold back samples, and still leave them incomplete.
        return run.reviewsSteps ? late : late.filter { $0.lateness <= limit }
    }

    private func needsHistory(_ run: RuleRun, _ coverage: Coverage) -> Bool {
        let rule = run.compiled
        guard run.kind.timing != .arrivals, !rule.selectors.isEmpty else { return false }
        if group.maxLateness > 0 || measuresLateness(of: rule) { return true }
        guard case .reviewedSteps(let isInReview) = run.kind.timing else { return false }
        return coverage.hasBacklog || !coverage.outages.isEmpty || isInReview
    }

    private static func kinds(of rule: CompiledRule) -> Kinds {
        Set(rule.selectors.map(InternalStream.selected))
    }

    /// The same with the ``history`` and ``coverage`` of what a rule reads.
    func watching(_ rule: CompiledRule, number: Int) -> LateTick {
        var tick = self
        tick.kinds = Self.kinds(of: rule)
        tick.coverage = coverages[number]
        tick.hasFixedLateness = group.maxLateness > 0 && !rule.selectors.isEmpty
        return tick
    }

    /// Returns the first step that is no history to a new or changed rule: the current one, or one
    /// that has changed since the rule was loaded.
    /// Call it after the rule's queries, which may have seen lines that ``history`` lacks.
    ///
    /// - Parameter oldest: the rule reads no earlier lines.
    func firstNewStep(readingFrom oldest: Timestamp) async -> Timestamp {
        let history =
            if let demand = watched[kinds]?.demand { await source.data.history(demand) } else {
                SnapshotHistory?.none
            }
        let changes = history?.changes(sinceMark: source.startMark) ?? [.all]
        let oldestArrival = changes.filter { $0.end > oldest }.map(\.start).min() ?? .max
        let firstChanged =
            oldestArrival == .min ? time : oldestArrival.saturatingAdd(group.queryOffset)
        return min(time, firstChanged)
    }
}
