import Delivery
import LogModel
import Synchronization

/// The results of one source's attempts. It decides which failures are lasting.
package final class SourceHealth: Sendable {
    /// A step that fails and recovers independently of the others. The server stores these names.
    package enum Check: String, CaseIterable, Sendable {
        case access, discovery, read, listener, acknowledgement, state
    }

    private struct Streak {
        var problem: SourceProblem
        let first: Int64
        var last: Int64
        var attempts = 0
        /// Set once it is lasting. Only a repeated error replaces it: some have a request ID.
        var failure: AgentReport.Failure?
        var lastingSince: Int64 = 0
    }

    private struct Results {
        /// By subject.
        var streaks: [String: Streak] = [:]
        var cleanSince: Int64?
    }

    /// A gap, and the end of its report in seconds since 1970. That is nil until a server has
    /// seen the gap.
    struct DatedGap {
        var gap: Gap
        var until: Int64?
    }

    private struct Saving {
        var isRestored = false
        var save: (@Sendable () -> Void)?
        var due = Int64.min
    }

    private struct Loss {
        var gap: Gap
        var since: Int64
        var until: Int64
        /// See ``DatedGap/until``.
        var savedUntil: Int64?

        var failure: AgentReport.Failure {
            AgentReport.Failure(
                check: AgentReport.lossCheck, subject: gap.subject, error: gap.text,
                remedy: gap.remedy)
        }
    }

    private static let attemptsMin = 3
    private static let subjectsMax = 1000
    /// A check passes after this long without a failure.
    private static let recoveryTime = 5 * Timestamp.nanosecondsPerSecond
    /// Strangers reach a listener too, so failures that are further apart do not add up.
    private static let listenerGapMax = 300 * Timestamp.nanosecondsPerSecond

    /// A loss is an event, so it is reported for a fixed time.
    private static let lossTime = 3600 * Timestamp.nanosecondsPerSecond

    private typealias DatedFailure = (failure: AgentReport.Failure, since: Int64)

    private let clock: WallClock
    /// By cause and subject.
    private let losses = Mutex<[String: Loss]>([:])
    private let saving = Mutex(Saving())
    private let checks = Mutex<[Check: Results]>([:])
    private let notes = Mutex<[String]>([])

    init(clock: WallClock) { self.clock = clock }

    /// Records one attempt; nil is a success.
    package func record(_ check: Check, of subject: String, _ problem: SourceProblem?) {
        update(check) { streaks, now in
            guard let problem else {
                streaks[subject] = nil
                return
            }
            if check == .listener {
                streaks = streaks.filter {
                    $1.failure != nil || now - $1.last < Self.listenerGapMax
                }
            }
            Self.add(problem, check, subject, to: &streaks, at: now)
        }
    }

    /// Records an attempt at every subject. Those without a problem have succeeded, or are gone.
    package func recordRound(_ check: Check, _ problems: [String: SourceProblem]) {
        update(check) { streaks, now in
            streaks = streaks.filter { problems[$0.key] != nil }
            for (subject, problem) in problems {
                Self.add(problem, check, subject, to: &streaks, at: now)
            }
        }
    }

    /// Forgets the subjects that have not been attempted for some nanoseconds.
    func forget(_ check: Check, after age: Int64) {
        update(check) { streaks, now in streaks = streaks.filter { now - $1.last < age } }
    }

    /// Records that lines will never be shipped. It is reported at once, with the sum of the gaps
    /// of its subject and cause.
    func record(_ gap: Gap) {
        let now = clock.monotonic()
        let isNews = add(Loss(gap: gap, since: now, until: now + Self.lossTime))
        // A gap that keeps growing must not cost a disk write each time.
        let save = saving.withLock { saving -> (@Sendable () -> Void)? in
            guard isNews || now >= saving.due else { return nil }
            saving.due = now + Timestamp.nanosecondsPerSecond
            return saving.save
        }
        save?()
    }

    /// Returns whether it is the first loss of its subject and cause.
    private func add(_ loss: Loss) -> Bool {
        let key = loss.gap.key
        return losses.withLock { losses in
            guard let earlier = losses[key] else {
                guard losses.count < Self.subjectsMax else { return false }
                losses[key] = loss
                return true
            }
            var sum = loss.until >= earlier.until ? loss : earlier
            sum.gap.size = loss.gap.size.saturatingAdd(earlier.gap.size)
            sum.gap.isExact = loss.gap.isExact && earlier.gap.isExact
            losses[key] = sum
            return false
        }
    }

    /// Sets the function that saves the gaps. The thread that records a gap calls it.
    func onGap(_ save: @escaping @Sendable () -> Void) { saving.withLock { $0.save = save } }

    /// Adds the gaps from before a restart or reload. Only the first call counts, because a source
    /// outlives a failed reload.
    func restore(_ gaps: [DatedGap]) {
        if saving.withLock({ exchange(&$0.isRestored, with: true) }) { return }
        let now = clock.monotonic()
        for saved in gaps {
            let end = saved.until?.saturatingMultiply(by: .nanosecondsPerSecond) ?? .max
            let left = min(end.saturatingSubtract(clock.now()), Self.lossTime)
            guard left > 0 else { continue }
            _ = add(Loss(gap: saved.gap, since: now, until: now + left, savedUntil: saved.until))
        }
    }

    var gaps: [DatedGap] {
        let gaps = losses.withLock { losses in
            losses.values.map { DatedGap(gap: $0.gap, until: $0.savedUntil) }
        }
        return gaps.sorted { $0.gap.key < $1.gap.key }
    }

    /// Records that a server has responded to a report that was made at a monotonic time.
    func noteGapsSeen(before time: Int64) {
        let offset = clock.now().saturatingSubtract(clock.monotonic())
        losses.withLock { losses in
            for (key, loss) in losses where loss.savedUntil == nil && loss.since <= time {
                let end = loss.until.saturatingAdd(offset)
                losses[key]?.savedUntil = end / Timestamp.nanosecondsPerSecond
            }
        }
    }

    /// Keeps the gaps for a server that is unavailable, and has not seen them.
    func prolongGaps() {
        let until = clock.monotonic() + Self.lossTime
        losses.withLock { losses in
            for key in Array(losses.keys) { losses[key]?.until = until }
        }
    }

    /// Replaces the remarks that raise no alert.
    func setNotes(_ texts: [String]) {
        notes.withLock { $0 = Array(texts.sorted().prefix(AgentReport.detailsMax)) }
    }

    func report(name: String, type: String) -> AgentReport.Source {
        var source = AgentReport.Source(name: name, type: type)
        let results = checks.withLock { $0 }
        let now = clock.monotonic()
        var failures = losses.withLock { losses -> [DatedFailure] in
            losses = losses.filter { now < $0.value.until }
            return losses.values.map { ($0.failure, $0.since) }
        }
        if failures.isEmpty { source.passed.append(AgentReport.lossCheck) }
        for check in Check.allCases {
            guard let result = results[check] else { continue }
            for streak in result.streaks.values {
                if let failure = streak.failure { failures.append((failure, streak.lastingSince)) }
            }
            if let since = result.cleanSince, now - since >= Self.recoveryTime {
                source.passed.append(check.rawValue)
            }
        }
        source.failures = Array(Self.ordered(failures).prefix(AgentReport.detailsMax))
        source.notes = notes.withLock { $0 }.map(ReportedText.cleaned)
        return source
    }

    /// Returns the newest of each kind, and then the others, the newest first. So lasting failures
    /// never push a later one out of the report.
    private static func ordered(_ failures: [DatedFailure]) -> [AgentReport.Failure] {
        let sorted = failures.sorted {
            ($1.since, $0.failure.check, $0.failure.subject)
                < ($0.since, $1.failure.check, $1.failure.subject)
        }
        var kinds: Set<String> = []
        var firsts: [AgentReport.Failure] = []
        var others: [AgentReport.Failure] = []
        for (failure, _) in sorted {
            if kinds.insert(failure.kind).inserted {
                firsts.append(failure)
            } else {
                others.append(failure)
            }
        }
        return firsts + others
    }

    private func update(_ check: Check, _ change: (inout [String: Streak], _ now: Int64) -> Void) {
        let now = clock.monotonic()
        checks.withLock { checks in
            var results = checks.removeValue(forKey: check) ?? Results()
            change(&results.streaks, now)
            results.cleanSince = results.streaks.isEmpty ? results.cleanSince ?? now : nil
            checks[check] = results
        }
    }

    private static func add(
        _ problem: SourceProblem, _ check: Check, _ subject: String,
        to streaks: inout [String: Streak], at now: Int64
    ) {
        guard streaks[subject] != nil || streaks.count < subjectsMax else { return }
        var streak = streaks[subject] ?? Streak(problem: problem, first: now, last: now)
        streak.attempts += 1
        streak.last = now
        let isLasting = streak.attempts >= attemptsMin && now - streak.first >= problem.patience
        if isLasting && streak.failure == nil { streak.lastingSince = now }
        if isLasting && (streak.failure == nil || streak.problem.error == problem.error) {
            streak.failure = AgentReport.Failure(
                check: check.rawValue, subject: subject, error: problem.error,
                remedy: problem.remedy)
        }
        streak.problem = problem
        streaks[subject] = streak
    }
}
