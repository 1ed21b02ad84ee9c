import LogModel

/// Decides whether a series has stopped, or pauses as jobs and daytime services do (decision 0084).
struct UnusualSilence {
    private typealias Span = SeriesCounts.Span
    typealias Failure = RuleRun.Failure

    let threshold: Double
    let window: Int64

    /// The lines that show a series to be alive; a stray line does not.
    private var aliveMin: Double { max(5, threshold) }

    /// Whether an alert starts, given that the count is below the threshold.
    func begins(_ counts: inout SeriesCounts) async throws(Failure) -> Bool {
        let half = window / 2
        for number: Int64 in 3..<8 {
            let count = try await counts.count(.all, in: Span(length: half, offset: number * half))
            guard count >= aliveMin else { return false }
        }
        guard try await counts.count(.all, in: Span(length: half, offset: 3 * Span.hour)) > 0 else {
            return false
        }
        // A series that had no lines half a day ago, while others had, may only work in shifts.
        for hours: Int64 in [12, 15] {
            let span = Span(length: Span.hour, offset: hours * Span.hour)
            if try await paused(in: span, after: .ofEverySeries, &counts) { return false }
        }
        for period in [Span.day, 7 * Span.day] {
            let following = Span(length: window, offset: period - half)
            guard try await paused(in: following, after: .all, &counts) else { continue }
            // A single pause was an outage, if it was running one period earlier.
            let repeated = Span(length: window, offset: following.offset + period)
            if try await counts.count(.all, in: repeated) < aliveMin { return false }
        }
        return true
    }

    /// Returns the value of an alert that goes on, or nil after a recovery.
    func continues(_ now: inout SeriesCounts) async throws(Failure) -> Double? {
        let count = try await now.count(.all, in: Span(length: window))
        return count < aliveMin ? count : nil
    }

    /// - Parameter lines: without these in the days before the span, nothing is known about it.
    private func paused(
        in span: Span, after lines: SeriesCounts.Lines, _ counts: inout SeriesCounts
    ) async throws(Failure) -> Bool {
        guard try await counts.count(.all, in: span) < aliveMin else { return false }
        return try await counts.count(lines, in: Span(length: 3 * Span.day, offset: span.offset))
            > 0
    }
}
