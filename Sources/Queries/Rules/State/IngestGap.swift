import LogModel
import LogQL

/// Lines that are missing because the server has rejected their pushes, or was not running.
public struct IngestGap: Sendable {
    /// Nil: any stream of the tenant.
    public var stream: Labels?
    /// It quotes nothing of the push. Nil: the server has just started and does not know yet, so an
    /// alert that was held before stays held.
    public var reason: String?
    /// For the downtime before this process, from the group's last evaluation to the start.
    public var downtime: TimeRange?

    public init(stream: Labels?, reason: String?) {
        self.stream = stream
        self.reason = reason
    }

    /// A brief restart loses too few lines to resolve an alert, but a hold continues through it.
    ///
    /// - Parameter range: the time for which the alert counts lines.
    fileprivate func affects(_ alert: Alert, range: Int64) -> Bool {
        guard let downtime else {
            return alert.series.pairs.allSatisfy { stream?[$0.name] ?? $0.value == $0.value }
        }
        let isHeld = alert.annotation(Alert.heldAnnotation) != nil
        if isHeld && alert.activeAt <= downtime.end { return true }
        let wasFiring = (alert.firedAt ?? .max) <= downtime.start
        return wasFiring && downtime.end - downtime.start >= range / 10
    }
}

extension CompiledRule {
    /// After pushes are accepted again, alerts are held for their range, but at most this long.
    private static let holdMax: Int64 = 300 * .nanosecondsPerSecond

    /// Returns the reason for each of these alerts whose lines may be in a gap.
    ///
    /// - Parameter time: of the query.
    func held(
        _ ending: [Alert], at time: Timestamp, _ evaluation: RuleEvaluation
    ) async -> [Labels: String] {
        // Missing lines make such an alert fire, and not resolve.
        let counting = aggregations.filter { $0.operation != .absentOverTime }
        guard !ending.isEmpty, let findGaps = evaluation.gaps, !counting.isEmpty else { return [:] }
        let lookback = min(
            counting.map { $0.range.saturatingAdd($0.offset) }.max() ?? 0, Self.holdMax)
        let gaps = await findGaps(time.saturatingSubtract(lookback))
        // An invalid pattern has failed the query.
        let matchings = counting.compactMap { try? LabelMatching($0.log.matchers) }
        let selected = gaps.filter { gap in
            gap.stream.map { stream in matchings.contains { $0.matches(stream) } } ?? true
        }
        var held: [Labels: String] = [:]
        for alert in ending {
            let own = selected.lazy.filter { $0.affects(alert, range: lookback) }
            if let reason = own.compactMap(\.reason).first {
                held[alert.labels] =
                    "its lines may be missing, because the server has rejected pushes: \(reason)"
            } else if !own.isEmpty {
                held[alert.labels] = alert.annotation(Alert.heldAnnotation)
            }
        }
        return held
    }
}
