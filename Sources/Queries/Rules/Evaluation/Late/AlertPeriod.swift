import LogModel
import LokiAPI

/// Steps in which a rule's condition holds, from the one at which an alert becomes pending.
struct AlertPeriod: Equatable, Sendable {
    static let startAnnotation = "sigyn_period_start"

    var first: Timestamp
    var last: Timestamp

    func contains(_ step: Timestamp) -> Bool { first <= step && step <= last }

    /// Applies `for` and `keep_firing_for` as ``ActiveAlerts`` does to consecutive evaluations.
    ///
    /// - Parameters:
    ///   - points: the steps at which the query returns the series, in ascending order.
    ///   - rule: nil returns the *streaks*, which are the runs of consecutive steps.
    ///   - earlier: the streak of an alert that is pending before them.
    static func all(
        in points: [Timeline.Point], of rule: Rule?, interval: Int64, after earlier: Self? = nil
    ) -> [Self] {
        let keepFiringTime = rule?.keepFiringTime ?? 0
        var periods = earlier.flatMap { rule == nil ? [$0] : nil } ?? []
        var streak = earlier
        for point in points {
            if let last = periods.last?.last, point.time - last - 2 * interval < keepFiringTime,
                keepFiringTime > 0 || point.time - last == interval
            {
                periods[periods.count - 1].last = point.time
                continue
            }
            let first = streak.flatMap { point.time - $0.last == interval ? $0.first : nil }
            let current = Self(first: first ?? point.time, last: point.time)
            if point.time - current.first >= rule?.pendingTime ?? 0 { periods.append(current) }
            streak = current
        }
        return periods
    }

    static func text(_ time: Timestamp) -> String {
        RFC3339.text(time - time % .nanosecondsPerSecond)
    }
}

extension Alert {
    /// Of more periods, only the first start and the last end are named.
    private static let listedPeriodsMax = 10

    var namesPeriod: Bool { annotation(AlertPeriod.startAnnotation) != nil }

    /// Adds the annotations that give the times of the periods' lines.
    mutating func name(_ periods: [AlertPeriod], of rule: CompiledRule, _ tick: LateTick) {
        let delay = tick.delay(of: rule)
        let lead = delay.saturatingAdd(rule.recentRange)
        let starts = periods.map { AlertPeriod.text($0.first.saturatingSubtract(lead)) }
        let ends = periods.map { AlertPeriod.text($0.last.saturatingSubtract(delay)) }
        annotate(AlertPeriod.startAnnotation, starts.first)
        annotate("sigyn_period_end", ends.last)
        guard (2...Self.listedPeriodsMax).contains(periods.count) else { return }
        let list = zip(starts, ends).map { "\($0) to \($1)" }
        annotate("sigyn_periods", list.joined(separator: ", "))
    }
}
