import LogModel
import LogQL

/// A term, matcher or stage that can be removed from a search on its own.
public struct SearchPart: Codable, Sendable {
    public let label: String
    /// The whole search without it.
    public let without: String
    /// Set if it only requires one of the values of this field.
    public let field: String?
    public let values: [String]

    fileprivate init(label: String, remainder: String, choice: (field: String, values: [String])?) {
        self.label = label
        without = remainder
        field = choice?.field
        values = choice?.values ?? []
    }
}

extension PlainSearch {
    public var parts: [SearchPart] {
        terms.map { SearchPart(label: $0.grouped, remainder: $0.remainder, choice: $0.choice) }
    }
}

extension PlainSearch.Term {
    fileprivate var choice: (field: String, values: [String])? {
        guard case .expression(let expression) = content,
            case .success(let clauses) = Result(catching: { try expression.clauses() }),
            clauses.count == 1, !clauses[0].contains(where: \.isNegated)
        else { return nil }
        var matchers: [Matcher] = []
        for condition in clauses[0] {
            switch condition.test {
            case .value(let matcher): matchers.append(matcher)
            case .level(let classes):
                matchers += classes.map { Matcher(LevelClass.label, .equal, "\($0)") }
            default: return nil
            }
        }
        return matchers.choice
    }
}

extension LogQuery {
    public var parts: [SearchPart] {
        let ofSelector = matchers.indices.map { index in
            var rest = self
            let matcher = rest.matchers.remove(at: index)
            if !rest.matchers.contains(where: { [.equal, .matches].contains($0.operation) }) {
                rest.matchers.insert(Matcher(PlainSearch.serviceName, .matches, ".+"), at: 0)
            }
            return SearchPart(
                label: LabelFilter.string(matcher).description, remainder: rest.text,
                choice: [matcher].choice)
        }
        let ofStages = stages.indices.filter { stages[$0] != .dropErrors }.map {
            var rest = self
            let stage = rest.stages.remove(at: $0)
            return SearchPart(
                label: String(stage.description.trimmingPrefix("| ")), remainder: rest.text,
                choice: stage.choice)
        }
        return ofSelector + ofStages
    }
}

extension Stage {
    fileprivate var choice: (field: String, values: [String])? {
        guard case .labelFilter(let filter) = self else { return nil }
        let matchers = filter.alternatives.compactMap { alternative -> Matcher? in
            if case .string(let matcher) = alternative { matcher } else { nil }
        }
        return matchers.count == filter.alternatives.count ? matchers.choice : nil
    }
}

extension [Matcher] {
    fileprivate var choice: (field: String, values: [String])? {
        guard let name = first?.name else { return nil }
        let lists = compactMap {
            $0.name == name && [.equal, .matches].contains($0.operation) ? $0.listedValues : nil
        }
        return lists.count == count ? (name, [String](lists.joined())) : nil
    }
}
