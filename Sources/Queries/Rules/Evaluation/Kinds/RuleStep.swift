import LogModel

/// What a rule is given for one evaluation.
struct RuleStep: Sendable {
    let time: Timestamp
    let group: RuleGroup
    let evaluation: RuleEvaluation
    /// What has arrived and what is missing; nil in backtests and rule tests.
    var tick: LateTick?
    /// The rule was never evaluated.
    let isFirst: Bool
    /// The series that the rule has written and not ended.
    let openSeries: Set<Labels>

    /// The time of the step's query and samples.
    var queryTime: Timestamp { time.saturatingSubtract(group.queryOffset) }

    /// Runs a rule's query.
    func samples(of rule: CompiledRule) async throws(RuleRun.Failure) -> [RuleSample] {
        guard let metric = rule.metric else {
            throw RuleRun.Failure("rule result is not a vector or scalar")
        }
        var failure: RuleRun.Failure
        switch await evaluation.query(metric, queryTime) {
        case .samples(let samples): return samples
        case .failed(let reason): failure = .init(query: reason)
        case .unavailable(let reason): failure = .init(query: reason, isUnavailable: true)
        }
        failure.isOfPresent = true
        throw failure
    }
}

/// What one evaluation of a rule returns, beside the changes of its alerts.
public struct RuleOutput: Sendable {
    /// Oldest first. A series without a sample at this step ends, unless it is waiting.
    public var samples: [RecordedSample] = []
    var waitingSeries: Set<Labels> = []
    /// The series that revised samples have opened. They end like any other.
    var reopenedSeries: Set<Labels> = []
    /// Notices that are sent once, and never resolve.
    public var events: [ErrorEvent] = []
    /// Set if the rule has failed in part.
    var error: String?

    public static let empty = RuleOutput()
}
