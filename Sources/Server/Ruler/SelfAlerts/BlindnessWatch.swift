import LogModel
import Logging
import Rules
import Synchronization

/// Checks a group's rules for blindness beside its evaluations, which never wait for it.
final class BlindnessWatch: Sendable {
    private struct State {
        var task: Task<Void, Never>?
        /// The monotonic time of the next check.
        var due = Int64.min
        /// By expression, until an evaluation takes them.
        var findings: [String: [Blindness]] = [:]
    }

    private static let periodMax: Int64 = 300 * .nanosecondsPerSecond
    /// The pause after a check is this multiple of its duration, so that expensive checks are rare.
    private static let pauseFactor: Int64 = 50
    private static let pauseMax: Int64 = 3600 * .nanosecondsPerSecond

    private let probe: LineProbe
    private let period: Int64
    private let clock: WallClock
    private let log: Logger
    private let state = Mutex(State())

    /// - Parameter log: its metadata names the group.
    init(_ probe: LineProbe, interval: Int64, clock: WallClock, log: Logger) {
        self.probe = probe
        self.clock = clock
        self.log = log
        period = min(5 * interval, Self.periodMax)
    }

    /// Gives the run the findings of the last check, and starts the next one if it is due.
    func update(_ run: inout GroupRun) {
        run.setBlindness(state.withLock { exchange(&$0.findings, with: [:]) })
        state.withLock { [rules = run.rules] state in
            guard state.task == nil, clock.monotonic() >= state.due else { return }
            state.task = Task { await check(rules) }
        }
    }

    func stop() async {
        let running = state.withLock { $0.task }
        running?.cancel()
        await running?.value
    }

    private func check(_ rules: [RuleRun]) async {
        let start = clock.monotonic()
        var check = BlindnessCheck(probe, now: clock.now(), for: .watch)
        var findings: [String: [Blindness]] = [:]
        for run in rules where findings[run.rule.expression] == nil && !Task.isCancelled {
            do {
                let found = try await check.findings(of: run.compiled.query, known: run.blindness, isSearch: run.compiled.meaning.isSearch)
                for finding in found where !run.blindness.contains(finding) {
                    log.warning("a rule is blind", metadata: ["rule": "\(run.rule.name)", "reason": "\(finding.message)"])
                }
                findings[run.rule.expression] = found
            } catch {
                // A failing rule has a self-alert of its own.
                if Task.isCancelled || run.health == .err { continue }
                log.warning("cannot check a rule for blindness", metadata: ["rule": "\(run.rule.name)", "error": "\(error)"])
            }
        }
        let pause = min((clock.monotonic() - start).saturatingMultiply(by: Self.pauseFactor), Self.pauseMax)
        state.withLock { [findings] in $0 = State(task: nil, due: start + max(period, pause), findings: findings) }
    }
}
