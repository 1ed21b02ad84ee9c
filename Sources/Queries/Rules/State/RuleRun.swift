import LogEngine
import LogModel
import LogQL

/// One rule as it stands.
public struct RuleRun: Sendable {
    public enum Health: String, Sendable {
        case unknown, ok, err
    }

    public let compiled: CompiledRule
    public internal(set) var health = Health.unknown
    /// "" while it is well.
    public internal(set) var lastError = ""
    /// The last evaluation has failed because of the server or its storage.
    public internal(set) var isUnavailable = false
    /// Set while an alerting rule fails; it is not stored.
    var failure: RuleFailure?
    /// See ``keeping(_:)``.
    var keptStandIns: [Alert] = []
    /// Whether alerts were firing when the last evaluation began.
    var wasFiring = false
    /// When its last evaluation began, by the clock.
    public internal(set) var evaluatedAt: Timestamp?
    public internal(set) var seconds = 0.0
    var book = ActiveAlerts()
    /// What the last evaluation without an error has written.
    var series: Set<Labels> = []
    var late = LateRule()
    var review = AlertReview()
    var recording = RecordingBacklog()
    private var wait = BacklogWait()
    public internal(set) var undecided: Undecided?
    /// Why the current window may lack lines because of the server.
    private(set) var outageReason: String?
    var errors = ErrorRuleState()
    var baseline: Baseline?
    public internal(set) var blindness: [Blindness] = []
    /// For `book`, `series` and `late`, from the first evaluation on.
    private var stateMemory: Reservation?

    public var rule: Rule { compiled.rule }
    public var alerts: [Alert] { book.active }

    init(_ compiled: CompiledRule) {
        self.compiled = compiled
        baseline = compiled.baseline
    }

    struct Failure: Error {
        var reason: String
        var isUnavailable = false
        /// The result has more series than `max_query_series` or the group's `limit` allows.
        var isOverLimit = false
        /// The query for the current step has failed.
        var isOfPresent = false

        init(_ reason: String, isOverLimit: Bool = false) {
            self.reason = reason
            self.isOverLimit = isOverLimit
        }

        init(query reason: String, isUnavailable: Bool = false) {
            self.reason =
                (reason.hasPrefix(QueryError.catchingUpPrefix) ? "" : "rule evaluation failed: ")
                + reason
            self.isUnavailable = isUnavailable
            isOverLimit = reason.hasPrefix("maximum number of series")
        }
    }

    /// Evaluates the rule.
    ///
    /// - Parameters:
    ///   - time: of the evaluation; samples have it less the offset.
    ///   - limit: most alerts or series; 0 and below: none.
    ///   - tick: nil in backtests and rule tests.
    /// - Returns: what it writes; nil when it failed, and all stays as it was.
    mutating func evaluate(
        at time: Timestamp, offset: Int64, limit: Int, _ evaluation: RuleEvaluation,
        _ tick: LateTick?
    ) async -> [RecordedSample]? {
        let start = evaluation.clock.now()
        isUnavailable = false
        wasFiring = book.alerts.values.contains { $0.state == .firing }
        let tick = await begin(tick)
        let reviewBefore = review.state
        let lateBefore = late.state
        let errorsBefore = errors
        let outcome: Result<[RecordedSample], Failure>
        do throws(Failure) {
            let before = book
            let samples = try await samples(
                at: time, offset: offset, limit: limit, evaluation, tick)
            guard reserveState(samples, in: evaluation.stateMemory) else {
                book = before
                late.forgetResults()
                throw Failure(
                    "the alerts and series of all rules need more than the \(evaluation.stateMemory.limit) bytes of memory that memory.max "
                        + "leaves for them: aggregate the result of this rule, or raise memory.max")
            }
            outcome = .success(samples)
        } catch {
            outcome = .failure(error)
        }
        evaluatedAt = start
        seconds = Double(max(0, evaluation.clock.now() - start)) / 1e9
        switch outcome {
        case .success(let samples):
            (health, lastError, failure) = (.ok, "", nil)
            review.succeed()
            guard let tick, rule.kind == .record else { return samples }
            return await decided(samples, tick)
        case .failure(let failure):
            (health, lastError, isUnavailable) = (.err, failure.reason, failure.isUnavailable)
            late.state = lateBefore
            errors = errorsBefore
            review.state = reviewBefore
            if let tick { postpone(after: failure, tick) }
            if rule.kind == .alert && evaluation.isLive {
                await note(failure, at: time.saturatingSubtract(offset), evaluation)
            }
            return nil
        }
    }

    /// Notes which steps are undecided or missed, and returns the tick as this rule sees it.
    private mutating func begin(_ tick: LateTick?) async -> LateTick? {
        if tick?.group.maxLateness ?? 0 == 0 { late = LateRule() }
        guard var tick, compiled.newErrors == nil || tick.evaluation.errors == nil else {
            return nil
        }
        tick = await wait.applied(to: tick, of: compiled)
        undecided = tick.coverage.debts.first.map { Undecided(since: $0.step, reason: $0.reason) }
        let isLost = !Loss.suspected(by: compiled, from: tick.time, tick).isEmpty
        outageReason =
            tick.coverage.debts.first { !$0.isLate }?.reason ?? (isLost ? Loss.reason : nil)
        if rule.kind == .record {
            if evaluatedAt != nil && tick.firstUnevaluated < tick.time {
                recording.postpone(from: tick.firstUnevaluated)
            }
        } else if hasFixedLateness(tick) {
            review = AlertReview()
        } else {
            await review.begin(compiled, isNew: evaluatedAt == nil, tick)
        }
        return tick
    }

    private func hasFixedLateness(_ tick: LateTick) -> Bool {
        tick.group.maxLateness > 0 && !compiled.selectors.isEmpty
    }

    private mutating func postpone(after failure: Failure, _ tick: LateTick) {
        if rule.kind == .alert {
            review.fail(failure, tick)
        } else if failure.isUnavailable && tick.source.backfills {
            recording.postpone(from: tick.time)
        }
    }

    /// Returns the recorded samples whose lines have arrived, including those of past steps.
    private mutating func decided(_ present: [RecordedSample], _ tick: LateTick) async
        -> [RecordedSample]
    {
        let run = self
        let past = await recording.release(run, present: present, open: &series, tick)
        if let reason = recording.failure {
            health = .err
            lastError = "cannot record a past step: \(reason)"
        }
        return past + present.filter { !recording.waits($0.labels) }
    }

    /// Whether it fails only because its condition holds for too many series, which a stand-in reports.
    public var isOverLimit: Bool { failure?.overflows.isEmpty == false }

    /// Whether its alerts are sent. Those of a rule with an error of its own expire in an Alertmanager, as with Loki.
    var isNotifying: Bool {
        rule.kind == .alert && compiled.newErrors == nil
            && (health == .ok || health == .err && (isUnavailable || isOverLimit))
    }

    private mutating func note(_ error: Failure, at time: Timestamp, _ evaluation: RuleEvaluation)
        async
    {
        failure = await RuleFailure(
            compiled, isOverLimit: error.isOverLimit, previous: failure, at: time, evaluation)
        guard isNotifying else { return }
        let reason = "the rule cannot be evaluated: " + error.reason.cut(to: 200)
        for alert in alerts where alert.state == .firing {
            book.update(alert.labels) { $0.annotate(Alert.heldAnnotation, reason) }
        }
    }

    /// Returns false if the state has grown and does not fit. The factor covers its copies as JSON, in the catalog and in notifications.
    private mutating func reserveState(_ samples: [RecordedSample], in pool: MemoryPool) -> Bool {
        let alerts = book.alerts.values.reduce(0) {
            $1.annotations.reduce($0 + $1.labels.memoryBytes + 128) { $0 + $1.value.utf8.count }
        }
        let bytes =
            8 * samples.reduce(alerts) { $0 + $1.labels.memoryBytes } + late.byteCount
            + review.byteCount + errors.byteCount
        let memory = stateMemory ?? Reservation(in: pool)
        stateMemory = memory
        guard bytes <= memory.bytes || memory.reserveIfPossible(bytes - memory.bytes) else {
            return false
        }
        memory.settle(at: bytes)
        return true
    }

    private mutating func samples(
        at time: Timestamp, offset: Int64, limit: Int, _ evaluation: RuleEvaluation,
        _ tick: LateTick?
    ) async throws(Failure) -> [RecordedSample] {
        guard case .metric(let metric) = compiled.query else {
            throw Failure("rule result is not a vector or scalar")
        }
        if let range = compiled.newErrors, let source = evaluation.errors {
            try await findEvents(range, from: source, at: time, evaluation)
            return book.active.flatMap { stateSamples(of: $0, at: time.saturatingSubtract(offset)) }
        }
        let queryTime = time.saturatingSubtract(offset)
        if rule.kind == .record {
            return try recorded(
                await present(metric, at: queryTime, evaluation), at: queryTime, limit: limit)
        }
        if let tick, hasFixedLateness(tick) {
            try await updateLateAlerts(metric, tick)
        } else {
            let found = try await present(metric, at: queryTime, evaluation)
            try await updateAlerts(found, at: time, offset: offset, evaluation, tick)
        }
        let active = alerts
        if limit > 0, active.count > limit {
            book.clear(at: time, reason: "the rule has exceeded its limit")
            throw Failure(
                "exceeded limit of \(limit) with \(active.count) alerts", isOverLimit: true)
        }
        return active.flatMap { stateSamples(of: $0, at: queryTime) }
    }

    private func present(_ metric: MetricQuery, at time: Timestamp, _ evaluation: RuleEvaluation)
        async throws(Failure) -> [RuleSample]
    {
        var failure: Failure
        switch await evaluation.query(metric, time) {
        case .samples(let samples): return samples
        case .failed(let reason): failure = Failure(query: reason)
        case .unavailable(let reason): failure = Failure(query: reason, isUnavailable: true)
        }
        failure.isOfPresent = true
        throw failure
    }

    func recorded(_ found: [RuleSample], at time: Timestamp, limit: Int) throws(Failure)
        -> [RecordedSample]
    {
        if limit > 0, found.count > limit {
            throw Failure("exceeded limit of \(limit) with \(found.count) series")
        }
        var seen: Set<Labels> = []
        var samples: [RecordedSample] = []
        for sample in found {
            var labels = sample.labels
            for label in rule.labels {
                labels[label.name] = label.value.isEmpty ? nil : label.value
            }
            labels["__name__"] = rule.name
            guard seen.insert(labels).inserted else {
                throw Failure(
                    "vector contains metrics with the same labelset after applying rule labels")
            }
            samples.append(RecordedSample(labels, time, sample.value))
        }
        return samples
    }

    /// Applies the rule's labels and annotations.
    func alert(
        for sample: RuleSample, at time: Timestamp, _ evaluation: RuleEvaluation,
        _ answers: inout [String: AlertTemplate.Answer]
    ) async throws(Failure) -> Alert {
        let data = AlertData(
            labels: compiled.meaning.templateLabels(of: sample.labels), value: sample.value,
            time: time,
            externalLabels: evaluation.externalLabels, externalURL: evaluation.externalURL)
        var labels = sample.labels
        labels["__name__"] = nil
        for label in compiled.labels {
            let text = await evaluation.expanded(label.template, data, &answers)
            labels[label.name] = text.isEmpty ? nil : text
        }
        labels["alertname"] = rule.name
        // An alert that 0.6.0 has begun keeps its labels, and so its incident.
        if book.alerts[labels]?.series != sample.labels {
            labels = compiled.meaning.keepingGroups(of: sample.labels, in: labels)
        }
        var annotations: [Label] = []
        for annotation in compiled.annotations {
            annotations.append(
                Label(
                    annotation.name, await evaluation.expanded(annotation.template, data, &answers))
            )
        }
        do throws(BudgetError) {
            try Budget.current?.memory.reserve(
                annotations.reduce(labels.memoryBytes + 256) { $0 + $1.value.utf8.count + 64 })
            try Budget.check()
        } catch { throw Failure("rule evaluation failed: \(error)") }
        var alert = Alert(
            labels: labels, annotations: annotations, value: sample.value, activeAt: time)
        alert.series = sample.labels
        alert.source = compiled.inputs.source(of: sample.labels)
        return alert
    }

    /// `ALERTS` and `ALERTS_FOR_STATE`. A label that the rule's template has removed has the template's text here, as Loki writes it.
    private func stateSamples(of alert: Alert, at time: Timestamp) -> [RecordedSample] {
        var labels = Labels(rule.labels.filter { !$0.value.isEmpty })
        for label in alert.labels.pairs { labels[label.name] = label.value }
        var state = labels
        labels["__name__"] = "ALERTS_FOR_STATE"
        state["__name__"] = "ALERTS"
        state["alertstate"] = alert.state.rawValue
        let since = Double(alert.activeAt / .nanosecondsPerSecond)
        return [RecordedSample(state, time, 1), RecordedSample(labels, time, since)]
    }

    /// Goes on with what the rule of the same name and labels knew.
    mutating func inherit(_ old: RuleRun, at time: Timestamp) {
        book = old.book
        series = old.series
        late = old.late
        review = old.review
        review.unusual = nil
        recording = old.recording
        wait = old.wait
        blindness = old.blindness
        stateMemory = old.stateMemory
        health = old.health
        lastError = old.lastError
        failure = old.failure
        evaluatedAt = old.evaluatedAt
        seconds = old.seconds
        if compiled.newErrors != nil {
            errors = old.errors
        } else if old.errors.ledger != nil {
            book = ActiveAlerts()
        } else {
            book.waitAgain(at: time, pendingTime: rule.pendingTime)
        }
    }

    func isSuccessor(of old: RuleRun) -> Bool {
        rule.kind == old.rule.kind && rule.name == old.rule.name && rule.labels == old.rule.labels
    }
}
