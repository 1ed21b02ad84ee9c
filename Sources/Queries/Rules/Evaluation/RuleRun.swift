import LogEngine
import LogModel
import LokiAPI

/// One rule with the state that all kinds share. The rest is in its ``RuleKind``.
public struct RuleRun: Sendable {
    public enum Health: String, Sendable {
        case unknown, ok, err
    }

    /// The outcome of the last evaluation.
    public struct Outcome: Sendable {
        /// When it began, by the clock.
        var startedAt: Timestamp?
        public var seconds = 0.0
        var failure: Failure?
    }

    var kind: any RuleKind
    var outcome: Outcome?
    /// The series that it has written and not ended.
    var series: Set<Labels> = []
    public internal(set) var blindness: [Blindness] = []
    /// For its alerts, series and kind, from the first evaluation on.
    private var stateMemory: Reservation?

    public var compiled: CompiledRule { kind.compiled }
    public var rule: Rule { compiled.rule }
    public var alerts: [Alert] { kind.book.active }
    public var health: Health { outcome.map { $0.failure == nil ? .ok : .err } ?? .unknown }
    /// Empty while it is healthy.
    public var lastError: String { outcome?.failure?.reason ?? "" }
    /// The last evaluation has failed because of the server or its storage.
    public var isUnavailable: Bool { outcome?.failure?.isUnavailable ?? false }
    public var isLearning: Bool { kind.status.isLearning }
    /// The name of the series that it records.
    public var recordedName: String? { kind.status.recordedName }
    var undecided: Undecided? { kind.status.undecided }
    var reviewsSteps: Bool { if case .reviewedSteps = kind.timing { true } else { false } }

    /// All its alerts, with ``Alert/selectedService`` and ``Alert/source``, in no order.
    var matchableAlerts: [Alert] {
        let service = compiled.selectedService
        return kind.book.alerts.values.map { alert in
            var alert = alert
            alert.selectedService = service
            // Releases up to 0.7.0 have stored none.
            alert.source = alert.source ?? compiled.inputs.source(of: alert.series)
            return alert
        }
    }

    init(_ compiled: CompiledRule, isLive: Bool) {
        let kinds = RuleKinds.all.lazy.compactMap { $0.init(compiled, isLive: isLive) }
        guard let first = kinds.first else { preconditionFailure("no kind accepts a rule") }
        kind = first
    }

    struct Failure: Error {
        var reason: String
        var isUnavailable = false
        /// The result has more series than `max_query_series` or the group's `limit` allows.
        var isOverLimit = false
        /// The query for the current step has failed.
        var isOfPresent = false
        /// The rule's alerts end.
        var clearsAlerts = false

        init(_ reason: String) { self.reason = reason }

        init(query reason: String, isUnavailable: Bool = false) {
            self.reason =
                (reason.hasPrefix(QueryError.catchingUpPrefix) ? "" : "rule evaluation failed: ")
                + reason
            self.isUnavailable = isUnavailable
            isOverLimit = reason.hasPrefix("maximum number of series")
        }

        init(_ error: any Error) {
            let response = error as? APIError
            let isUnavailable = response.map { $0.status >= 500 || $0.status == 429 } ?? false
            self.init(query: response?.message ?? "\(error)", isUnavailable: isUnavailable)
        }
    }

    /// Evaluates a copy of the rule's state, and keeps it unless that fails.
    ///
    /// - Returns: nil if the rule has failed.
    mutating func evaluate(_ step: RuleStep) async -> RuleOutput? {
        let clock = step.evaluation.clock
        var next = Outcome(startedAt: clock.now())
        let start = clock.monotonic()
        defer {
            next.seconds = Double(clock.monotonic() - start) / 1e9
            outcome = next
        }
        var step = step
        await kind.prepare(&step)
        do throws(Failure) {
            var copy = kind
            var output = try await copy.evaluate(step)
            output.samples += copy.book.active.flatMap { stateSamples(of: $0, at: step.queryTime) }
            try reserveState(of: copy, output.samples, in: step.evaluation.stateMemory)
            kind = copy
            next.failure = output.error.map { Failure($0) }
            return output
        } catch {
            next.failure = error
            await kind.fail(error, step)
            return nil
        }
    }

    /// The factor covers the state's copies as JSON, in the catalog and in notifications.
    private mutating func reserveState(
        of kind: any RuleKind, _ samples: [RecordedSample], in pool: MemoryPool
    ) throws(Failure) {
        let alerts = kind.book.alerts.values.reduce(0) {
            $1.annotations.reduce($0 + $1.labels.memoryBytes + 128) { $0 + $1.value.utf8.count }
        }
        let current = samples.filter { $0.time == samples.last?.time }
        let bytes =
            8 * current.reduce(alerts) { $0 + $1.labels.memoryBytes } + kind.status.byteCount
        let memory = stateMemory ?? Reservation(in: pool)
        stateMemory = memory
        guard bytes <= memory.bytes || memory.reserveIfPossible(bytes - memory.bytes) else {
            throw Failure(
                "the alerts and series of all rules need more than the \(pool.limit) bytes of memory that memory.max "
                    + "leaves for them: aggregate the result of this rule, or raise memory.max")
        }
        memory.settle(at: bytes)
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

    /// Returns whether it continues an old rule: one of the same kind, name and labels.
    mutating func inherit(_ old: RuleRun, at time: Timestamp) -> Bool {
        guard rule.name == old.rule.name, rule.labels == old.rule.labels,
            let heir = kind.inheriting(old.kind, at: time)
        else { return false }
        self = old
        kind = heir
        return true
    }
}

extension RuleKind {
    fileprivate func inheriting(_ old: any RuleKind, at time: Timestamp) -> Self? {
        guard let old = old as? Self else { return nil }
        var heir = self
        heir.book = old.book
        heir.inherit(old, at: time)
        return heir
    }

    mutating func adopt(any old: any RuleKind) -> Bool { (old as? Self).map { adopt($0) } ?? false }
}
