import LogEngine
import LogModel
import LogQL

/// Restricts a helper query to the series that a rule is concerned with, so that the number of its
/// healthy series does not count towards `max_query_series`.
extension MetricQuery {
    /// Whether its selectors can be narrowed to services, which saves reading the other services.
    var selectsServices: Bool {
        guard case .vector(let sum) = self, case .range = sum.inner else { return false }
        return resultMatchers.contains { $0.name == ErrorLabel.service }
    }

    /// Returns a sum over only the lines of these series. Their values stay the same.
    ///
    /// - Parameter derived: the labels that `label_replace` or `label_join` writes, which lines lack.
    func narrowed(to series: [Labels], derived: Set<String>) -> MetricQuery {
        var names = Set(series.flatMap { $0.pairs.map(\.name) })
        if case .vector(let sum) = self, let grouping = sum.grouping, !grouping.without {
            names.formUnion(grouping.labels)
        }
        names.subtract(derived)
        guard !series.isEmpty, !names.isEmpty else { return self }
        let services = Set(series.map { $0[ErrorLabel.service] ?? "" })
        let isSelected =
            selectsServices && names.contains(ErrorLabel.service) && !services.contains("")
        return mapRanges { range in
            if isSelected { range.log.matchers.append(Matcher(ErrorLabel.service, in: services)) }
            if isSelected && names.count == 1 { return }
            range.log.stages.append(.labelFilter(LabelFilter(anyOf: series, names: names.sorted())))
        }
    }

    /// The labels that `label_replace` and `label_join` write.
    public var derivedLabels: Set<String> {
        var names: Set<String> = []
        if case .labelReplace(let replace) = self { names.insert(replace.destination) }
        if case .labelJoin(let join) = self { names.insert(join.destination) }
        _ = mapChildren { child in
            names.formUnion(child.derivedLabels)
            return child
        }
        return names
    }

    func mapRanges(_ change: (inout RangeAggregation) -> Void) -> MetricQuery {
        guard case .range(var range) = self else { return mapChildren { $0.mapRanges(change) } }
        change(&range)
        return .range(range)
    }
}

extension Matcher {
    fileprivate init(_ name: String, in values: Set<String>) {
        if values.count == 1, let value = values.first {
            self.init(name, .equal, value)
        } else {
            self.init(name, .matches, Matcher(services: values).value)
        }
    }
}

extension LabelFilter {
    /// Passes the lines that agree with one of the series in these labels. Neither list is empty.
    fileprivate init(anyOf series: [Labels], names: [String]) {
        let values = Set(series.map { $0[names[0]] ?? "" })
        if names.count == 1 && !values.contains("") {
            self = .string(Matcher(names[0], in: values))
        } else if series.count == 1 {
            let tests = names.map { LabelFilter.string(Matcher($0, .equal, series[0][$0] ?? "")) }
            self = tests.dropFirst().reduce(tests[0], LabelFilter.and)
        } else {
            // Halves keep the tree shallow.
            let middle = series.count / 2
            self = .or(
                LabelFilter(anyOf: Array(series[..<middle]), names: names),
                LabelFilter(anyOf: Array(series[middle...]), names: names))
        }
    }
}
