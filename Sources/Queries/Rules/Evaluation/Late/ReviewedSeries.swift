import LogModel

/// The periods of one series that an ``AlertReview`` has dealt with.
struct ReviewedSeries: Equatable, Sendable {
    typealias Period = AlertPeriod

    /// What one review has found for the series.
    struct Evidence {
        var rule: CompiledRule
        var tick: LateTick
        /// The first step that is reviewed.
        var start: Timestamp
        /// The last step that the alert's state reflects, unless it is in review.
        var previous: Timestamp
        /// The steps at which the condition is known to hold, in ascending order.
        var points: [Timeline.Point] = []
        var debt: Coverage.Debt?
        /// Set in a group with a fixed `max_lateness`.
        var windows: LateWindows?
        /// The ``Loss/steps``, and those whose query has failed, in ascending order.
        var lost: [ClosedRange<Timestamp>]

        var firstUndecided: Timestamp { debt?.step ?? tick.time + tick.interval }

        /// Returns the step at which an alert resolves unless its condition holds again.
        func end(of period: Period) -> Timestamp {
            let due = (period.last + tick.interval).saturatingAdd(rule.rule.keepFiringTime)
            var end = tick.step(from: max(due, start))
            for steps in lost where steps.contains(end) && period.first <= steps.lowerBound {
                end = tick.step(from: steps.upperBound.saturatingAdd(1))
            }
            return end
        }

        func isOver(_ period: Period) -> Bool {
            let end = end(of: period)
            return end < firstUndecided && windows?.hasEnded(period, at: end) != false
        }

        /// Returns a test for the steps at which a result of the query makes an alert.
        func trustedSteps(of series: Labels) -> (Timestamp) -> Bool {
            let hasArrived = tick.trustedSteps(of: series, rule)
            return { hasArrived($0) && windows?.isTrusted($0) != false }
        }

        func isLost(_ step: Timestamp) -> Bool { lost.contains { $0.contains(step) } }
    }

    /// The series' alert after a review.
    struct Verdict {
        var isFiring: Bool
        /// The last one is the alert's own. With several, receivers are told even if it was firing.
        var periods: [Period]
        /// Nil: the alert keeps its value and annotations.
        var point: Timeline.Point?
        /// Why it is undecided.
        var reason: String?
    }

    /// If more periods wait, or with a fixed `max_lateness`, one alert announces all of them.
    private static let queueMax = 3
    /// An alert about the past fires for five evaluations or this long, so that an Alertmanager
    /// passes it on before it resolves.
    private static let firingTimeMax: Int64 = 60 * .nanosecondsPerSecond

    /// Those that were notified or muted.
    var closed: [Period] = []
    /// That of the firing alert, while the rule is in review.
    var open: Period?
    /// The first decided step that the next review needs again. It is not stored.
    private(set) var waitingSince: Timestamp?

    func isClosed(_ step: Timestamp) -> Bool { closed.contains { $0.contains(step) } }

    /// Keeps the steps of old lines from being announced.
    mutating func mute(_ points: [Timeline.Point], interval: Int64) {
        let unknown = points.filter { !isClosed($0.time) }
        closed += Period.all(in: unknown, of: nil, interval: interval)
    }

    /// Changes the alert's state at most once, so that receivers are told of each change.
    ///
    /// - Returns: nil if the series has no alert now.
    mutating func update(_ alert: Alert?, _ evidence: Evidence) -> Verdict? {
        let own = alert.flatMap { period(of: $0, evidence) }
        if let alert, let own, alert.state == .firing { return updateFiring(alert, own, evidence) }
        open = nil
        let (due, streak) = findUnknown(pendingSince: alert?.activeAt, after: own, evidence)
        waitingSince = due.first?.first
        let isQueued = due.count <= Self.queueMax && !evidence.tick.hasFixedLateness
        if !due.isEmpty { return fire(isQueued ? [due[0]] : due, evidence) }
        guard let streak else { return nil }
        let point = evidence.points.last { $0.time == streak.last }
        return Verdict(
            isFiring: false, periods: [streak], point: point, reason: Self.reason(streak, evidence))
    }

    /// Returns the steps of an alert that the review takes as given.
    func period(of alert: Alert, _ evidence: Evidence) -> Period? {
        let interval = evidence.tick.interval
        guard alert.state == .firing else {
            let beforeStart = Period(first: alert.activeAt, last: evidence.start - interval)
            return alert.activeAt < evidence.start ? beforeStart : nil
        }
        let lastEvaluated = max(evidence.previous, alert.firedAt ?? .min)
        let lastHeld = alert.missingSince?.saturatingSubtract(interval) ?? lastEvaluated
        let last = min(lastHeld, evidence.tick.time - interval)
        return open ?? Period(first: min(alert.activeAt, last), last: last)
    }

    private mutating func fire(_ periods: [Period], _ evidence: Evidence) -> Verdict {
        let own = periods[periods.count - 1]
        closed += periods.dropLast()
        open = own
        let points = evidence.points.filter { (periods[0].first...own.last).contains($0.time) }
        let sign: Double = evidence.rule.meaning.threshold?.isAbove == false ? -1 : 1
        let peak = points.max { sign * $0.value < sign * $1.value }
        let point = own.last == evidence.tick.time ? points.last : peak
        return Verdict(
            isFiring: true, periods: periods, point: point, reason: Self.reason(own, evidence))
    }

    private mutating func updateFiring(_ alert: Alert, _ known: Period, _ evidence: Evidence)
        -> Verdict?
    {
        let tick = evidence.tick
        var own = known
        var newest: Timeline.Point?
        for point in evidence.points
        where point.time > own.last && point.time <= evidence.end(of: own) {
            own.last = point.time
            newest = point
        }
        open = own
        let (due, streak) = findUnknown(pendingSince: nil, evidence)
        waitingSince = (due.first ?? streak)?.first
        let verdict = Verdict(
            isFiring: true, periods: [own], point: newest, reason: Self.reason(own, evidence))
        // Missing files may keep a period open for long, which must not hide the others.
        let others = tick.hasFixedLateness ? due : []
        guard evidence.isOver(own) || others.contains(where: { $0.first > own.last }) else {
            return others.isEmpty ? verdict : fire(others + [own], evidence)
        }

        let end = evidence.end(of: own)
        let firingTime = tick.time.saturatingSubtract(alert.firedAt ?? .min)
        let isBrief = firingTime < min(5 * tick.interval, Self.firingTimeMax)
        if isBrief, alert.namesPeriod, due.allSatisfy(evidence.isOver) {
            waitingSince = min(waitingSince ?? end, end)
            return verdict
        }
        closed.append(Period(first: own.first, last: max(own.last, end - tick.interval)))
        open = nil
        return nil
    }

    /// Returns the periods that nobody was told of, and the first streak that may become one.
    private mutating func findUnknown(
        pendingSince: Timestamp?, after earlier: Period? = nil, _ evidence: Evidence
    ) -> (due: [Period], streak: Period?) {
        let tick = evidence.tick
        let known = closed + [open].compactMap(\.self)
        let points = evidence.points.filter { point in
            // As in an ordinary evaluation, the present is never muted, unless all lines count as late.
            let isLive =
                open == nil && point.time >= pendingSince ?? tick.time && !tick.hasFixedLateness
            return isLive || !known.contains { $0.contains(point.time) }
        }
        var due: [Period] = []
        for period in Period.all(
            in: points, of: evidence.rule.rule, interval: tick.interval, after: earlier)
        {
            if known.contains(where: { Self.isPart(period, of: $0, evidence) }) {
                closed.append(period)
            } else if mayJoin(period, evidence) {
                continue
            } else if !Self.isExplainedByLoss(period, evidence) {
                due.append(period)
            } else if evidence.isOver(period) {
                // The evidence of the loss expires.
                closed.append(period)
            }
        }
        let streaks = Period.all(in: points, of: nil, interval: tick.interval, after: earlier)
        return (due, streaks.first { $0.last + tick.interval >= evidence.firstUndecided })
    }

    /// Whether late lines have only made a known period longer. One that goes on needs an alert.
    private static func isPart(_ period: Period, of known: Period, _ evidence: Evidence) -> Bool {
        if period.last < known.first {
            return known.first <= min(evidence.end(of: period), evidence.tick.time)
        }
        let isPast = evidence.isOver(period) || evidence.windows?.hasLines(after: period) == true
        return period.first - evidence.tick.interval <= known.last && isPast
    }

    /// Whether the period waits for lines that may join it to its known neighbours.
    private func mayJoin(_ period: Period, _ evidence: Evidence) -> Bool {
        guard let windows = evidence.windows else { return false }
        let known = closed + [open].compactMap(\.self)
        if let next = known.map(\.first).filter({ $0 > period.last }).min(),
            windows.mayJoin(period, across: evidence.end(of: period), next)
        {
            return true
        }
        let earlier = known.filter { $0.last < period.first }
        guard let previous = earlier.max(by: { $0.last < $1.last }) else { return false }
        // A closed period includes its `keep_firing_for`.
        let end =
            previous == open ? evidence.end(of: previous) : previous.last + evidence.tick.interval
        return windows.mayJoin(period, across: end, period.first)
    }

    private static func isExplainedByLoss(_ period: Period, _ evidence: Evidence) -> Bool {
        guard !evidence.lost.isEmpty, evidence.rule.firesOnSilence else { return false }
        let dueAt = period.first.saturatingAdd(evidence.rule.rule.pendingTime)
        return evidence.points.allSatisfy {
            $0.time < dueAt || $0.time > period.last || evidence.isLost($0.time)
        }
    }

    private static func reason(_ period: Period, _ evidence: Evidence) -> String? {
        let tick = evidence.tick
        guard period.last < tick.time, !evidence.isOver(period) else { return nil }
        guard let debt = evidence.debt else {
            return evidence.isLost(tick.time) ? Loss.reason : nil
        }
        let holdsInNewestLines = debt.isLate && period.last + tick.interval >= debt.step
        return holdsInNewestLines ? nil : debt.reason
    }
}
