import LogQL

/// How one range aggregation is evaluated.
struct RangePlan: Sendable {
    /// Its stages are superseded by `pipeline`.
    var aggregation: RangeAggregation
    /// The labels that name a series.
    let grouping: SeriesGrouping
    /// Whether series have the unwrapped label, as they do where a grouping names it.
    let showsUnwrapped: Bool
    /// Whether a row with an error fails the query.
    let rejectsErrors: Bool
    let pipeline: PipelinePlan
    /// A `topk` or `bottomk` that is applied while the series are evaluated, so that they never all exist as results.
    var top: VectorAggregation?

    /// - Parameters:
    ///   - kept: the labels that remain after this aggregation and the one around it. Loki's parsers look only for these.
    ///   - named: labels that the query groups by.
    init(_ aggregation: RangeAggregation, grouping: SeriesGrouping, kept: SeriesGrouping, named: [String], passes: Set<PlanPass>)
        throws(QueryError)
    {
        (self.aggregation, self.grouping) = (aggregation, grouping)
        let function = aggregation.operation.function
        showsUnwrapped = aggregation.unwrap.map { named.contains($0.label) } ?? false
        // A sum of counts without any label has none to hold the error.
        rejectsErrors = !grouping.showsErrors && !function.isAbsence && !(aggregation.unwrap == nil && kept.names == [])
        let filtered = NameSet(aggregation.unwrap?.filters.flatMap(\.names) ?? [])
        var demand = PipelinePlan.Demand(readsLine: function.countsBytes, unwrap: aggregation.unwrap)
        demand.labels = grouping.names.union(filtered).withError.union(rejectsErrors || aggregation.unwrap != nil ? .error : [])
        demand.parserHints = kept.names.union(filtered).union(NameSet(aggregation.unwrap.map { [$0.label] } ?? []))
        pipeline = try PipelinePlan(aggregation.log, for: demand, passes: passes)
        if let unwrap = aggregation.unwrap {
            var names = RowNames()
            _ = try UnwrapStage(unwrap, names: &names)
        }
    }

    var combinesSamples: Bool { pipeline.passes.contains(.pushAggregation) }

    var countsFromIndex: Bool {
        pipeline.passes.contains(.countFromIndex) && aggregation.unwrap == nil && pipeline.blockFilters.isEmpty && pipeline.steps.isEmpty
    }

    var isCacheable: Bool { pipeline.passes.contains(.cacheResults) && pipeline.isDeterministic }
}
