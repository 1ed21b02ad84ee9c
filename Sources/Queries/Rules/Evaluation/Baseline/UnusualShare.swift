import LogModel

/// Decides whether a share of failed lines is an outage, or ordinary for its series (decision 0084).
struct UnusualShare {
    private typealias Span = SeriesCounts.Span
    typealias Failure = RuleRun.Failure

    /// How far a count must exceed the expected one.
    private struct Margin {
        /// What suffices if nothing is expected.
        var minimum: Double
        /// What suffices for large counts.
        var factor: Double

        /// The square root of a random count varies equally at any size.
        func isExceeded(by count: Double, expected: Double) -> Bool {
            count.squareRoot() >= minimum.squareRoot() + (factor * expected).squareRoot()
        }
    }

    /// A larger share needs no comparison with earlier shares, which a new service lacks.
    private static let severeShare = 0.25
    /// A share is like another from this fraction of it on.
    private static let alike = 0.75
    private static let strictFactor = 3.0
    private static let lenientFactor = 2.0
    /// The successful lines of a series that logs more than its errors.
    private static let successesMin = 10.0

    let threshold: Double
    let window: Int64
    let minimumCount: Double
    /// Relative to the start of the alert, so that a long outage never becomes the baseline.
    var before: SeriesCounts

    private var whole: Span { Span(length: window) }
    /// Short enough to exclude an earlier outage.
    private var recent: Span { Span(length: window * 3 / 2, offset: window) }
    /// Long enough to know the rate of rare errors.
    private var long: Span { Span(length: 30 * window, offset: window) }
    /// A job was not running then, nor was an hourly job's previous run.
    private var earlier: Span { Span(length: 10 * Span.minute, offset: 30 * Span.minute) }

    /// Whether an alert starts, given that the share is above the threshold.
    mutating func begins(share: Double) async throws(Failure) -> Bool {
        let failed = try await before.count(.failed, in: whole)
        guard failed >= minimumCount else { return false }
        let margin = Margin(minimum: minimumCount, factor: Self.strictFactor)
        guard try await countHasRisen(failed, in: window, share: share, by: margin) else {
            return false
        }
        guard try await lasts(failed, share: share) else { return false }
        let isService = try await wasRunning()
        if share > Self.severeShare {
            if isService { return try await !isChronic(share) }
        } else {
            guard isService, try await shareHasRisen(failed, share: share, by: margin) else {
                return false
            }
        }
        return try await !isScheduled(failed)
    }

    /// Returns the value of an alert that goes on, or nil after a recovery.
    mutating func continues(_ now: inout SeriesCounts, last: Double) async throws(Failure)
        -> Double?
    {
        let total = try await now.count(.all, in: whole)
        if total == 0 {
            // Silence is a recovery only for a job, and for a program that logs just its errors.
            guard try await loggedSuccesses() else { return nil }
            return try await wasRunning() ? last : nil
        }
        let failed = try await now.count(.failed, in: whole)
        let share = failed / total
        let margin = Margin(minimum: min(2, minimumCount), factor: Self.lenientFactor)
        guard share > threshold / 2 else { return nil }
        guard try await countHasRisen(failed, in: window, share: share, by: margin) else {
            return nil
        }
        if share > Self.severeShare { return share }
        return try await shareHasRisen(failed, share: share, by: margin) ? share : nil
    }

    /// Whether the failures are spread over the window, unlike those of a restart.
    private mutating func lasts(_ failed: Double, share: Double) async throws(Failure) -> Bool {
        let newest = Span(length: window / 6)
        let inNewest = try await before.count(.failed, in: newest)
        let inMiddle = try await before.count(
            .failed, in: Span(length: window / 3, offset: window / 6))
        // Each needs a quarter of what an even spread would give it.
        guard inMiddle >= failed / 12 else { return false }
        if inNewest < failed / 24 {
            guard try await isStalled(in: newest) else { return false }
        }
        if try await failedThroughout(share: share) { return true }
        let inOlderHalf = failed - inNewest - inMiddle
        let total = try await before.count(.all, in: Span(length: window / 2, offset: window / 2))
        let shareMin = threshold / 4 + Self.lenientFactor * (try await self.share(in: recent))
        guard inOlderHalf > total * min(shareMin, Self.severeShare) else { return false }
        let margin = Margin(minimum: min(2, minimumCount), factor: Self.lenientFactor)
        return try await countHasRisen(inOlderHalf, in: window / 2, share: share, by: margin)
    }

    /// Whether each of the three sixths before the newest has about the window's share.
    private mutating func failedThroughout(share: Double) async throws(Failure) -> Bool {
        for number: Int64 in [3, 2, 1] {
            let sixth = Span(length: window / 6, offset: number * window / 6)
            guard try await self.share(in: sixth) > max(threshold, share * Self.alike) else {
                return false
            }
        }
        return true
    }

    /// Whether a busy service has almost stopped logging, because it hangs or has died.
    private mutating func isStalled(in span: Span) async throws(Failure) -> Bool {
        let usual = try await successes() * Double(span.length) / Double(recent.length)
        guard usual >= Self.successesMin else { return false }
        return try await before.count(.all, in: span) <= usual / 4
    }

    /// Whether a series with successful lines has long had about this share.
    private mutating func isChronic(_ share: Double) async throws(Failure) -> Bool {
        guard try await loggedSuccesses() else { return false }
        for span in [recent, long] {
            guard try await self.share(in: span) > share * Self.alike else { return false }
        }
        return true
    }

    /// False for chronic errors, whose share grows when the traffic falls.
    private mutating func countHasRisen(
        _ failed: Double, in length: Int64, share: Double, by margin: Margin
    ) async throws(Failure) -> Bool {
        let recently = try await failures(per: length, in: recent)
        let isEvident = share > Self.severeShare ? try await loggedSuccesses() : false
        let margin =
            isEvident ? Margin(minimum: margin.minimum, factor: Self.lenientFactor) : margin
        // A few minutes can lack chronic errors by chance.
        var wider = margin
        wider.minimum *= isEvident ? 2 : 4
        if wider.isExceeded(by: failed, expected: recently) { return true }
        guard margin.isExceeded(by: failed, expected: try await failures(per: length, in: long))
        else { return false }
        return try await hasHistory() || margin.isExceeded(by: failed, expected: recently)
    }

    /// False for chronic errors, whose count grows with the traffic.
    private mutating func shareHasRisen(
        _ failed: Double, share: Double, by margin: Margin
    ) async throws(Failure) -> Bool {
        for span in [recent, long] {
            let total = try await before.count(.all, in: span)
            // A few successes do not prove that the usual share is zero.
            let usual = (try await before.count(.failed, in: span) + 0.5) / (total + 0.5)
            if margin.isExceeded(by: failed, expected: usual * failed / share) { return true }
        }
        return false
    }

    /// Whether it failed alike at this time in both previous hours, or on both previous days.
    private mutating func isScheduled(_ failed: Double) async throws(Failure) -> Bool {
        for period in [Span.hour, Span.day] where period > 6 * window {
            var repeats = 0
            for offset in [period, 2 * period] {
                let around = Span(length: 5 * window, offset: offset - 2 * window)
                let between = Span(length: around.length, offset: around.offset + Span.hour / 2)
                let count = try await before.count(.failed, in: around)
                let background = try await before.count(.failed, in: between)
                guard count >= failed / 2 + 2 * background else { break }
                repeats += 1
            }
            if repeats == 2 { return true }
        }
        return false
    }

    private mutating func share(in span: Span) async throws(Failure) -> Double {
        let failed = try await before.count(.failed, in: span)
        return failed == 0 ? 0 : try await failed / before.count(.all, in: span)
    }

    private mutating func failures(per length: Int64, in span: Span) async throws(Failure) -> Double
    {
        try await before.count(.failed, in: span) * Double(length) / Double(span.length)
    }

    private mutating func loggedSuccesses() async throws(Failure) -> Bool {
        try await successes() >= Self.successesMin
    }

    private mutating func successes() async throws(Failure) -> Double {
        let total = try await before.count(.all, in: recent)
        return try await total - before.count(.failed, in: recent)
    }

    /// In a new store, every series counts as running.
    private mutating func wasRunning() async throws(Failure) -> Bool {
        if try await before.count(.all, in: earlier) > 0 { return true }
        return try await !hasHistory()
    }

    private mutating func hasHistory() async throws(Failure) -> Bool {
        try await before.count(.ofEverySeries, in: earlier) > 0
    }
}
