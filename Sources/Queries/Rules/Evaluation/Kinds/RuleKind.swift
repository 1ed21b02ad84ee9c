import LogModel
import LokiAPI

/// One kind of rule, with the state that only this kind has.
///
/// A new kind is a type in this folder and an entry in ``RuleKinds/all``. It needs the first five
/// members, and if it has state beside its alerts, also `inherit`, `write` and `restore`. The
/// defaults do not wait for missing lines, enforce `limit` or raise substitutes: ``AlertingRule``
/// shows how.
protocol RuleKind: Sendable {
    /// Names the kind in stored state.
    static var type: String { get }
    /// Returns nil if the rule is of another kind.
    ///
    /// - Parameter isLive: false in backtests and rule tests, which notify nobody.
    init?(_ rule: CompiledRule, isLive: Bool)
    var compiled: CompiledRule { get }
    /// Its alerts. They are stored, listed and notified without further code.
    var book: ActiveAlerts { get set }
    /// Evaluates one step. It runs on a copy, which is discarded if it throws.
    mutating func evaluate(_ step: RuleStep) async throws(RuleRun.Failure) -> RuleOutput

    // MARK: around an evaluation

    /// Runs before ``evaluate(_:)``. Its changes last even if the evaluation fails.
    mutating func prepare(_ step: inout RuleStep) async
    /// Runs after a failed evaluation, on the state from before it.
    mutating func fail(_ failure: RuleRun.Failure, _ step: RuleStep) async
    var timing: RuleTiming { get }
    var status: RuleStatus { get }

    // MARK: edits and restarts

    /// Continues the rule of the same name and labels that it replaces, and whose `book` it has. The
    /// query may have changed.
    mutating func inherit(_ old: Self, at time: Timestamp)
    /// Returns whether it continues a removed rule that had another name or other labels. The
    /// alerts of that rule end, and after a restart only its stored state is known.
    mutating func adopt(_ old: Self) -> Bool
    /// Writes its members of the rule's stored state (docs/format/rules.md).
    func write(to object: inout JSONObject)
    /// Reads those members, after its `book`.
    mutating func restore(_ stored: StoredRule) throws(FormatError)

    /// Removes what it stores about erased series, apart from alerts. Returns whether it had any.
    mutating func forgetSeries(where isErased: (Labels) -> Bool) -> Bool

    // MARK: notifications

    /// Whether a notice that waits for its receiver may be of this rule, and so is still sent.
    func mayHaveSent(_ notice: AlertNotice) -> Bool
}

enum RuleKinds {
    /// A rule is of the first kind that accepts it. ``AlertingRule`` accepts all, so it is last.
    static let all: [any RuleKind.Type] = [
        RecordingRule.self, ErrorEventRule.self, AlertingRule.self,
    ]
}

/// How a kind of rule depends on the arrival of its lines.
enum RuleTiming: Equatable {
    /// It reads whatever has arrived, so it can be evaluated at any time.
    case arrivals
    /// It reads the window of each step, and must itself wait for the lines that the tick lacks.
    case steps
    /// It also evaluates past steps again when late lines change them.
    case reviewedSteps(isInReview: Bool)
}

/// What a kind of rule reports about its state.
struct RuleStatus {
    /// The rule's state in the API while it has no alerts.
    var idleState = "inactive"
    /// Whether receivers are told of its alerts.
    var isNotifying = true
    /// It is still reading the stored lines, and announces nothing.
    var isLearning = false
    var undecided: Undecided?
    /// The alerts that replace its own while it fails.
    var substitutes = Substitutes()
    /// The name of the series that Sigyn stores for it.
    var recordedName: String?
    /// The first step of each series that waits for lines.
    var unwritten = RecordingBacklog.Cursors()
    /// The memory of its state, apart from its alerts, including the copies as JSON.
    var byteCount = 0
    /// Changes with any state that a crash must not lose, which is then stored at once.
    var checkpoint: Int64?
}

extension RuleKind {
    var rule: Rule { compiled.rule }
    var timing: RuleTiming { .steps }
    var status: RuleStatus { RuleStatus() }

    func prepare(_ step: inout RuleStep) {}
    func fail(_ failure: RuleRun.Failure, _ step: RuleStep) {}
    func inherit(_ old: Self, at time: Timestamp) {}
    func adopt(_ old: Self) -> Bool { false }
    func write(to object: inout JSONObject) {}
    func restore(_ stored: StoredRule) {}
    func forgetSeries(where isErased: (Labels) -> Bool) -> Bool { false }
    func mayHaveSent(_ notice: AlertNotice) -> Bool { notice.hasLabels(of: rule) }
}
