import LogQL
import LogScan

extension PipelinePlan {
    /// The predicates of the searches; nil if a step uses the line in another way.
    private var searchPredicates: [RowPredicate]? {
        var predicates: [RowPredicate] = []
        for step in steps where step.effects.readsLine || step.effects.writesLine {
            guard case .search(let search) = step.syntax,
                let filter = filters.first(where: { $0.decidedSearch == search })
            else { return nil }
            // Beside another alternative, a negated one would depend on a row's own metadata.
            let alternatives = search.alternatives
            if alternatives.count > 1 && alternatives.contains(where: \.isNegative) { return nil }
            predicates.append(filter.predicate)
        }
        return predicates
    }

    /// See ``ScanHints/sharesPassingLines``.
    var sharesPassingLines: Bool {
        demand.isAggregation && !demand.readsLine && searchPredicates?.isEmpty == false
    }

    /// Nil unless line filters and searches for text are all that reads the line.
    var textFilter: RowPredicate? {
        guard let searches = searchPredicates, !(searches.isEmpty && blockFilters.isEmpty) else {
            return nil
        }
        return .all(conditions.map(\.predicate) + searches)
    }

    /// Whether the labels and metadata of a row decide where it counts.
    var isCountable: Bool {
        guard passes.contains(.countFromIndex), demand.measured.isEmpty else { return false }
        guard blockFilters.isEmpty, !dependsOnRange else { return false }
        return steps.allSatisfy { isPerValue && !$0.effects.readsLine }
    }
}

/// How a query that filters by text counts rows from the templates of their blocks.
struct CountedText: Sendable {
    let filter: RowPredicate
    /// The query without the stages that `filter` decides.
    let rest: PipelinePlan

    /// Nil if the query needs more of a line.
    init?(_ pipeline: PipelinePlan) throws(QueryError) {
        guard pipeline.passes.contains(.countFromIndex), !pipeline.dependsOnRange,
            let filter = pipeline.textFilter
        else { return nil }
        let decided = (pipeline.blockFilters + pipeline.steps.filter(\.effects.readsLine)).map(
            \.syntax)
        var query = pipeline.query
        query.stages.removeAll(where: decided.contains)
        self.filter = filter
        rest = try PipelinePlan(query, for: pipeline.demand, passes: pipeline.passes)
        guard rest.isCountable else { return nil }
    }
}
