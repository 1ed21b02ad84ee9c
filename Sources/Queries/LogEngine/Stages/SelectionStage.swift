import LogModel
import LogQL

/// `drop` and `keep`: which labels stay. Lines always do.
struct SelectionStage: PipelineStage {
    private struct Condition {
        var name: Int32
        var special: LabelTest.SpecialLabel?
        var test: StringTest?

        func holds(_ value: UnsafeRawBufferPointer) -> Bool { test?.holds(value) ?? true }
    }

    private var conditions: [Condition] = []
    private let keeps: Bool
    private let details: Int32
    /// The labels that it names without a condition.
    private let unconditional: NameSet
    let effects: StageEffects
    var lineage: Lineage { .unchanged }

    init(_ selections: [LabelSelection], keeps: Bool, names: inout RowNames) throws(QueryError) {
        self.keeps = keeps
        details = names.number(RowNames.errorDetails)
        unconditional = NameSet(selections.filter { $0.matcher == nil }.map(\.name))
        let (named, details) = (NameSet(selections.map(\.name)), NameSet([RowNames.errorDetails]))
        effects = StageEffects(
            reads: NameSet(selections.filter { $0.matcher != nil }.map(\.name)).withError,
            changes: keeps ? unconditional.union(details).union(.error).complement : named.withError.union(details),
            parserHints: named.intersection([RowNames.error, RowNames.errorDetails]))
        for selection in selections {
            var test: StringTest?
            if let matcher = selection.matcher { test = try StringTest(matcher, as: .selector) }
            conditions.append(
                Condition(name: names.number(selection.name), special: LabelTest.SpecialLabel(selection.name), test: test))
        }
    }

    func needs(for live: NameSet) -> NameSet {
        if keeps { return live.intersection(effects.changes.complement.union(effects.reads)) }
        let left = live.subtracting(unconditional)
        // Whether details outlast their error depends on all labels.
        if left.contains(RowNames.errorDetails) { return .all }
        return unconditional.contains(RowNames.error) ? left.subtracting(.error) : left.union(effects.reads.intersection(.error))
    }

    func run(_ row: inout PipelineRow, _ names: inout RowNames) -> Bool {
        select(&row.labels)
        return true
    }

    private func select(_ labels: inout RowLabels) {
        if keeps {
            // The marks of an error always stay.
            labels.removeAll { name, value in name != details && !conditions.contains { $0.name == name && $0.holds(value) } }
            return
        }
        for condition in conditions {
            switch condition.special {
            case .error?: if let error = labels.error, Array(error.utf8).withUnsafeBytes(condition.holds) { labels.clearError() }
            case .details?: if labels.errorDetails.withUnsafeBytes(condition.holds) { labels.clearErrorDetails() }
            case nil: break
            }
            labels.removeAll { name, value in name == condition.name && condition.holds(value) }
        }
        labels.settleErrorDetails(details)
    }
}
