import LogCatalog
import LogModel
import Rules

typealias GroupState = AlertState<GroupRun>
typealias ReportState = AlertState<SelfAlertReport>

/// An ``AlertState`` of a rule group or of self-alerts.
protocol AnyAlertState: AnyObject, Sendable {
    var key: RuleGroupRecord.Key { get }
    var allAlerts: [Alert] { get }
    var outbox: NotificationOutbox { get }
    func snapshot() -> (text: String, saved: @Sendable () -> Void)?
    /// Adds the text of a snapshot to a change of the catalog.
    var store: @Sendable (_ text: String, inout RuleChange) -> Void { get }
    var quotedTexts: [String] { get }
    var resultLabels: [Labels] { get }
    func applyErasures()
    func holds(_ erased: ErasedText) -> Bool
}

/// What decides, at each attempt, whether a waiting notification is still sent.
struct DeliveryContext: Sendable {
    var silences: @Sendable (_ tenant: String) -> [Silence] = { _ in [] }
    /// Returns the alerts of the tenant's groups and reports, except those of this one.
    var otherAlerts: @Sendable (RuleGroupRecord.Key) -> [Alert] = { _ in [] }
    /// Returns the tenant's groups.
    var runs: @Sendable (_ tenant: String) -> [(key: RuleGroupRecord.Key, run: GroupRun)] = { _ in [] }
    var logs: (@Sendable (_ tenant: String) -> any CauseLogs)?
    /// Returns what the tenant's pending delete and redaction requests name.
    var erasures: @Sendable (_ tenant: String) -> [ErasedText] = { _ in [] }
    let quoteAllowances = QuoteReader.Allowances()
    let incidentTurns = IncidentTurns()
}

/// The alerts of one owner and its notifications on their way. It outlives changes of a group, and its removal until all is sent.
///
/// A notification is stored in the catalog with the change of state that it announces, then sent, then removed. So whichever node continues the
/// group sends what is left, in order. If the catalog fails it is sent all the same.
final class AlertState<Run: AlertOwner>: AnyAlertState {
    private struct State {
        var run: Run
        var outbox = NotificationOutbox()
        /// Those since the running evaluation has copied `run`.
        var withdrawals: [Withdrawal] = []
        /// Increases when the rules are replaced, which voids a running evaluation.
        var version = 0
        /// Increases when this node begins or ceases to evaluate it, which voids its queued messages.
        var tenure = 0
        var isOwned = false
        var isRemoved = false
        /// It is removed, and its last notifications have been planned.
        var isEnded = false
        var isForgotten = false
        /// False: remote write gets no end markers.
        var endsSeries = true
        /// The sequence numbers of the last notifications that were queued, and stored.
        var queued = 0
        var saved = 0
        /// The stored text that `run` was made of.
        var source: String?
        /// The erasures that have changed it. A running evaluation and the receivers' queues have older copies.
        var erasures: [ErasedText] = []
        /// The numbers of changes by erasures, and of those that are stored.
        var erased = 0
        var erasedAndSaved = 0

        var isIdle: Bool { run.isEmpty && !outbox.hasDurable }
    }

    /// How long a notification waits for the catalog.
    private static var saveWait: Int64 { 2 * .nanosecondsPerSecond }
    /// A first attempt within this time uses the quotes that the evaluation has read.
    private static var quoteAgeMax: Int64 { 3 * .nanosecondsPerSecond }
    /// How long a digest waits while none of its lines can be read.
    private static var quoteWait: Int64 { 30 * .nanosecondsPerSecond }
    /// Nobody waits for the end of a removed group's alerts after this time.
    private static var relevantFor: Int64 { 86_400 * .nanosecondsPerSecond }

    let key: RuleGroupRecord.Key
    let store: @Sendable (_ text: String, inout RuleChange) -> Void
    let isOurs: @Sendable () -> Bool
    /// In a cluster, reads who its nodes are at this moment; blocks briefly.
    private let refreshOwner: (@Sendable () -> Void)?

    let context: DeliveryContext
    private let notifier: Notifier
    private let writer: RuleStateWriter
    private let clock: WallClock
    private let state: Monitor<State>

    /// - Parameter store: by default, the state is that of the rule group `key`.
    init(
        _ run: Run, _ key: RuleGroupRecord.Key, notifier: Notifier, writer: RuleStateWriter, clock: WallClock,
        store: (@Sendable (String, inout RuleChange) -> Void)? = nil, context: DeliveryContext = DeliveryContext(),
        refreshOwner: (@Sendable () -> Void)? = nil, isOurs: @escaping @Sendable () -> Bool
    ) {
        self.store = store ?? { text, change in change.remembering[key] = text }
        self.context = context
        self.refreshOwner = refreshOwner
        (self.key, self.notifier, self.writer, self.clock, self.isOurs) = (key, notifier, writer, clock, isOurs)
        state = Monitor(State(run: run))
    }

    var run: Run { state.withLock { $0.run } }
    var outbox: NotificationOutbox { state.withLock { $0.outbox } }
    var text: String? { state.withLock { GroupSnapshot($0.run, outbox: $0.outbox) }.text }
    var allAlerts: [Alert] { run.allAlerts }
    /// Whether it has nothing to store.
    var isIdle: Bool { state.withLock { $0.isIdle } }
    var isRemoved: Bool { state.withLock { $0.isRemoved } }
    var isEnded: Bool { state.withLock { $0.isEnded } }
    var isFinished: Bool { state.withLock { $0.isEnded && $0.outbox.pending.isEmpty } }
    /// Whether the catalog has been told that it is finished.
    var isForgotten: Bool { state.withLock { $0.isForgotten } }
    /// Whether it has never been handed to or taken from another node.
    var isFresh: Bool { state.withLock { $0.tenure == 0 } }

    private var lane: String { [key.tenant, key.namespace, key.name].joined(separator: "\0") }

    var quotes: QuoteReader? {
        context.logs.map { QuoteReader(logs: $0(key.tenant), group: lane, allowances: context.quoteAllowances, clock: clock) }
    }

    /// Whether this node evaluates it; notices when that has ended.
    func checkOwned() -> Bool {
        let isOurs = isOurs()
        return state.change { state in
            if !isOurs && (state.isOwned || state.tenure == 0) {
                (state.isOwned, state.tenure, state.source) = (false, state.tenure + 1, nil)
            }
            return state.isOwned
        }
    }

    /// Takes the state that the catalog has, unless this node evaluates the group.
    func restore(_ text: String) throws(FormatError) {
        try state.withLock { state throws(FormatError) in
            if state.isOwned || state.source == text { return }
            state.source = text
            let stored = try GroupSnapshot(restoring: text, into: state.run)
            let isOld = stored.run.lastTime ?? .min < clock.now().saturatingSubtract(Self.relevantFor)
            let isStale = state.isRemoved && stored.outbox.pending.isEmpty && isOld
            state.run = isStale ? try state.run.restored(from: .members([]), at: nil) : stored.run
            state.outbox = stored.outbox
            state.isEnded = false
        }
    }

    /// Begins to evaluate it here, and sends what was left.
    func acquire() {
        state.withLock { ($0.isOwned, $0.tenure, $0.queued, $0.saved) = (true, $0.tenure + 1, 0, $0.outbox.lastSequence) }
        queueNew(inheritedAt: refreshOwner == nil ? nil : clock.monotonic())
    }

    /// What an evaluation works on.
    struct Draft: Sendable {
        var run: Run
        var output = RuleOutput.empty
        var storedNames: Set<String> = []
        var notifications: [Notification] = []
        fileprivate var isErased = false
        fileprivate var version: Int
        fileprivate var tenure: Int
    }

    func begin() -> Draft {
        state.withLock { state in
            state.withdrawals = []
            return Draft(run: state.run, version: state.version, tenure: state.tenure)
        }
    }

    /// Returns a planner with the routes, silences and backlog of this moment.
    func planner(at time: Timestamp, interval: Int64) -> NotificationPlanner {
        var planner = NotificationPlanner(notifier.routes(of: key.tenant), at: time, interval: interval)
        planner.outbox = outbox
        planner.silences = context.silences(key.tenant)
        planner.now = clock.now()
        planner.otherAlerts = { [context, key] in context.otherAlerts(key) }
        planner.otherMembers = { [context, key] in
            context.runs(key.tenant).filter { $0.key != key }.flatMap(\.run.incidentMembers)
        }
        return planner
    }

    /// Takes the result of an evaluation, unless the group has changed or moved meanwhile.
    func commit(_ draft: Draft) {
        let erasure = self.erasure
        let rules = draft.run.compiledRules
        // Remote write cannot replace a sample.
        var remote = draft.output.samples.filter { $0.revision == 0 }
        if !remote.isEmpty && !notifier.writers.isEmpty {
            let mask = secretMask
            remote = remote.map { $0.masked(by: mask) }
        }
        let isNews = state.withLock { state -> Bool? in
            guard state.isOwned, state.version == draft.version, state.tenure == draft.tenure else { return nil }
            writer.add(remote.filter { state.endsSeries || !$0.isEnd }, of: key)
            writer.results.add(draft.output.samples, of: key, names: draft.storedNames)
            let transitions = draft.run.transitions(since: state.run, at: draft.run.lastTime ?? clock.now())
            writer.results.add(erasure.erased(transitions, rules: rules), of: key)
            let before = exchange(&state.run, with: draft.run)
            for withdrawal in exchange(&state.withdrawals, with: []) { withdrawal.apply(to: &state.run) }
            state.isEnded = state.isRemoved
            state.outbox.add(draft.notifications)
            let isErased = erase(erasure, in: &state) || draft.isErased
            if state.outbox.pending.isEmpty { state.erasures = [] }
            // The series that an erasure has ended are no news, but its request waits for this state.
            if isErased || erasure.isUnseen(at: before.lastTime) {
                state.erased += 1
                return true
            }
            if state.isRemoved || draft.notifications.contains(where: \.isDurable) { return true }
            // An urgent write does not wait for samples that cannot be stored, so a crash would lose them.
            return draft.run.differsInState(from: before) && writer.results.errors(of: key).isEmpty
        }
        guard let isNews else { return }
        writer.save(self, atOnce: isNews)
        queueNew()
    }

    /// - Parameter inheritedAt: the monotonic time at which this node has found them in the catalog.
    private func queueNew(inheritedAt: Int64? = nil) {
        let (notifications, tenure) = state.withLock { state in
            let after = exchange(&state.queued, with: state.outbox.lastSequence)
            return (state.outbox.pending.filter { $0.sequence > after }, state.tenure)
        }
        if notifications.isEmpty { return }
        let (deadline, mask) = (clock.monotonic() + Self.saveWait, secretMask)
        for notification in notifications {
            let (sequence, needed) = (notification.sequence, notification.isDurable ? notification.sequence : 0)
            for receiver in notification.receivers {
                var message = NotificationSender.Message(tenant: key.tenant, lane: lane, notification: notification)
                message.readiness = { [self] in
                    _ = state.wait(nanoseconds: max(0, deadline - clock.monotonic())) {
                        $0.saved >= needed || $0.tenure != tenure ? true : nil
                    }
                    if needed > 0 { refreshOwner?() }
                    guard checkOwned() && state.withLock({ $0.tenure }) == tenure else { return .obsolete }
                    return inheritedAt.map { .inherited(seconds: Double(clock.monotonic() - $0) / 1e9) } ?? .ready
                }
                message.quoted = { [self, queuedAt = clock.monotonic()] in quoted($0, for: receiver, queuedAt: queuedAt) }
                message.remaining = { [self] notices in withdraw(from: notices, to: receiver) }
                message.erased = { [self] in erasure.deliverable($0, rules: run.compiledRules) }
                message.mask = mask
                message.onError = { [self] reason in changeOutbox(tenure) { $0.errors.updateValue(reason, forKey: receiver) == nil } }
                notifier.send(message, to: receiver) { [self] in
                    changeOutbox(tenure) { $0.remove(sequence, for: receiver, at: clock.now()) }
                }
            }
        }
    }

    private func quoted(_ notices: [AlertNotice], for receiver: String, queuedAt: Int64) -> [AlertNotice]? {
        let age = clock.monotonic() - queuedAt
        let isCurrent = age < Self.quoteAgeMax && outbox.errors[receiver] == nil && notices.contains { $0.quote != nil || $0.cause != nil }
        let mayBeErased = erasure.isUnseen(at: clock.now().saturatingSubtract(Self.quoteAgeMax + Self.quoteWait))
        guard !isCurrent || mayBeErased, let refreshed = quotes?.refreshed(notices, for: receiver) else { return notices }
        let isUnreadDigest = refreshed.allSatisfy { $0.event != nil && $0.awaitsQuote }
        return isUnreadDigest && age < Self.quoteWait ? nil : refreshed
    }

    /// Returns the notices that no silence, pause, deletion or newer alert has made obsolete.
    private func withdraw(from notices: [AlertNotice], to receiver: String) -> [AlertNotice] {
        let withdrawal = Withdrawal(
            notices, to: receiver, from: run, routes: notifier.routes(of: key.tenant),
            silences: context.silences(key.tenant), now: clock.now()
        ) { context.otherAlerts(key) }
        guard withdrawal.changesAlerts else { return withdrawal.remaining }
        state.withLock { state in
            withdrawal.apply(to: &state.run)
            state.withdrawals.append(withdrawal)
        }
        return withdrawal.remaining
    }

    /// - Parameter change: returns whether it is worth storing.
    private func changeOutbox(_ tenure: Int, _ change: (inout NotificationOutbox) -> Bool) {
        if state.withLock({ $0.tenure == tenure && (change(&$0.outbox) || $0.isEnded) }) { writer.save(self, atOnce: true) }
    }

    /// Returns the text for the catalog, which is empty once the group is finished, and what to call when it is stored.
    func snapshot() -> (text: String, saved: @Sendable () -> Void)? {
        guard checkOwned() else { return nil }
        let held = state.withLock { $0 }
        let isFinished = held.isIdle || held.isEnded && held.outbox.pending.isEmpty
        guard let text = isFinished ? "" : GroupSnapshot(held.run, outbox: held.outbox).text else { return nil }
        return (
            text,
            { [self, tenure = held.tenure, sequence = held.outbox.lastSequence, erased = held.erased] in
                state.change { $0.erasedAndSaved = max($0.erasedAndSaved, erased) }
                state.change { if $0.tenure == tenure { ($0.saved, $0.isForgotten) = (sequence, text.isEmpty) } }
            }
        )
    }
}

/// Masking and erasure (decisions 0113 and 0114).
extension AlertState {
    private var externalLabels: Labels { notifier.routes(of: key.tenant).externalLabels }

    private var secretMask: TextMask {
        TextMask.secrets.sparing(run.compiledRules.map(\.rule), labels: externalLabels, texts: notifier.channels.map(\.receiver.name))
    }

    private var erasure: StateErasure {
        let pending = context.erasures(key.tenant)
        let applied = state.withLock { $0.erasures }.filter { old in !pending.contains { $0.id == old.id } }
        let all = pending + applied
        return StateErasure(all, externalLabels: all.isEmpty ? Labels() : externalLabels)
    }

    /// The state for readers: without what pending requests name, even before the next evaluation.
    var shownRun: Run {
        var run = run
        _ = run.erase(erasure, .unconfirmed)
        return run
    }

    var quotedTexts: [String] { run.quotedTexts + outbox.pending.flatMap(\.quotedTexts) }

    var resultLabels: [Labels] {
        let external = externalLabels.pairs
        let notices = outbox.pending.flatMap { $0.notices + $0.context }
        return run.resultLabels + notices.map { notice in Labels(notice.labels.pairs.filter { !external.contains($0) }) }
    }

    func applyErasures() {
        let erasure = erasure
        guard !erasure.isEmpty, checkOwned() else { return }
        if state.withLock({ erase(erasure, in: &$0) }) { writer.save(self, atOnce: true) }
    }

    private func erase(_ erasure: StateErasure, in state: inout State) -> Bool {
        if erasure.isEmpty { return false }
        let isRunChanged = state.run.erase(erasure, .ended)
        guard state.outbox.erase(erasure, rules: state.run.compiledRules) || isRunChanged else { return false }
        state.erasures = erasure.erasures
        state.erased += 1
        return true
    }

    /// Of a group that another node evaluates, it has the state that the catalog has.
    func holds(_ erased: ErasedText) -> Bool {
        let erasure = StateErasure([erased], externalLabels: externalLabels)
        var copy = state.withLock { $0 }
        if copy.isOwned && copy.erasedAndSaved < copy.erased { return true }
        return copy.run.erase(erasure, .unconfirmed) || copy.outbox.erase(erasure, rules: copy.run.compiledRules)
    }
}

extension GroupState {
    /// Ends the alerts and series whose lines are erased. Call it before notifications are planned.
    func applyErasures(to draft: inout Draft) {
        draft.isErased = draft.run.erase(erasure, samples: &draft.output.samples, previous: run.lastTime)
    }

    private static let withoutDestination =
        "cannot keep the series: the group is remote_write_only, and the server has no remote write. A restricted credential's group is so "
        + "unless each recording rule keeps the labels of an allowed selector in `by (…)`, or sets them in `labels`"

    /// Rules that stay keep their alerts; those of the others end.
    ///
    /// - Parameter fresh: nil removes the group.
    func replace(with fresh: GroupRun?, endsSeries: Bool = true) {
        let erasure = erasure
        state.withLock { state in
            var run = fresh ?? GroupRun(removed: key.name)
            run.inherit(state.run, at: clock.now())
            state.endsSeries = endsSeries
            if state.isRemoved { run.forgetLastTime() }
            if state.isOwned {
                let transitions = run.transitions(since: state.run, at: clock.now())
                writer.results.add(erasure.erased(transitions, rules: state.run.compiledRules), of: key)
                // The transitions include them.
                _ = run.takeUnrecordedEnds()
            }
            (state.run, state.version, state.isRemoved, state.isEnded, state.source) = (run, state.version + 1, fresh == nil, false, nil)
        }
    }

    /// Makes the rules unhealthy whose last samples could not be stored.
    func addStorageFailures(to run: inout GroupRun) {
        let errors = writer.results.errors(of: key)
        let isDropped = run.group.isRemoteWriteOnly && notifier.writers.isEmpty
        run.failRecordedSeries { isDropped ? Self.withoutDestination : errors[$0] }
    }

    /// Begins to evaluate it here, and records the ends of the alerts whose rules have changed meanwhile.
    func acquireGroup() {
        acquire()
        applyErasures()
        writer.results.add(state.withLock { $0.run.takeUnrecordedEnds() }, of: key)
    }
}
