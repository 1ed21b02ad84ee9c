import LogModel
import LogQL
import LogScan

/// What the `search` stages of a query ask of a name. They also test the field that a label or
/// metadata of that name hides, so `stats` has to find out which of the two they mean.
package struct SearchedName {
    /// For each stage, the tests of which one has to hold.
    private var stages: [(tests: [LabelTest], hasOtherAlternatives: Bool)] = []

    package init(_ name: String, in query: LogQuery) throws(QueryError) {
        var names = RowNames()
        for case .search(let search) in query.stages {
            var tests: [LabelTest] = []
            for alternative in search.alternatives where !alternative.isNegative {
                guard case .field(name, let filter) = alternative.test else { continue }
                tests.append(try LabelTest(searching: filter, names: &names))
            }
            if !tests.isEmpty { stages.append((tests, tests.count < search.alternatives.count)) }
        }
    }

    package var isTested: Bool { !stages.isEmpty }

    package func isSought(_ value: UnsafeRawBufferPointer) -> Bool {
        stages.allSatisfy { $0.tests.contains { $0.finds(value) } }
    }

    /// Whether a line with this value can only have matched by another one.
    package func excludes(_ value: UnsafeRawBufferPointer) -> Bool {
        stages.contains { stage in
            !stage.hasOtherAlternatives && !stage.tests.contains { $0.finds(value) }
        }
    }
}

extension QueryContext {
    /// The values that a label has in the streams of a query.
    package func streamValues(
        of name: String, in query: LogQuery, _ time: TimeRange
    ) throws(QueryError) -> ByteTexts {
        let matching = try PipelinePlan(LogQuery(matchers: query.matchers), passes: []).matching
        var found = DistinctLabels(.values(of: name))
        do throws(StorageError) {
            try snapshot.collectLabels(into: &found, matching: matching, in: time)
        } catch { throw failure(error) }
        return found.texts
    }
}
