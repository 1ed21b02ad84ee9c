import LogModel
import LogQL
import LogScan

/// One conjunct of the predicate that storage gets.
struct PushedFilter: Sendable {
    let predicate: RowPredicate
    /// How `explain` lists it among the field filters; nil: it reads no field.
    let text: String?
    /// The conjunct of a label filter that it decides wherever templates reveal the slots.
    private(set) var decides: (step: Int, filter: LabelFilter)?
    /// The `search` without fields that it decides wherever its tests are exact.
    var decidedSearch: TextSearch?

    /// Each test may read a column. Alternatives on one label are one test.
    private static let testsMax = 64

    init(_ predicate: RowPredicate, text: String? = nil) {
        self.predicate = predicate
        self.text = text
    }

    var labels: [any LabelPredicate] { predicate.leaves.compactMap(\.label) }

    /// Returns the label filters and `in` stages, as far as they read labels that no earlier stage has changed.
    ///
    /// - Parameter tracesFields: false: only metadata decides them.
    static func labelFilters(_ steps: [PipelinePlan.Step], tracesFields: Bool) -> [PushedFilter] {
        var filters: [PushedFilter] = []
        for (index, step) in steps.enumerated() {
            for filter in step.conjuncts {
                guard let predicate = predicate(filter, in: steps[...index], tracesFields: tracesFields) else { continue }
                let isTraced = predicate.leaves.map { $0.label?.origin.isTraced == true }
                var pushed = PushedFilter(predicate, text: isTraced.contains(true) ? filter.description : nil)
                // The stage evaluates both sides of an `and`, so an error may come from a side that storage has skipped.
                let hasNoAnd = filter.alternatives.allSatisfy { $0.storedName != nil }
                if hasNoAnd && !isTraced.contains(false) { pushed.decides = (index, filter) }
                filters.append(pushed)
            }
            if let stage = step.stage as? ValueSetStage,
                let source = LabelSource(stage.label, after: steps[..<index], tracesFields: tracesFields)
            {
                let text = source.origin.isTraced ? "\(stage.label) in the subquery" : nil
                filters.append(PushedFilter(.leaf(.label(PushedLabel(stage.set, of: source))), text: text))
            }
        }
        return filters
    }

    /// Returns a necessary condition of the filter; nil if there is none.
    ///
    /// - Parameter steps: up to and including that of the filter.
    private static func predicate(_ filter: LabelFilter, in steps: ArraySlice<PipelinePlan.Step>, tracesFields: Bool) -> RowPredicate? {
        if let name = filter.storedName {
            guard let test = FilterTest(filter) else { return nil }
            let source = LabelSource(name, after: steps.dropLast(), tracesFields: tracesFields && test.isDecidedByField(in: steps))
            return source.map { .leaf(.label(PushedLabel(test, of: $0))) }
        }
        switch filter {
        case .and:
            let parts = filter.conjuncts.compactMap { predicate($0, in: steps, tracesFields: tracesFields) }
            return parts.isEmpty ? nil : .all(parts)
        case .or:
            let alternatives = joinedByLabel(filter.alternatives)
            guard (2...testsMax).contains(alternatives.count) else { return nil }
            let parts = alternatives.compactMap { predicate($0, in: steps, tracesFields: tracesFields) }
            return parts.count < alternatives.count ? nil : .any(parts)
        default: return nil
        }
    }

    /// Joins neighbouring alternatives that read the same label.
    private static func joinedByLabel(_ alternatives: [LabelFilter]) -> [LabelFilter] {
        var joined: [LabelFilter] = []
        var lastName: String?
        for alternative in alternatives {
            let name = alternative.storedName
            joined.append(name != nil && name == lastName ? .or(joined.removeLast(), alternative) : alternative)
            lastName = name
        }
        return joined
    }
}

extension LabelOrigin {
    fileprivate var isTraced: Bool { if case .traced = parsing { true } else { false } }
}
