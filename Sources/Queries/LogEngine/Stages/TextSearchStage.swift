import LineStages
import LogModel
import LogQL
import LogScan

/// `search "regex" or status>=500`: keeps the rows for which an alternative holds.
struct TextSearchStage: PipelineStage {
    /// A regular expression for the line and the metadata values, as a person reads them.
    struct TextTest {
        let test: LineTest
        /// Nil if the stored text decides.
        let readable: ReadableText?
        let excludedName: Int32
        /// Beside a stream label of that name, the level has another.
        let displacedName: Int32
        /// For the words of errors, the metadata that only names where a line came from.
        let originNames: [Int32]

        /// The lines of `panic.log` are not all errors.
        private static let origins = [
            "filename", "source_file", "object", "log_stream", "log_file_path", "log_file_name", "file", "identifier",
        ]

        init(_ filter: LineFilter, names: inout RowNames) throws(QueryError) {
            do throws(StageSetupError) { test = try LineTest(filter) } catch { throw QueryError(.badRequest, "parse error : \(error)") }
            let text = EscapedText(filter)
            readable = text.markers.isEmpty ? nil : text.readable
            excludedName = names.number(SearchedMetadata.excludedName)
            displacedName = names.extracted(excludedName)
            originNames = filter == EscapedText.errorFilter ? Self.origins.map { names.number($0) } : []
        }

        func holds(_ row: inout PipelineRow) -> Bool {
            if row.line.withBytes(isFound) { return true }
            return hasMatch(row.labels.items, row.labels) || hasMatch(row.labels.hidden, row.labels)
        }

        private func hasMatch(_ items: [RowLabels.Item], _ labels: borrowing RowLabels) -> Bool {
            for item in items where item.category == .metadata && item.name != excludedName {
                if item.name == displacedName && item.standing == .displaced { continue }
                if originNames.contains(item.name) { continue }
                if labels.withValue(item, isFound) { return true }
            }
            return false
        }

        private func isFound(in text: UnsafeRawBufferPointer) -> Bool {
            readable?.anyReading(of: text, satisfies: test.isFound) ?? test.isFound(in: text)
        }
    }

    /// A test of a label, of the metadata and the field that it hides, and of an array's elements. A value of another kind fails.
    struct FieldTest {
        let test: LabelTest
        let name: Int32
        let hiddenName: Int32

        init(_ name: String, _ filter: LabelFilter, names: inout RowNames) throws(QueryError) {
            test = try LabelTest(searching: filter, names: &names)
            self.name = names.number(name)
            hiddenName = names.extracted(self.name)
        }

        func holds(_ row: inout PipelineRow) -> Bool {
            var isArray = false
            for element in row.labels.elements where element.name == name {
                if row.labels.withValue(element, passes) { return true }
                isArray = true
            }
            guard let item = row.labels.items.first(where: { $0.name == name }) else { return !isArray && test.verdict(nil) == .passes }
            if row.labels.withValue(item, passes) { return true }
            guard item.standing == .own else { return false }
            for item in row.labels.items where item.name == hiddenName && item.standing == .displaced {
                if row.labels.withValue(item, passes) { return true }
            }
            return row.labels.hidden.contains { $0.name == hiddenName && row.labels.withValue($0, passes) }
        }

        private func passes(_ value: UnsafeRawBufferPointer) -> Bool { test.finds(value) }
    }

    private var fields: [(test: FieldTest, isNegative: Bool)] = []
    private var texts: [(test: TextTest, isNegative: Bool)] = []
    private var outcomes: [(term: OutcomeTerm, isNegative: Bool)] = []
    private var errors: [(test: ErrorTest, isNegative: Bool)] = []
    private var outcomeSource: OutcomeSource?
    private(set) var effects = StageEffects(filters: true)

    var testsOutcomes: Bool { !outcomes.isEmpty }

    init(_ search: TextSearch, names: inout RowNames) throws(QueryError) {
        for alternative in search.alternatives {
            if case .field(let name, let filter) = alternative.test {
                fields.append((try FieldTest(name, filter, names: &names), alternative.isNegative))
                let read = NameSet([name, name + "_extracted"])
                effects.formUnion(StageEffects(reads: read, parserHints: read))
            } else if let filter = alternative.lineFilter {
                texts.append((try TextTest(filter, names: &names), alternative.isNegative))
                effects.formUnion(StageEffects(reads: .all, readsLine: true))
            } else if case .outcome(let term) = alternative.test {
                outcomes.append((term, alternative.isNegative))
                outcomeSource = OutcomeSource(names: &names)
                effects.formUnion(OutcomeSource.effects)
            } else {
                errors.append((try ErrorTest(names: &names), alternative.isNegative))
                effects.formUnion(ErrorTest.effects)
            }
        }
    }

    func run(_ row: inout PipelineRow, _ names: inout RowNames) -> Bool {
        for (test, isNegative) in fields where test.holds(&row) != isNegative { return true }
        for (test, isNegative) in texts where test.holds(&row) != isNegative { return true }
        for (test, isNegative) in errors where test.holds(&row) != isNegative { return true }
        guard let outcomeSource else { return false }
        let outcome = outcomeSource.read(&row)
        return outcomes.contains { (outcome.map($0.term.includes) ?? false) != $0.isNegative }
    }
}
