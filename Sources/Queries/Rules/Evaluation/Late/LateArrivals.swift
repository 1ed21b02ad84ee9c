import LogModel
import LogScan

/// Finds the past steps of one rule for which lines have arrived after their evaluation.
///
/// The store tracks changes by tenant. So that one late source does not make every rule repeat its
/// queries, a change is skipped while the rule's own streams are known to be punctual.
struct LateArrivals: Sendable {
    /// Lines that are this late, and at most a tenth of the window, change no past step.
    private static let toleranceMax: Int64 = 5 * .nanosecondsPerSecond

    /// The last call, and the history that it has seen.
    private var last: (time: Timestamp, version: SnapshotHistory.Version)?
    /// The changes that the last call has skipped. They are checked twice, because the server
    /// notes the lateness of a push only after it has stored its lines.
    private var skipped: [TimeRange] = []

    /// Returns the times of the steps that may have changed since the last call, in no order. They
    /// can reach into the future.
    mutating func takeSteps(of rule: CompiledRule, _ tick: LateTick) async -> [TimeRange] {
        guard let history = tick.history else { return [] }
        let earlier = exchange(&last, with: (tick.time, history.version))
        var changes =
            earlier.map { history.changes(since: $0.version) }
            ?? history.changes(sinceMark: tick.source.startMark)
        if !tick.measuresLateness(of: rule) {
            changes = changes.flatMap { tick.coverage.outages.map($0.intersection) }
        }
        let delay = tick.delay(of: rule)
        let lookback = tick.lookback(of: rule)
        let read = TimeRange(start: tick.horizon.saturatingSubtract(lookback), end: tick.time)
        let latest = tick.time - tick.interval - min(Self.toleranceMax, rule.shortestRange / 10)
        changes = changes.map(read.intersection).filter {
            !$0.isEmpty && $0.start.saturatingAdd(delay) <= latest
        }
        if let earlier {
            changes = await withoutForeign(changes, since: earlier.time, rule, tick)
        }
        return changes.map {
            TimeRange(start: $0.start.saturatingAdd(delay), end: $0.end.saturatingAdd(lookback))
        }
    }

    /// Removes the changes that only other streams can have caused.
    private mutating func withoutForeign(
        _ changes: [TimeRange], since: Timestamp, _ rule: CompiledRule, _ tick: LateTick
    ) async -> [TimeRange] {
        // A node forgets its late pushes in an outage.
        func isMeasurable(_ change: TimeRange) -> Bool {
            change.start <= since - SourceEvidence.latenessMin && !rule.readsSeries
                && tick.coverage.outages.allSatisfy { $0.end < since }
        }
        let unconfirmed = exchange(&skipped, with: [])
        let measurable = changes.filter(isMeasurable)
        let checked = unconfirmed + measurable
        guard let start = checked.map(\.start).min(), let end = checked.map(\.end).max(),
            await tick.source.data.werePunctual(
                rule.selectors, TimeRange(start: start, end: end), since)
        else { return unconfirmed + changes }
        skipped = measurable
        return changes.filter { !isMeasurable($0) }
    }
}
