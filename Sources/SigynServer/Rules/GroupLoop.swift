import LogCatalog
import LogModel
import Rules
import Synchronization

/// One group, evaluated at its times until it is stopped.
final class GroupLoop: Sendable {
    /// What a loop works with.
    struct Surroundings: Sendable {
        var evaluation: RuleEvaluation
        /// Returns the work for one evaluation.
        var work: @Sendable () -> Work
        var outbox: RuleOutbox
        var sender: AlertSender
        var metrics: RulerMetrics
        var clock: WallClock
        var catchUpMax: Int64
        var catchUpDelay: Int64
        /// Of several servers one evaluates a group.
        var isOurs: @Sendable (RuleGroupRecord.Key) -> Bool
        /// What the catalog knows of a group's state.
        var memory: @Sendable (RuleGroupRecord.Key) async -> String?
    }

    /// What became of notices, to be noted in the group.
    private enum Mark {
        case undelivered([AlertNotice])
        case delivered([AlertNotice], at: Timestamp)
    }

    private struct Delivery {
        var task: Task<Void, Never>?
        /// A request is under way: until it is over nobody is told anything new.
        var isSending = false
    }

    private struct State {
        var run: GroupRun
        var marks: [Mark] = []
        var deliveries: [AlertReceiver: Delivery] = [:]
    }

    let key: RuleGroupRecord.Key
    var interval: Int64 { slots.interval }
    private let slots: EvaluationSlots
    private let around: Surroundings
    private let state: Mutex<State>
    private let task = Mutex<Task<Void, Never>?>(nil)

    /// - Parameter interval: of groups that have none.
    init(_ run: GroupRun, _ key: RuleGroupRecord.Key, interval: Int64, _ around: Surroundings) {
        self.key = key
        slots = EvaluationSlots(
            interval: run.group.interval > 0 ? run.group.interval : interval, tenant: key.tenant, namespace: key.namespace, group: key.name)
        self.around = around
        state = Mutex(State(run: run))
    }

    /// The group as of its last evaluation.
    var run: GroupRun { state.withLock { $0.run } }

    /// - Parameters:
    ///   - old: the loop whose place this one takes; it is stopped.
    ///   - isRestart: lines may still be on their way that were pushed while the server was down.
    func start(after old: GroupLoop? = nil, isRestart: Bool = false) {
        if let old { inherit(old) }
        task.withLock { task in
            task = Task { [self] in
                if let old {
                    await old.stop()
                    // Its last evaluation may have ended only now.
                    inherit(old)
                }
                await work(isRestart: isRestart)
            }
        }
    }

    private func inherit(_ old: GroupLoop) {
        let known = old.run
        let now = around.clock.now()
        state.withLock { state in
            // From the rules as they were read, not from what they have inherited before.
            guard var fresh = try? GroupRun(state.run.group) else { return }
            fresh.inherit(known, at: now)
            state.run = fresh
        }
    }

    func stop() async {
        let running = task.withLock { $0 }
        running?.cancel()
        await running?.value
        let deliveries = state.withLock { $0.deliveries.values.compactMap(\.task) }
        for delivery in deliveries { delivery.cancel() }
    }

    private func work(isRestart: Bool) async {
        var isRestart = isRestart
        while !Task.isCancelled {
            if around.isOurs(key) { await evaluate(isRestart: isRestart) }
            while !Task.isCancelled, !around.isOurs(key) { try? await Task.sleep(for: .seconds(1)) }
            if Task.isCancelled { return }
            // Another server has evaluated it so far: its alerts go on here.
            if let memory = await around.memory(key) { show(memory) }
            isRestart = true
        }
    }

    /// The group as another server has left it.
    func show(_ memory: String) {
        state.withLock { state in
            guard var run = try? GroupRun(state.run.group), (try? run.remember(memory)) != nil else { return }
            state.run = run
        }
    }

    /// At its times, for as long as it is ours.
    private func evaluate(isRestart: Bool) async {
        var last = run.lastTime
        if let known = last {
            var missed = slots.missed(after: known, until: around.clock.now(), age: around.catchUpMax)
            if isRestart, !missed.isEmpty {
                guard (try? await Task.sleep(for: .nanoseconds(around.catchUpDelay))) != nil else { return }
                missed = slots.missed(after: known, until: around.clock.now(), age: around.catchUpMax)
            }
            for time in missed {
                if Task.isCancelled { return }
                await evaluate(at: time, isLate: time != missed.last)
                last = time
            }
        }
        while !Task.isCancelled, around.isOurs(key) {
            guard let time = await nextTime(after: last) else { return }
            await evaluate(at: time, isLate: false)
            last = time
        }
    }

    /// Waits for the next time; those that have passed meanwhile are left out, so that alerts are never late by more than one.
    private func nextTime(after last: Timestamp?) async -> Timestamp? {
        var now = around.clock.now()
        var time = slots.next(after: last ?? now)
        if time <= now {
            let passed = (now - time) / interval
            around.metrics.missed(Int(passed))
            return time + passed * interval
        }
        while time > now {
            // The clock may have been set back.
            if time - now > interval { time = slots.next(after: now) }
            let pause = min(time - now, 30 * .nanosecondsPerSecond)
            guard (try? await Task.sleep(for: .nanoseconds(pause), tolerance: .zero)) != nil else { return nil }
            now = around.clock.now()
        }
        return time
    }

    private func evaluate(at time: Timestamp, isLate: Bool) async {
        let evaluated = try? await around.work().run { [self] in
            var run = self.run
            let samples = await run.evaluate(at: time, around.evaluation)
            return (run, samples)
        }
        // Queries that were cancelled have said nothing.
        guard !Task.isCancelled, case (var run, let samples)? = evaluated else { return }
        var notices: [(AlertReceiver, [AlertNotice])] = []
        state.withLock { state in
            for mark in state.marks {
                switch mark {
                case .undelivered(let notices): run.undelivered(notices)
                case .delivered(let notices, let time): run.delivered(notices, at: time)
                }
            }
            state.marks = []
            if !isLate {
                for kind in around.sender.kinds(for: key.tenant) where state.deliveries[kind]?.isSending != true {
                    state.deliveries[kind]?.task?.cancel()
                    let due = run.notices(
                        for: kind, at: time, resendDelay: around.sender.resendDelay(of: kind), interval: interval,
                        externalLabels: around.evaluation.externalLabels)
                    if !due.isEmpty { notices.append((kind, due)) }
                }
            }
            state.run = run
            for (kind, _) in notices { state.deliveries[kind] = Delivery(isSending: true) }
        }
        around.outbox.add(samples, of: key, memory: run.memory, isLate: isLate)
        around.metrics.evaluated(run)
        for (kind, due) in notices {
            let told = run
            let task = Task { [self] in await deliver(due, kind, told) }
            state.withLock { $0.deliveries[kind]?.task = task }
        }
    }

    /// Tells until somebody listens, or there is something newer to tell.
    private func deliver(_ notices: [AlertNotice], _ kind: AlertReceiver, _ run: GroupRun) async {
        var pause: Int64 = .nanosecondsPerSecond
        var isFirst = true
        var left = notices
        while true {
            let failed = await around.sender.send(left, kind, of: run, tenant: key.tenant)
            let (taken, rest) = (left.filter { !failed.contains($0.rule) }, left.filter { failed.contains($0.rule) })
            let now = around.clock.now()
            state.withLock { state in
                state.deliveries[kind]?.isSending = false
                if !isFirst { state.marks.append(.delivered(taken, at: now)) }
                if isFirst { state.marks.append(.undelivered(rest)) }
            }
            if rest.isEmpty { return }
            (left, isFirst) = (rest, false)
            guard (try? await Task.sleep(for: .nanoseconds(pause))) != nil else { return }
            pause = min(pause * 2, 60 * .nanosecondsPerSecond)
            let goesOn = state.withLock { state in
                // The next evaluation cancels under this lock.
                if Task.isCancelled { return false }
                state.deliveries[kind]?.isSending = true
                return true
            }
            if !goesOn { return }
        }
    }
}
