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

    private struct Loss {
        var gap: Gap
        var since: Int64
        var until: Int64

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
        let key = gap.key
        losses.withLock { losses in
            guard losses[key] != nil || losses.count < Self.subjectsMax else { return }
            var sum = gap
            if let earlier = losses[key]?.gap {
                sum.size = sum.size.saturatingAdd(earlier.size)
                sum.isExact = sum.isExact && earlier.isExact
            }
            losses[key] = Loss(gap: sum, since: now, until: now + Self.lossTime)
        }
    }

    /// Records a gap from before a restart or reload, unless it has outlived that.
    func restore(_ gap: Gap) {
        if losses.withLock({ $0[gap.key]?.gap.text }) != gap.text { record(gap) }
    }

    var gaps: [Gap] { losses.withLock { $0.values.map(\.gap) }.sorted { $0.key < $1.key } }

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
