import LogEngine
import LogModel

/// When the lines that cause an alert began to exceed their usual rate.
struct Onset: Sendable {
    private static let second = Int64.nanosecondsPerSecond
    /// A cause may be logged so long before its first effect.
    static let lead = 30 * second
    /// The errors of one failure begin within this time, even where traffic is rare.
    static let episode = 600 * second
    /// A pause of this length separates two incidents.
    private static let pause = 45 * second
    private static let stepsPerWindow = 20

    /// The first of these lines is in this time.
    var time: TimeRange
    /// The number of lines from then on that were examined.
    var count = 0

    /// Returns nil if the lines have been as frequent for a long time.
    ///
    /// - Parameter window: the first one in which the rule's condition held.
    static func find(
        _ lines: AlertLines, window: TimeRange, in logs: any CauseLogs
    ) async throws -> Onset? {
        let length = max(window.end - window.start, 60 * second)
        // A slow rise, or a rule that is younger than the incident, needs a longer view.
        for scale in length > 3600 * second ? [Int64(1)] : [1, 8] {
            let step = length / second / Int64(stepsPerWindow) * second * scale
            let counts = try await logs.counts(
                of: lines.query, steps: 3 * stepsPerWindow, step: step, end: window.end)
            guard let first = firstStep(of: counts, pauseSteps: Int(pause / step)) else { continue }
            let start = window.end - step * Int64(counts.count - first)
            let rest = TimeRange(start: start, end: window.end)
            let exact = try await logs.oldest(1, of: lines.query, in: rest).first?.entry.time
            let time = TimeRange(start: min(exact ?? start, start + step), end: start + step)
            return Onset(time: time, count: Int(counts[first...].reduce(0, +)))
        }
        return nil
    }

    /// Walks back from the peak of the last window while the counts stay raised (a CUSUM test).
    static func firstStep(of counts: [Double], pauseSteps: Int) -> Int? {
        let window = counts.indices.suffix(stepsPerWindow)
        func level(at step: Int) -> Double { counts[...step].suffix(3).reduce(0, +) / 3 }
        guard let peak = window.reversed().max(by: { level(at: $0) < level(at: $1) }) else {
            return nil
        }
        let earlier = counts[..<window.lowerBound].drop { $0 == 0 }.sorted()
        var usual = earlier.isEmpty ? 0 : earlier[earlier.count / 3]
        let total = counts[window].reduce(0, +)
        if !Excess.isSignificant(total, expected: usual * Double(window.count)) { usual = 0 }
        let raised = usual + (level(at: peak) - usual) / 3
        var best = (step: 0, sum: 0.0)
        var sum = 0.0
        for step in (0...peak).reversed().drop(while: { counts[$0] <= raised }) {
            sum += counts[step] - raised
            if sum > best.sum { best = (step, sum) }
            if best.step - step >= max(2, pauseSteps) && best.sum - sum >= 2 { break }
        }
        guard best.step > 2 else { return nil }
        // The incident may have begun late in the step before.
        return counts[best.step - 1] > 2 * usual ? best.step - 1 : best.step
    }
}
