import LogModel
import LogQL

extension StatsClause {
    /// The stages that put a field in the place of a label of the same name, in the lines where the
    /// search has matched or extracted the field.
    public func revealing(_ names: [String], in query: LogQuery) -> [Stage] {
        query.revealing(names, extracted: extractedFields)
    }
}

extension LogQuery {
    /// The same for any reader of the names.
    ///
    /// - Parameter followsComparisons: false leaves a name that the search only compares.
    func revealing(
        _ names: [String], extracted extractedFields: [String], followsComparisons: Bool = true
    ) -> [Stage] {
        names.compactMap { name in
            let tests = self.tests(of: name).filter { followsComparisons || $0.pattern != nil }
            let isExtracted = extractedFields.contains(name)
            guard isExtracted || !tests.isEmpty, name.asLabelName == name else { return nil }
            let patterns = tests.compactMap(\.pattern)
            let source: LabelFormat.Source =
                isExtracted || patterns.count < tests.count
                ? .label(name + "_extracted") : .template(Self.choice(of: name, by: patterns))
            return .labelFormat([LabelFormat(name: name, source: source)])
        }
    }

    /// A template for the hidden field if only that matches a pattern, and else for the label.
    private static func choice(of name: String, by patterns: [String]) -> String {
        let sought = GoQuote.quoted(patterns.map { "^(?s:\($0))$" }.joined(separator: "|"))
        let field = ".\(name)_extracted"
        let meansField = "and \(field) (count \(sought) \(field)) (not (count \(sought) .\(name)))"
        return "{{if \(meansField)}}{{\(field)}}{{else}}{{.\(name)}}{{end}}"
    }

    /// The positive tests of a name in its `search` stages that follow a parser.
    private func tests(of name: String) -> [LabelFilter] {
        var tests: [LabelFilter] = []
        for case .search(let search) in stages.drop(while: { !$0.isParser }) {
            for alternative in search.alternatives where !alternative.isNegative {
                if case .field(name, let filter) = alternative.test { tests.append(filter) }
            }
        }
        return tests
    }
}

extension LabelFilter {
    fileprivate var pattern: String? {
        guard case .string(let matcher) = self else { return nil }
        return matcher.operation.isRegex ? matcher.value : LogQLText.escaped(matcher.value)
    }
}
