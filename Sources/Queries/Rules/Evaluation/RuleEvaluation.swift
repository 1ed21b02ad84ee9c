import LogModel
import LogQL

/// What a query of a rule answers.
public enum RuleAnswer: Sendable {
    case samples([RuleSample])
    /// The reason, as the query API gives it.
    case failed(String)
    /// The same for a failure of the server or its storage, which any query could have met.
    case unavailable(String)

    /// Why the server could not run the query, if that is the case.
    var unavailability: String? { if case .unavailable(let reason) = self { reason } else { nil } }

    public init(_ result: QueryResult) {
        switch result {
        case .vector(let samples): self = .samples(samples.map { RuleSample($0.labels, $0.value) })
        case .scalar(_, let value): self = .samples([RuleSample(Labels(), value)])
        case .streams, .matrix: self = .failed("rule result is not a vector or scalar")
        }
    }
}

/// What rules need from around them.
public struct RuleEvaluation: Sendable {
    /// Runs a metric query at one time.
    public var query: @Sendable (MetricQuery, Timestamp) async -> RuleAnswer
    public var clock: WallClock
    public var externalLabels: Labels
    /// Without a slash at its end.
    public var externalURL: String
    /// Counts the alerts and series that rules keep between evaluations.
    public var stateMemory: MemoryPool
    /// Nil in backtests and rule tests, which have all their lines and notify nobody.
    public var late: LateSource?
    /// Returns a lookup of the receivers that would be told of an event now.
    public var routing: @Sendable () -> (Alert) -> [String] = { { _ in [""] } }
    /// Returns nil if no outage can claim the errors that begin now.
    public var incidentOutlook: @Sendable () -> IncidentOutlook? = { nil }
    /// Returns the names of the labels that the tenant's routes test, and then those that its silences do.
    public var testedLabels: @Sendable () -> [String] = { [] }

    public init(
        clock: WallClock, externalLabels: Labels = Labels(), externalURL: String = "", stateMemory: MemoryPool = MemoryPool(),
        query: @escaping @Sendable (MetricQuery, Timestamp) async -> RuleAnswer
    ) {
        self.clock = clock
        self.externalLabels = externalLabels
        self.externalURL = externalURL
        self.stateMemory = stateMemory
        self.query = query
    }

    /// One template may ask so many queries.
    private static let queriesMax = 10

    /// A template's text, with the queries that it runs.
    func expanded(_ template: AlertTemplate, _ data: AlertData, _ answers: inout [String: AlertTemplate.Answer]) async -> String {
        for _ in 0...Self.queriesMax {
            // Groups share their threads, and a template may be slow.
            await Task.yield()
            switch template.expanded(data, answers: answers) {
            case .text(let text): return text
            case .needs(let text): answers[text] = await answer(text, at: data.time)
            }
        }
        return "<error expanding template: it runs more than \(Self.queriesMax) queries>"
    }

    private func answer(_ text: String, at time: Timestamp) async -> AlertTemplate.Answer {
        let parsed: Query
        do throws(SyntaxError) { parsed = try Query(parsing: text) } catch { return .failed("\(error)") }
        guard case .metric(let metric) = parsed else { return .failed("rule result is not a vector or scalar") }
        switch await query(metric, time) {
        case .samples(let samples): return .samples(samples)
        case .failed(let reason), .unavailable(let reason): return .failed(reason)
        }
    }
}
