import LogCatalog
import LogModel
import Logging
import Rules
import Synchronization
import WorkScheduling

/// Evaluates one version of a group at its times, while the group is this node's.
final class GroupLoop: Sendable {
    struct Dependencies: Sendable {
        var evaluation: RuleEvaluation
        /// Returns the work for one evaluation.
        var work: @Sendable () -> Work
        /// Reads what other nodes have changed in the catalog; false: that has failed.
        var follow: @Sendable () async -> Bool
        var metrics: RulerMetrics
        var clock: WallClock
        /// Its metadata names the group.
        var log: Logger
    }

    private static let evaluationTimeMax: Int64 = 180 * .nanosecondsPerSecond
    /// A group that is too slow more often in a row, and for longer, skips the times that have passed, which would slow it further.
    private static let overrunsMax = 3
    private static let overrunTimeMax: Int64 = 60 * .nanosecondsPerSecond
    private static let settlingTimeMax: Int64 = 15 * .nanosecondsPerSecond

    let state: GroupState
    var interval: Int64 { slots.interval }
    private let slots: EvaluationSlots
    private let dependencies: Dependencies
    private let evaluation: RuleEvaluation
    private let blindness: BlindnessWatch
    private let sources: SourceCheck
    /// The monotonic time of its last evaluation, or at which it began to wait for the first.
    private let progressAt = Mutex<Int64?>(nil)
    private let task = Mutex<Task<Void, Never>?>(nil)

    init(
        _ state: GroupState, _ slots: EvaluationSlots, _ dependencies: Dependencies, data: RuleData
    ) {
        (self.state, self.slots, self.dependencies) = (state, slots, dependencies)
        let interval = slots.interval
        var evaluation = dependencies.evaluation
        evaluation.routing = { [state, clock = dependencies.clock] in
            let planner = state.planner(at: clock.now(), interval: interval)
            return { planner.recipients(of: $0) }
        }
        evaluation.testedLabels = { [state, clock = dependencies.clock] in
            let planner = state.planner(at: clock.now(), interval: interval)
            return planner.routes.testedLabels(silences: planner.silences, at: planner.now)
        }
        evaluation.incidentOutlook = { [state, clock = dependencies.clock] in
            let routes = state.planner(at: clock.now(), interval: interval).routes
            let runs = state.context.runs(state.key.tenant).map(\.run)
            return IncidentOutlook(runs, routes, at: clock.now())
        }
        evaluation.late?.unwrittenSeries = { [state] in
            state.context.runs(state.key.tenant).flatMap(\.run.unwrittenSeries)
        }
        self.evaluation = evaluation
        sources = SourceCheck(data, evaluation, clock: dependencies.clock, log: dependencies.log)
        blindness = BlindnessWatch(
            data.probe, interval: interval, clock: dependencies.clock, log: dependencies.log)
    }

    /// - Parameter old: the loop whose place this one takes; it is stopped.
    func start(after old: GroupLoop?) {
        task.withLock { task in
            task = Task { [self] in
                await old?.stop()
                await work()
            }
        }
    }

    func stop() async {
        let running = task.withLock { $0 }
        running?.cancel()
        await running?.value
        await blindness.stop()
    }

    /// Whether this node should have finished another evaluation long ago.
    var isStalled: Bool {
        guard let since = progressAt.withLock({ $0 }), state.checkOwned(), !state.isRemoved else {
            return false
        }
        let allowed = interval.saturatingAdd(Self.evaluationTimeMax)
        return dependencies.clock.monotonic() - since > allowed
    }

    private func noteProgress() { progressAt.withLock { $0 = dependencies.clock.monotonic() } }

    private func work() async {
        while !Task.isCancelled && !state.isFinished {
            if !state.checkOwned() && state.isOurs() {
                let isCurrent = state.isFresh ? true : await dependencies.follow()
                if isCurrent { state.acquireGroup() }
            }
            noteProgress()
            if state.checkOwned() && !state.isEnded {
                if state.isRemoved {
                    await evaluate(at: dependencies.clock.now())
                } else {
                    await evaluateWhileOwned()
                }
            }
            try? await Task.sleep(for: .seconds(1))
        }
    }

    private func evaluateWhileOwned() async {
        // Until the known errors are stored, a restart would add those that have arrived to them.
        if state.run.isDueAtOnce { await evaluate(at: dependencies.clock.now()) }
        var last = state.run.lastTime
        // The consecutive evaluations before which a time has passed.
        var overruns = 0
        var punctualAt = dependencies.clock.monotonic()
        while !Task.isCancelled, state.checkOwned() {
            guard let time = await nextTime(after: last) else { return }
            let passed = last.map { max(0, time - slots.next(after: $0)) / interval } ?? 0
            overruns = passed > 0 ? overruns + 1 : 0
            if passed == 0 { punctualAt = dependencies.clock.monotonic() }
            let isOverloaded =
                overruns > Self.overrunsMax
                && dependencies.clock.monotonic() - punctualAt > Self.overrunTimeMax
            if isOverloaded { dependencies.metrics.missed(Int(passed)) }
            await evaluate(at: time, skipsMissed: isOverloaded)
            last = time
        }
    }

    /// Waits for the next time. If several have passed it returns the latest, so that alerts are never late by more than one.
    private func nextTime(after last: Timestamp?) async -> Timestamp? {
        var now = dependencies.clock.now()
        var time = slots.next(after: last ?? now)
        while time > now {
            // The clock may have been set back.
            if time - now > interval { time = slots.next(after: now) }
            let pause = min(time - now, 5 * .nanosecondsPerSecond)
            guard (try? await Task.sleep(for: .nanoseconds(pause), tolerance: .zero)) != nil,
                state.checkOwned()
            else { return nil }
            now = dependencies.clock.now()
        }
        return time + (now - time) / interval * interval
    }

    private func evaluate(at time: Timestamp, skipsMissed: Bool = false) async {
        var evaluation = evaluation
        if skipsMissed { evaluation.late?.backfills = false }
        if let draft = await draft(at: time, evaluation) { await finish(draft, at: time) }
    }

    /// The lines of one fault arrive seconds apart. So that they share a message, an evaluation with events is repeated while it finds more.
    private func draft(at time: Timestamp, _ evaluation: RuleEvaluation) async -> GroupState.Draft?
    {
        let deadline = dependencies.clock.monotonic() + Self.settlingTimeMax
        let pause = min(max(interval, 2 * .nanosecondsPerSecond), 5 * .nanosecondsPerSecond)
        var draft = await attempt(at: time, evaluation)
        var eventCount = 0
        while let found = draft?.output.events.count, found > eventCount,
            dependencies.clock.monotonic() < deadline
        {
            guard (try? await Task.sleep(for: .nanoseconds(pause))) != nil else { return nil }
            eventCount = found
            draft = await attempt(at: time, evaluation)
        }
        return draft
    }

    private func attempt(at time: Timestamp, _ evaluation: RuleEvaluation) async -> GroupState
        .Draft?
    {
        if Task.isCancelled { return nil }
        let before = state.begin()
        let evaluated = try? await dependencies.work().run { [sources] in
            var draft = before
            draft.output = await draft.run.evaluate(at: time, evaluation)
            await sources.complete(&draft.run, samples: &draft.output.samples, at: time)
            return draft
        }
        // Queries that were cancelled have said nothing.
        return Task.isCancelled ? nil : evaluated
    }

    private func finish(_ draft: GroupState.Draft, at time: Timestamp) async {
        var draft = draft
        state.applyErasures(to: &draft)
        state.addStorageFailures(to: &draft.run)
        logChanges(from: state.run, to: draft.run)
        draft.run.watchRules(namespace: state.key.namespace, at: time, interval: interval)
        blindness.update(&draft.run)
        let hasNews =
            IncidentAssignment.isNeeded(for: draft.run)
            || state.planner(at: time, interval: interval).hasNews(in: draft.run)
        // Another node may have accepted a silence, or fired an alert of the same incident, a moment ago.
        if hasNews { _ = await dependencies.follow() }
        let turns = state.context.incidentTurns
        let hasTurn = hasNews ? await turns.begin(for: state.key.tenant) : false
        defer { if hasTurn { turns.end(for: state.key.tenant) } }
        await state.assignIncidents(in: &draft, at: time, interval: interval)
        draft.notifications = state.planner(at: time, interval: interval).plan(&draft.run)
        draft.notifications += state.planner(at: time, interval: interval).plan(
            events: draft.output.events, members: draft.run.incidentMembers)
        draft.storedNames = draft.run.storedNames
        await state.quotes?.addQuotes(to: &draft.notifications)
        if Task.isCancelled { return }
        state.commit(draft)
        dependencies.metrics.evaluated(draft.run)
        noteProgress()
    }

    private func logChanges(from before: GroupRun, to after: GroupRun) {
        let log = dependencies.log
        for (old, new) in zip(before.rules, after.rules)
        where (old.health == .err) != (new.health == .err) {
            guard new.health == .err else {
                log.info("a rule has stopped failing", metadata: ["rule": "\(new.rule.name)"])
                continue
            }
            let error = new.lastError.cut(to: 1000)
            log.warning(
                "cannot evaluate a rule",
                metadata: ["rule": "\(new.rule.name)", "error": "\(error)"])
        }
    }
}
