import LogModel
import LogQL

/// Applies a rule's ``Baseline`` to the steps of a review, in the order of ordinary evaluations.
struct BaselineReview: Sendable {
    private typealias Period = AlertPeriod

    /// Up to this many steps are instant queries.
    private static let instantStepsMax: Int64 = 4
    private static let rangeStepsMax = 720

    private var baseline: Baseline
    /// By series and step, the values that have started no alert. Chronic errors have one at every step.
    private var ordinary: [Labels: [Timestamp: Double]] = [:]
    /// The series that the current review has yet to judge, and the range queries that they share.
    private var remaining: Set<Labels> = []
    private var batched: RuleEvaluation?

    init(_ baseline: Baseline) { self.baseline = baseline }

    /// Begins a review, which calls ``points(of:_:alert:_:)`` for each of these series.
    mutating func keep(_ series: Set<Labels>, from start: Timestamp) {
        ordinary = ordinary.filter { series.contains($0.key) }.mapValues {
            $0.filter { $0.key >= start }
        }
        baseline.keep(series)
        remaining = series
        batched = nil
    }

    /// Returns the points at which a series is unusual, except in the periods that are known.
    mutating func points(
        of labels: Labels, _ series: ReviewedSeries, alert: Alert?,
        _ evidence: ReviewedSeries.Evidence
    ) async throws(RuleRun.Failure) -> [Timeline.Point] {
        let tick = evidence.tick
        let offset = tick.group.queryOffset
        let samples = Dictionary(evidence.points.map { ($0.time, $0.value) }) { first, _ in first }
        let counts = evidence.trustedSteps(of: labels)
        let steps = stride(from: evidence.start, through: tick.time, by: Int(tick.interval)).filter(
            counts)
        let last = steps.last ?? tick.time
        let batched = self.batched ?? Self.batching(tick, from: evidence.start)
        self.batched = batched
        defer { finish(labels) }
        let own = alert.flatMap { series.period(of: $0, evidence) }
        var current = own.flatMap { $0.last < evidence.start ? $0 : nil }
        var value = alert?.value ?? 0
        var points: [Timeline.Point] = []
        for step in steps {
            if own?.contains(step) == true {
                current = own
                continue
            }
            if current == nil {
                let isKnown = step < tick.time && series.isClosed(step)
                guard !isKnown, let sample = samples[step], ordinary[labels]?[step] != sample else {
                    continue
                }
            }
            let open = current.map {
                Baseline.Open(since: $0.first.saturatingSubtract(offset), value: value)
            }
            let evaluation =
                (last - step) / tick.interval < Self.instantStepsMax ? tick.evaluation : batched
            let time = step.saturatingSubtract(offset)
            if let found = try await baseline.sample(
                of: labels, value: samples[step], at: time, open: open, evaluation)?.value
            {
                value = found
                current = Period(first: current?.first ?? step, last: step)
                points.append(Timeline.Point(time: step, value: found, since: tick.time))
            } else if let period = current {
                let isFiring =
                    period.last.saturatingSubtract(period.first) >= evidence.rule.rule.pendingTime
                if !isFiring || step >= evidence.end(of: period) { current = nil }
            } else {
                ordinary[labels, default: [:]][step] = samples[step]
            }
        }
        return points
    }

    private mutating func finish(_ series: Labels) {
        remaining.remove(series)
        guard remaining.isEmpty else { return }
        batched = nil
        baseline.forgetPresent()
    }

    /// Returns an evaluation that answers the queries of the steps from range queries.
    private static func batching(_ tick: LateTick, from first: Timestamp) -> RuleEvaluation {
        let offset = tick.group.queryOffset
        let results = StepResults(
            step: tick.interval, end: tick.time.saturatingSubtract(offset), stepsMax: rangeStepsMax,
            query: tick.source.data.range)
        var evaluation = tick.evaluation
        evaluation.query = { [instant = evaluation.query] metric, time in
            guard time >= first.saturatingSubtract(offset) else {
                return await instant(metric, time)
            }
            let result = await results.result(metric, at: time)
            return results.failure.map { .unavailable("\($0)") } ?? result
        }
        return evaluation
    }
}
