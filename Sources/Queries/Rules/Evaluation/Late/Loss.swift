import LogModel
import LogQL

/// An outage whose lines some series will never get, because their senders do not retry. That looks
/// like silence, so it is no evidence that a service has stopped or recovered.
struct Loss: Sendable {
    /// The steps of whose window the outage has taken at least a tenth.
    let steps: ClosedRange<Timestamp>
    let outage: TimeRange
    private let streams: [Labels]
    /// The series that have lines from within the outage, so their other streams were only quiet.
    private var delivered: Set<Labels> = []

    static let reason = "lines may have been lost while the server could not accept them"
    /// The lines of this time after an outage are evidence enough, however long the window is.
    private static let recoveryMax: Int64 = 300 * .nanosecondsPerSecond
    /// Each outage costs a query, so only the latest count.
    private static let countMax = 8

    /// Returns those that concern `start` or a later step.
    static func suspected(by rule: CompiledRule, from start: Timestamp, _ tick: LateTick) -> [Loss]
    {
        let range = rule.shortestRange
        let delay = tick.delay(of: rule)
        let losses = tick.coverage.holes.compactMap { outage, streams -> Loss? in
            guard outage.end.saturatingSubtract(outage.start) > range / 10 else { return nil }
            let first = outage.start.saturatingAdd(range / 10).saturatingAdd(delay)
            let last = outage.end.saturatingAdd(min(range, recoveryMax)).saturatingAdd(delay)
            guard first <= min(last, tick.time), last >= start else { return nil }
            return Loss(steps: first...last, outage: outage, streams: streams)
        }
        return losses.sorted { $0.outage.start < $1.outage.start }.suffix(countMax)
    }

    /// The same, without the series whose lines have arrived.
    ///
    /// - Parameter series: those that have an alert or a result.
    static func measured(
        by rule: CompiledRule, series: Set<Labels>, from start: Timestamp, _ tick: LateTick
    ) async -> [Loss] {
        guard var widest = rule.widestAggregation else { return [] }
        widest.offset = 0
        var losses = suspected(by: rule, from: start, tick)
        for (index, loss) in losses.enumerated() {
            // The bounds of an outage are inexact, so only its middle quarters are read. Both need
            // lines, because the last pushes may have waited for its end.
            let end = min(loss.outage.end, tick.time)
            let length = min(end.saturatingSubtract(loss.outage.start), tick.limit)
            let quarter = max(length / 4_000_000, 1) * 1_000_000
            for query in WindowFill.queries(for: widest, of: series, rule, interval: quarter) {
                guard case .samples(let later) = await tick.evaluation.query(query, end - quarter),
                    case .samples(let earlier) = await tick.evaluation.query(
                        query, end - 2 * quarter)
                else { continue }
                let delivered = Set(later.map(\.labels)).intersection(earlier.map(\.labels))
                losses[index].delivered = delivered
                break
            }
        }
        return losses
    }

    /// Whether a recording rule leaves a gap at a step, rather than record the silence.
    func leavesGap(at step: Timestamp, _ tick: LateTick) -> Bool {
        steps.contains(step) && step.saturatingSubtract(tick.group.queryOffset) < outage.end
            && affects(Labels())
    }

    func affects(_ series: Labels) -> Bool {
        streams.contains(where: series.agrees) && !delivered.contains(where: series.agrees)
    }
}
