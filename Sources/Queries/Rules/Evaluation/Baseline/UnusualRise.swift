import LogModel

/// Decides whether a series is worse than usual (decision 0104).
///
/// The window grows until it has enough events. Its bad events must be an ``Excess`` over the time
/// before it, must be spread over it, and must not recur on a schedule.
struct UnusualRise {
    private typealias Span = SeriesCounts.Span
    typealias Failure = RuleRun.Failure

    struct Finding {
        var value: Double
        /// How long before the query's time the bad events began, at most.
        var age: Int64
    }

    private enum Judgement {
        case ordinary
        /// A longer window may decide.
        case undecided
        case unusual(Finding)
    }

    private struct Tally {
        var bad: Double
        var all: Double
        var length: Int64

        var share: Double { bad == 0 ? 0 : bad / all }
        var good: Double { all - bad }
    }

    /// What a series did before a window.
    private struct Usual {
        var past: Tally
        var share: Double
        /// For ``UnusualMeasure/Form/level``, the level above which events are bad.
        var levelMax: Double

        /// Chronic failures either grow with the traffic or keep their pace.
        func expected(in tally: Tally) -> Double {
            max(share * tally.all, scaled(past.bad, to: tally))
        }

        func scaled(_ count: Double, to tally: Tally) -> Double {
            count * Double(tally.length) / Double(past.length)
        }
    }

    /// The lengths of the past, in windows. The longer one knows the rate of rare failures, and the
    /// shorter one excludes an earlier outage.
    private static let pasts: [Int64] = [30, 3]
    /// A window is judged in steps of this fraction.
    private static let steps: Int64 = 6
    /// A count has no threshold for its share, so this one is assumed of a series without a past.
    private static let newSeriesShare = 0.1
    /// A part of a window is failing from this fraction of the window's share on.
    private static let partShareMin = 0.125
    /// A window with this many bad events does not grow for lack of evidence.
    private static let enoughBadEvents = 20.0

    let form: UnusualMeasure.Form
    let threshold: Double
    let window: Int64
    let minimumCount: Double
    /// Relative to the start of the alert, so that a long outage never becomes the baseline.
    var before: SeriesCounts

    private var shareMin: Double {
        switch form {
        case .share: threshold
        case .level: 1 / Excess.tolerance
        case .count, .silence: 0
        }
    }

    // MARK: beginning

    /// Returns nil unless an alert starts, given that the measure is above the threshold.
    mutating func begins() async throws(Failure) -> Finding? {
        for length in Span.lengths(from: window) {
            var isUndecided = false
            for past in Self.pasts {
                switch try await judge(length, past: Span(length: past * length, offset: length)) {
                case .unusual(let finding): return finding
                case .undecided: isUndecided = true
                case .ordinary: break
                }
            }
            guard isUndecided else { break }
        }
        return nil
    }

    private mutating func judge(_ length: Int64, past: Span) async throws(Failure) -> Judgement {
        let levelMax = try await levelMax(in: past)
        let whole = try await Self.tally(Span(length: length), form, levelMax, &before)
        guard whole.share > shareMin else { return .ordinary }
        guard whole.bad >= minimumCount else { return .undecided }
        let usual = try await usual(in: past)
        let expected = usual.expected(in: whole)
        guard Excess.isSignificant(whole.bad, expected: expected, minimum: minimumCount) else {
            let isRaised = whole.bad > Excess.tolerance * expected
            return isRaised && whole.bad < Self.enoughBadEvents ? .undecided : .ordinary
        }
        guard try await lasts(whole, usual) else { return .undecided }
        if try await isScheduled(whole, usual) { return .ordinary }
        // The older half may begin before the failures, and would dilute their share.
        let value = try await Self.value(
            in: Span(length: length / 2), form, window: window, &before)
        return .unusual(Finding(value: value, age: try await age(of: whole, usual)))
    }

    /// Whether the bad events are in the older half, the middle and the newest step of the window,
    /// unlike those of a restart.
    private mutating func lasts(_ whole: Tally, _ usual: Usual) async throws(Failure) -> Bool {
        let step = whole.length / Self.steps
        let half = whole.length / 2
        let older = try await Self.tally(
            Span(length: half, offset: half), form, usual.levelMax, &before)
        guard isFailing(older, of: whole, usual) else { return false }
        let middle = try await Self.tally(
            Span(length: half - step, offset: step), form, usual.levelMax, &before)
        guard isFailing(middle, of: whole, usual) else { return false }
        let newest = try await Self.tally(Span(length: step), form, usual.levelMax, &before)
        // A service that hangs or has died almost stops logging.
        let usualEvents = usual.scaled(usual.past.good, to: newest)
        return isFailing(newest, of: whole, usual)
            || Excess.isSignificant(usualEvents, expected: newest.all)
    }

    /// The whole window has given the evidence, so a part needs only a step's share of it.
    private func isFailing(_ part: Tally, of whole: Tally, _ usual: Usual) -> Bool {
        let evidence = Excess.evidence(part.bad, expected: usual.expected(in: part))
        return part.share > whole.share * Self.partShareMin
            && evidence >= Excess.evidenceMin / Double(Self.steps)
    }

    /// Returns the age of the start of the oldest step that is failing.
    private mutating func age(of whole: Tally, _ usual: Usual) async throws(Failure) -> Int64 {
        let step = whole.length / Self.steps
        for number in (Self.steps / 2..<Self.steps).reversed() {
            let span = Span(length: step, offset: number * step)
            let part = try await Self.tally(span, form, usual.levelMax, &before)
            if isFailing(part, of: whole, usual) { return span.offset + step }
        }
        return whole.length
    }

    /// Whether it failed alike at this time in both previous hours, or on both previous days.
    private mutating func isScheduled(_ whole: Tally, _ usual: Usual) async throws(Failure) -> Bool
    {
        let length = whole.length
        schedules: for period in [Span.hour, Span.day] where period > Self.steps * length {
            for offset in [period, 2 * period] {
                let around = Span(length: 5 * length, offset: offset - 2 * length)
                let bad = try await Self.tally(around, form, usual.levelMax, &before).bad
                guard bad * Excess.tolerance >= whole.bad else { continue schedules }
                let between = Span(length: around.length, offset: around.offset + Span.hour / 2)
                let background = try await Self.tally(between, form, usual.levelMax, &before).bad
                guard Excess.isSignificant(bad, expected: background) else { continue schedules }
            }
            return true
        }
        return false
    }

    // MARK: recovery

    /// Returns the value of an alert that goes on, or nil after a recovery.
    ///
    /// - Parameter outlastsSilence: whether the alert goes on while its series logs nothing at all.
    mutating func continues(
        _ now: inout SeriesCounts, last: Double, outlastsSilence: Bool
    ) async throws(Failure) -> Double? {
        var events = 0.0
        for length in Span.lengths(from: window) {
            for past in Self.pasts {
                let usual = try await usual(in: Span(length: past * window, offset: window))
                let whole = try await Self.tally(Span(length: length), form, usual.levelMax, &now)
                events = whole.all
                guard whole.share > shareMin / Excess.tolerance else { continue }
                guard isFailing(whole, of: whole, usual) else { continue }
                // At first, the older half of the window has the time before the failures.
                let isYoung = now.known.time.saturatingSubtract(before.known.time) < length / 2
                let value = try await Self.value(
                    in: Span(length: isYoung ? length / 2 : length), form, window: window, &now)
                return value > 0 ? value : last
            }
            // Silence is a recovery only for a job, and for a program that logs just its errors.
            guard events < Excess.countMin / Excess.tolerance, try await wasServing() else {
                return nil
            }
        }
        return events == 0 && outlastsSilence ? last : nil
    }

    /// Whether it had good events well before the alert, or else as early as the store has lines.
    private mutating func wasServing() async throws(Failure) -> Bool {
        var span = Span(length: Span.hour, offset: Span.hour / 2)
        if try await before.count(.ofEverySeries, in: span) == 0 { span.offset = 0 }
        // A database logs a few lines an hour, so after its errors it is as silent as before.
        let windows = form == .count ? max(1, Double(span.length) / Double(window)) : 1
        let good = try await Self.tally(span, form, .infinity, &before).good
        return good >= Excess.countMin * windows
    }

    // MARK: counts

    private mutating func usual(in span: Span) async throws(Failure) -> Usual {
        let levelMax = try await levelMax(in: span)
        let past = try await Self.tally(span, form, levelMax, &before)
        // A few good events do not prove that the usual share is zero, so the past is extended by
        // one bad event at the assumed share. Without good events, it does not tell the share.
        let assumed = shareMin > 0 ? shareMin : Self.newSeriesShare
        let measured = (past.bad + 1) / (past.all + 1 / assumed)
        let share = past.good < Excess.countMin ? assumed : measured
        return Usual(past: past, share: share, levelMax: levelMax)
    }

    private mutating func levelMax(in past: Span) async throws(Failure) -> Double {
        guard form == .level else { return .infinity }
        let level = try await before.count(.measured, in: past)
        let high = try await before.count(.highLevel, in: past)
        return max(threshold, Excess.tolerance * max(high, Excess.tolerance * level))
    }

    private static func tally(
        _ span: Span, _ form: UnusualMeasure.Form, _ levelMax: Double, _ counts: inout SeriesCounts
    ) async throws(Failure) -> Tally {
        let measured = try await counts.count(.measured, in: span)
        let all = try await counts.count(.all, in: span)
        let bad = form != .level ? measured : measured > levelMax ? all : 0
        // Streams lack the fields by which a count may be grouped.
        return Tally(bad: bad, all: max(all, bad), length: span.length)
    }

    /// Returns the rule's measure. A count is always that of the rule's own window.
    private static func value(
        in span: Span, _ form: UnusualMeasure.Form, window: Int64, _ counts: inout SeriesCounts
    ) async throws(Failure) -> Double {
        if form == .share { return try await tally(span, form, .infinity, &counts).share }
        return try await counts.count(.measured, in: form == .level ? span : Span(length: window))
    }
}
