import LogModel
import LogQL

/// Finds the comparisons of `search` stages that cannot read the values of their field, as
/// `took>1s` cannot read `200`. A negation or an alternative would hide that they never hold.
package struct ComparisonCheck {
    package static let sampleLines = 100
    /// A longer list of alternatives tries many names, and few of them exist.
    private static let alternativesMax = 3

    /// The lines that reach the first of the comparisons, and have one of their fields.
    package let sample: LogQuery
    private let tests: [String: [QuantityTest]]

    /// Nil if the query has nothing to check.
    ///
    /// - Parameter isEmpty: whether nothing has matched, which makes every comparison suspect.
    package init?(_ query: LogQuery, isEmpty: Bool) {
        var tests: [String: [QuantityTest]] = [:]
        var suspects: [(name: String, stage: Int)] = []
        for case (let index, .search(let search)) in query.stages.enumerated() {
            let count = search.alternatives.count
            for alternative in search.alternatives {
                guard case .field(let name, var filter) = alternative.test else { continue }
                if case .and(_, let upper) = filter { filter = upper }
                guard let test = QuantityTest(filter) else { continue }
                tests[name, default: []].append(test)
                let mayHide = isEmpty || alternative.isNegative || count > 1
                if test.bound.kind == .duration || mayHide && count <= Self.alternativesMax {
                    suspects.append((name, index))
                }
            }
        }
        let examples = [MeasuredValue(.number, 1), MeasuredValue(.duration, 1)]
        suspects.removeAll { name, _ in examples.allSatisfy { Self.isRead($0, by: tests[name]) } }
        guard let first = suspects.first else { return nil }
        let names = Set(suspects.map(\.name))
        self.tests = tests.filter { names.contains($0.key) }
        sample = query.lines(having: names.sorted(), before: first.stage)
    }

    private static func isRead(_ value: MeasuredValue, by tests: [QuantityTest]?) -> Bool {
        tests?.contains { $0.reads(value) } == true
    }

    /// - Parameter lines: all labels of each line of the ``sample``.
    package func warnings(for lines: [Labels]) -> [String] {
        tests.sorted { $0.key < $1.key }.compactMap { name, tests in
            let texts = lines.compactMap { $0[name + "_extracted"] ?? $0[name] }
            let values = texts.map { (text: $0, value: MeasuredValue(reading: $0)) }
                .filter { $0.value.number != 0 }
            let unread = values.filter { !Self.isRead($0.value, by: tests) }
            guard let (text, value) = unread.first else { return nil }
            let wanted = tests[0].bound.unit.noun
            return unread.count == values.count
                ? "`\(name)` is \(value.unit.noun), but a condition compares it with \(wanted)"
                : "a condition ignores values of `\(name)` such as `\(text)`: expected \(wanted)"
        }
    }
}

extension LogQuery {
    /// The lines that reach a stage with one of these fields, whichever `distinct` or `in` keep.
    func lines(having names: [String], before stage: Int) -> LogQuery {
        var present: TextSearch?
        for name in names {
            let stage = Stage.searching(name, anyOf: [.string(Matcher(name, .matches, ".+"))])
            guard case .search(var search) = stage else { continue }
            search.alternatives += present?.alternatives ?? []
            present = search
        }
        var query = LogQuery(
            matchers: matchers, stages: stages[..<stage].filter { !$0.needsWholeRange })
        if let present { query.stages.append(.search(present)) }
        return query
    }
}

extension QueryContext {
    /// Runs the ``ComparisonCheck`` of a query, if it has one.
    package func checkComparisons(
        of query: LogQuery, in time: TimeRange, isEmpty: Bool = false
    ) async throws(QueryError) {
        guard !time.isEmpty, let check = ComparisonCheck(query, isEmpty: isEmpty) else { return }
        for warning in check.warnings(for: try await sample(check.sample, in: time)) {
            warn(warning)
        }
    }

    /// All labels of each of the newest lines. The scan is not part of the query's statistics.
    func sample(_ query: LogQuery, in time: TimeRange) async throws(QueryError) -> [Labels] {
        let helper = helper(distributing: query)
        let request = LogQueryRequest(query: query, time: time, limit: ComparisonCheck.sampleLines)
        let plan = try await helper.resolved(try PipelinePlan(query, passes: passes), in: time)
        let found = try await LogEvaluator(request: request, plan: plan, context: helper)
            .entries(in: time, limit: request.limit)
        defer { release(found.reserved) }
        return found.entries.indices.map(found.allLabels)
    }
}
