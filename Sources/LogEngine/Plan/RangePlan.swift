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
    var pipeline: PipelinePlan
    /// Whether the grouping is that of `push-grouping`. A peer without that pass returns finer series, which are merged on receipt.
    private(set) var isRegrouped = false
    private let kept: SeriesGrouping
    private let named: [String]

    /// - Parameters:
    ///   - kept: the labels that remain after this aggregation and the one around it. Loki's parsers look only for these.
    ///   - named: labels that the query groups by.
    init(_ aggregation: RangeAggregation, grouping: SeriesGrouping, kept: SeriesGrouping, named: [String], passes: Set<PlanPass>)
        throws(QueryError)
    {
        (self.aggregation, self.grouping, self.kept, self.named) = (aggregation, grouping, kept, named)
        let function = aggregation.operation.function
        showsUnwrapped = aggregation.unwrap.map { named.contains($0.label) } ?? false
        // A sum of counts without any label has none to hold the error.
        rejectsErrors = !grouping.showsErrors && !function.isAbsence && !(aggregation.unwrap == nil && kept.names == [])
        let filtered = NameSet(aggregation.unwrap?.filters.flatMap(\.names) ?? [])
        let measured = aggregation.unwrap ?? aggregation.countedLabel.map { Unwrap(label: $0) }
        var demand = PipelinePlan.Demand(readsLine: function.countsBytes, unwrap: measured, hashesUnwrapped: function.countsDistinct)
        demand.isAggregation = true
        let readsError = rejectsErrors || aggregation.unwrap != nil || aggregation.countedLabel == RowNames.error
        demand.labels = grouping.names.union(filtered).withError.union(readsError ? .error : [])
        demand.parserHints = kept.names.union(filtered).union(NameSet(measured.map { [$0.label] } ?? []))
        pipeline = try PipelinePlan(aggregation.log.withoutSort, for: demand, passes: passes)
        if let unwrap = aggregation.unwrap {
            var names = RowNames()
            _ = try UnwrapStage(unwrap, names: &names)
        }
    }

    /// The same rows and errors in coarser series; nil if a grouping by error labels would change which rows fail the query.
    func regrouped(by outer: SeriesGrouping) throws(QueryError) -> RangePlan? {
        let errorNames = [RowNames.error, RowNames.errorDetails]
        if (grouping.shown + outer.shown).contains(where: errorNames.contains) { return nil }
        var plan = try RangePlan(aggregation, grouping: grouping.regrouped(outer), kept: kept, named: named, passes: pipeline.passes)
        plan.isRegrouped = true
        return plan
    }

    var combinesSamples: Bool { pipeline.passes.contains(.pushAggregation) }

    var countsFromIndex: Bool {
        pipeline.passes.contains(.countFromIndex) && pipeline.demand.unwrap == nil && pipeline.keepsAllRows && pipeline.steps.isEmpty
    }

    var isCacheable: Bool { pipeline.passes.contains(.cacheResults) && pipeline.isDeterministic && !pipeline.dependsOnRange }
}
