import LogModel

/// The streams that an alert, an entry of its history or a recorded sample was computed from: the
/// rule's selectors, each narrowed by the labels of the result's group (decision 0100).
///
/// A ``ReadGrant`` must cover the source for its holder to see or silence the result.
public struct ResultSource: Hashable, Sendable {
    /// The streams of one selector that belong to one group.
    struct Part: Hashable, Sendable {
        var matchers: [Matcher] = []
        /// The names in which all these streams agree with ``values``.
        var shared = LabelNames.empty
        /// The streams lack every shared name that is missing here.
        var values = Labels()
        /// The values that may be fields or metadata of streams that lack the label.
        var unconfirmed: Set<String> = []
    }

    var parts: [Part]
    /// The age of the oldest line that was read, in nanoseconds before the evaluation.
    var age: Int64 = 0
    /// False until ``SourceCheck`` has compared it with the stored streams.
    var isChecked = true

    /// The source that only an unrestricted grant covers.
    public static let everything = ResultSource(parts: [Part()], age: .max)

    /// Returns the source of entries that a client has pushed: their own stream.
    public static func stream(_ labels: Labels) -> ResultSource {
        ResultSource(parts: [Part(shared: .all, values: LabelNames.all.filter(labels))])
    }

    /// Returns the source of which only these labels are known. A missing label proves nothing,
    /// because an aggregation may have dropped it.
    public static func streams(having labels: Labels) -> ResultSource {
        let values = LabelNames.all.filter(labels)
        let names = LabelNames.only(Set(values.pairs.map(\.name)))
        return ResultSource(parts: [Part(shared: names, values: values)])
    }

    /// Returns the source of a result that was computed from all of these. It has one part for
    /// each selector, which keeps the labels that all parts of that selector agree in.
    static func union(_ sources: [ResultSource]) -> ResultSource {
        var parts: [Part] = []
        for part in sources.flatMap(\.parts) {
            if let index = parts.firstIndex(where: { $0.matchers == part.matchers }) {
                parts[index].widen(toInclude: part)
            } else {
                parts.append(part)
            }
        }
        return ResultSource(parts: parts, age: sources.map(\.age).max() ?? 0)
    }
}

extension ResultSource.Part {
    /// Whether no stream can be in it, as for the side of an `or` that selects another service.
    var isEmpty: Bool {
        matchers.contains { matcher in
            matcher.operation == .equal && shared.contains(matcher.name) && !matcher.value.isEmpty
                && !Labels.bytesEqual(values[matcher.name] ?? "", matcher.value)
        }
    }

    /// Whether one matcher of a selector evidently holds for all its streams.
    func satisfies(_ index: Int, of selector: LabelMatching) -> Bool {
        if selector.verdict(of: index, given: matchers) == true { return true }
        let name = selector.matchers[index].name
        guard shared.contains(name), selector.holds(index, values[name] ?? "") else { return false }
        return !unconfirmed.contains(name) || selector.holds(index, "")
    }

    /// Stops narrowing by these names.
    mutating func forget(_ names: [String]) {
        shared = shared.subtracting(names)
        values = shared.filter(values)
        unconfirmed.subtract(names)
    }

    /// Returns the shared names whose values differ from these labels.
    func names(differingFrom labels: Labels) -> [String] {
        Set((values.pairs + labels.pairs).map(\.name)).sorted().filter { name in
            shared.contains(name) && !Labels.bytesEqual(values[name] ?? "", labels[name] ?? "")
        }
    }

    fileprivate mutating func widen(toInclude other: Self) {
        shared = shared.intersection(other.shared)
        unconfirmed = unconfirmed.union(other.unconfirmed).filter(shared.contains)
        forget(names(differingFrom: other.values))
    }
}
