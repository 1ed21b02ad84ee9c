import LogEngine
import LogModel
import LogQL
import PlainSearch

/// Warns if the condition of a measure cannot hold, since an error rate of 0 % looks like good news.
struct UnmetConditions {
    /// Each field takes a scan.
    private static let fieldsMax = 2

    let request: StatsRequest
    let context: QueryContext

    /// - Parameter stages: those of the conditions that no line has met.
    func explain(_ stages: [Stage]) async throws(QueryError) {
        var checked = Set<String>()
        for case .search(let search) in stages where checked.count < Self.fieldsMax {
            guard let tests = Self.fieldTests(of: search), let name = tests.first?.name,
                checked.insert(name).inserted
            else { continue }
            var hasField = search
            for (index, test) in tests.enumerated() {
                hasField.alternatives[index].test = .field(
                    name: test.name, .string(Matcher(test.name, .matches, ".+")))
            }
            let tally = try await tally(of: name, after: .search(hasField))
            if tally.lines == 0 {
                context.warn("no matching line has the field `\(name)`")
            } else {
                var log = request.query
                log.stages.append(.search(search))
                try await context.checkComparisons(of: log, in: request.time, isEmpty: true)
            }
        }
    }

    private func tally(
        of field: String, after stage: Stage
    ) async throws(QueryError) -> ValueTally {
        var scan = StatsScan(groups: [], buckets: nil)
        scan.fields = [StatsScan.Field(field, .sums)]
        var log = request.query
        log.stages.append(stage)
        let groups = try await StatsGroups(
            scan, of: log, in: request.time, steps: nil, exactSamplesMax: 0, context)
        return groups.count == 0 ? ValueTally() : groups.tally(of: 0)
    }

    /// Nil unless every alternative needs a value of a field that was typed.
    private static func fieldTests(of search: TextSearch) -> [(name: String, filter: LabelFilter)]?
    {
        var tests: [(name: String, filter: LabelFilter)] = []
        for alternative in search.alternatives {
            guard case .field(let name, let filter) = alternative.test, !alternative.isNegative,
                !RequestTerm.wrote(alternative)
            else { return nil }
            tests.append((name, filter))
        }
        return tests
    }
}
