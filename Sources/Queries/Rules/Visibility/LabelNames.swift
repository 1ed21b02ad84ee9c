import LogModel
import LogQL

/// A set of label names, which may be all but a few.
enum LabelNames: Hashable, Sendable {
    case only(Set<String>)
    case allBut(Set<String>)

    static let all = LabelNames.allBut([])
    static let empty = LabelNames.only([])

    /// The names that `by` or `without` keeps. An aggregation without either keeps no name.
    init(keptBy grouping: Grouping?) {
        let names = Set(grouping?.labels ?? [])
        self = grouping?.without == true ? .allBut(names) : .only(names)
    }

    /// The names in which the two sides of a binary operation agree.
    init(matchedBy matching: BinaryOperation.Matching?) {
        let names = Set(matching?.labels ?? [])
        self = matching?.on == true ? .only(names) : .allBut(names)
    }

    func contains(_ name: String) -> Bool {
        switch self {
        case .only(let names): names.contains(name)
        case .allBut(let names): !names.contains(name)
        }
    }

    func intersection(_ other: LabelNames) -> LabelNames {
        switch (self, other) {
        case (.only(let names), _): .only(names.filter(other.contains))
        case (_, .only(let names)): .only(names.filter(contains))
        case (.allBut(let names), .allBut(let others)): .allBut(names.union(others))
        }
    }

    func subtracting(_ names: some Sequence<String>) -> LabelNames {
        intersection(.allBut(Set(names)))
    }

    /// Returns the labels that have one of these names and a value.
    func filter(_ labels: Labels) -> Labels {
        Labels(sortedUnchecked: labels.pairs.filter { contains($0.name) && !$0.value.isEmpty })
    }
}
