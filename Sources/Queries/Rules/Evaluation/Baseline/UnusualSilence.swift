import LogModel

/// Decides whether a series has stopped, or pauses as jobs and daytime services do (decision 0104).
///
/// The window grows until the usual lines would be an ``Excess`` over those that it has.
struct UnusualSilence {
    private typealias Span = SeriesCounts.Span
    typealias Failure = RuleRun.Failure

    /// A steady series has had lines in each quarter of the three windows before its silence.
    private static let partsPerWindow: Int64 = 4
    private static let steadyWindows: Int64 = 3
    /// A series that had no lines so many hours ago, while others had, may only work in shifts.
    private static let shiftHours: [Int64] = [1, 3, 12, 15]

    let threshold: Double
    let window: Int64

    /// The lines that show a series to be alive; a stray line does not.
    private var aliveMin: Double { max(Excess.countMin, threshold) }

    /// Returns the length of the silence if an alert starts, given that the count is below the
    /// threshold.
    func begins(_ counts: inout SeriesCounts) async throws(Failure) -> Int64? {
        for length in Span.lengths(from: window) {
            let count = try await counts.count(.all, in: Span(length: length))
            guard count < threshold else { return nil }
            guard try await wasSteady(before: length, with: count, &counts) else { continue }
            return try await isScheduled(length, &counts) ? nil : length
        }
        return nil
    }

    /// Returns the value of an alert that goes on, or nil after a recovery.
    ///
    /// - Parameter since: the query time at which the alert began.
    func continues(_ now: inout SeriesCounts, since: Timestamp) async throws(Failure) -> Double? {
        // A slow series needs several windows for the lines that show it to be alive.
        let age = now.known.time.saturatingSubtract(since)
        let lengths = Span.lengths(from: window).prefix(Int(Self.steadyWindows))
        let length = lengths.last { $0 <= age.saturatingAdd(window) } ?? window
        guard try await now.count(.all, in: Span(length: length)) < aliveMin else { return nil }
        return try await now.count(.all, in: Span(length: window))
    }

    private func wasSteady(
        before length: Int64, with count: Double, _ counts: inout SeriesCounts
    ) async throws(Failure) -> Bool {
        let part = length / Self.partsPerWindow
        // The last line may be up to one part older than the window.
        let past = Span(length: Self.steadyWindows * length, offset: length + part)
        let usual = try await counts.count(.all, in: past) / Double(Self.steadyWindows)
        guard Excess.isSignificant(usual, expected: count, minimum: Excess.tolerance * aliveMin)
        else { return false }
        for offset in stride(from: past.offset, to: past.offset + past.length, by: Int(part)) {
            let lines = try await counts.count(.all, in: Span(length: part, offset: offset))
            guard lines > 0 else { return false }
        }
        return true
    }

    private func isScheduled(_ length: Int64, _ counts: inout SeriesCounts) async throws(Failure)
        -> Bool
    {
        for hours in Self.shiftHours where hours * Span.hour > length {
            let span = Span(length: Span.hour, offset: hours * Span.hour)
            if try await paused(in: span, after: .ofEverySeries, &counts) { return true }
        }
        for period in [Span.day, Span.week] {
            let following = Span(length: length, offset: period - length / 2)
            guard try await paused(in: following, after: .all, &counts) else { continue }
            // A single pause was an outage, if it was running one period earlier.
            let repeated = Span(length: length, offset: following.offset + period)
            if try await counts.count(.all, in: repeated) < aliveMin { return true }
        }
        return false
    }

    /// - Parameter kind: without these lines in the days before the span, nothing is known about it.
    private func paused(
        in span: Span, after kind: SeriesCounts.Kind, _ counts: inout SeriesCounts
    ) async throws(Failure) -> Bool {
        guard try await counts.count(.all, in: span) < aliveMin else { return false }
        let earlier = Span(length: Span.week / 2, offset: span.offset + span.length)
        return try await counts.count(kind, in: earlier) > 0
    }
}
