import LogQL
import LogScan

/// Predicate pushdown: the passes that add to ``PipelinePlan/filters``.
extension PipelinePlan {
    /// The steps before the first whose lineage is unknown. Nothing is pushed down through that one.
    var tracedSteps: [Step] { Array(steps.prefix(while: \.stage.lineage.isKnown)) }

    /// The block filters as storage understands them.
    var conditions: [LineCondition] { blockFilters.compactMap { ($0.stage as? LineFilterStage)?.condition } }

    /// Returns the conjuncts of a label filter that the predicate does not decide on slots.
    func undecidedConjuncts(of step: Int) -> [LabelFilter] {
        let decided = filters.compactMap(\.decides).filter { $0.step == step }.map(\.filter)
        return steps[step].conjuncts.filter { !decided.contains($0) }
    }

    mutating func pushLineFilters() {
        blockFilters = Array(steps.prefix(while: \.isLineFilter))
        steps.removeFirst(blockFilters.count)
        scanHints.lineTesters = blockFilters.compactMap { StageTester(lineFilter: $0) }
        filters += conditions.map { PushedFilter($0.predicate) }
    }

    mutating func pushLabelFilters(tracesFields: Bool) {
        let steps = tracedSteps
        let labelFilters = PushedFilter.labelFilters(steps, tracesFields: tracesFields)
        if tracesFields { filters += TracedLiterals.filters(steps, besides: labelFilters) }
        filters += labelFilters
    }

    /// The same plan, for which storage leaves out the rows and blocks beyond the cutoff of its `sort`.
    func pruning(by cutoff: SortCutoff) -> PipelinePlan {
        guard passes.contains(.pushLimit), let filter = CutoffTest.filter(tracedSteps, cutoff: cutoff) else { return self }
        var plan = self
        plan.filters.append(filter)
        return plan
    }

    /// The metadata names whose values matter only by passing tests that storage decides exactly.
    ///
    /// - Parameter live: the labels that are read after the last step.
    func filteredMetadataNames(besides live: NameSet) -> Set<String> {
        var read = live
        for step in steps {
            guard step.stage.lineage.isKnown else { return [] }
            read = read.union(step.effects.changes)
            if step.conjuncts.isEmpty { read = read.union(step.effects.reads) }
            for filter in step.conjuncts where filter.storedName == nil || !filter.comparesOnlyTexts {
                read = read.union(NameSet(filter.names))
            }
        }
        read = read.withSources
        return Set(filters.flatMap(\.labels).map(\.origin.name).filter { !read.contains($0) })
    }
}
