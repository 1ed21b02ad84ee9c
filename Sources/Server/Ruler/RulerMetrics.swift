import LogModel
import Rules
import Synchronization

/// What the ruler counts of its evaluations.
final class RulerMetrics: Sendable {
    private struct State {
        var evaluations = 0
        var failures = 0
        var missed = 0
        var seconds = 0.0
    }

    private let state = Mutex(State())

    func evaluated(_ run: GroupRun) {
        state.withLock { state in
            state.evaluations += run.rules.count
            state.failures += run.rules.count { $0.health == .err }
            state.seconds += run.outcome.seconds
        }
    }

    func missed(_ count: Int) { if count > 0 { state.withLock { $0.missed += count } } }

    func write(to page: inout MetricsPage) {
        let state = state.withLock { $0 }
        page.counter("sigyn_rule_evaluations_total", "Rule evaluations.", state.evaluations)
        page.counter("sigyn_rule_failures_total", "Failed rule evaluations.", state.failures)
        page.counter("sigyn_rule_missed_total", "Group evaluations skipped because the previous one was still running.", state.missed)
        page.family("sigyn_rule_seconds_total", .counter, "Time spent evaluating rules, including queueing.")
        page.sample("sigyn_rule_seconds_total", state.seconds)
    }
}
