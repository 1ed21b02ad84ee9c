import LogModel
import LogQL
import Synchronization

/// Queries of one evaluation of a group, each run once: rules that differ in their bound only, or record what another compares, share an answer.
///
///     sum(rate({a="b"}[5m])) > 10        runs      sum(rate({a="b"}[5m]))        and compares here
final class SharedQueries: Sendable {
    private struct Question: Hashable {
        var text: String
        var time: Timestamp
    }

    private let evaluation: RuleEvaluation
    private let counts: SharedCounts
    private let answers = Mutex<[Question: RuleAnswer]>([:])

    private init(_ evaluation: RuleEvaluation, _ queries: [MetricQuery]) {
        self.evaluation = evaluation
        counts = SharedCounts(queries.map { Self.compared($0)?.left ?? $0 })
    }

    /// The same evaluation, for so long as it is held.
    ///
    /// - Parameter queries: that will be asked.
    static func sharing(_ evaluation: RuleEvaluation, _ queries: [MetricQuery]) -> RuleEvaluation {
        let shared = SharedQueries(evaluation, queries)
        var sharing = evaluation
        sharing.query = { query, time in await shared.answer(query, at: time) }
        return sharing
    }

    private func answer(_ query: MetricQuery, at time: Timestamp) async -> RuleAnswer {
        guard let (left, op, bound) = Self.compared(query) else { return await counted(query, at: time) }
        // More series than an answer may have are no mistake where few of them pass.
        guard case .samples(let samples) = await counted(left, at: time) else { return await evaluation.query(query, time) }
        return .samples(samples.filter { Self.passes($0.value, op, bound) })
    }

    /// What a query compares with a number.
    private static func compared(_ query: MetricQuery) -> (left: MetricQuery, op: BinaryOperation.Operator, bound: Double)? {
        guard case .binary(let operation) = query, operation.op.isComparison, !operation.returnBool, operation.matching == nil,
            case .literal(let bound) = operation.right, isVector(operation.left)
        else { return nil }
        return (operation.left, operation.op, bound)
    }

    private func counted(_ query: MetricQuery, at time: Timestamp) async -> RuleAnswer {
        guard let shared = counts.shared(query), case .samples(let samples) = await known(shared.query, at: time) else {
            return await known(query, at: time)
        }
        return .samples(shared.answer(samples))
    }

    private func known(_ query: MetricQuery, at time: Timestamp) async -> RuleAnswer {
        let question = Question(text: query.description, time: time)
        if let answer = answers.withLock({ $0[question] }) { return answer }
        let answer = await evaluation.query(query, time)
        answers.withLock { $0[question] = answer }
        return answer
    }

    /// Comparisons of numbers with numbers mean something else.
    private static func isVector(_ query: MetricQuery) -> Bool {
        switch query {
        case .range, .vector: true
        default: false
        }
    }

    private static func passes(_ value: Double, _ op: BinaryOperation.Operator, _ bound: Double) -> Bool {
        switch op {
        case .greater: value > bound
        case .greaterOrEqual: value >= bound
        case .less: value < bound
        case .lessOrEqual: value <= bound
        case .equal: value == bound
        case .notEqual: value != bound
        default: false
        }
    }
}
