import LogQL
import LogScan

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
    /// Groups that differ under this grouping are different series of the query's result; nil: that is not certain of any.
    var resultGrouping: SeriesGrouping?
    /// The `topk` or `bottomk` without a grouping that is directly around it.
    var best: (count: Int, greatest: Bool)?
    /// Set if segments need not be read where they have an error index.
    private(set) var indexedErrors: IndexedErrors?
    /// The same for the outcome summary.
    private(set) var summarizedOutcomes: SummarizedOutcomes?
    /// The same for the counts by template.
    private(set) var countedText: CountedText?
    /// `new_errors` is around it, which also depends on all earlier lines.
    var findsNewErrors = false
    /// Supersedes the operation of `aggregation`.
    let stats: StatsScan?
    /// Set for `unwrap quantity(…)`, which gathers its label as `stats` does.
    let quantity: QuantityFunction?
    /// See ``ExactSamples``; nil: as many as the threads and the memory allow.
    var exactSamplesMax: Int?
    /// Whether series have all labels of streams and metadata, although the pipeline is planned only for those that its stages write.
    private var readsStoredLabels = false
    private let kept: SeriesGrouping
    private let named: [String]

    /// - Parameters:
    ///   - kept: the labels that remain after this aggregation and the one around it. Loki's parsers look only for these.
    ///   - named: labels that the query groups by.
    init(
        _ aggregation: RangeAggregation, grouping: SeriesGrouping, kept: SeriesGrouping,
        named: [String], passes: Set<PlanPass>,
        stats: StatsScan? = nil
    ) throws(QueryError) {
        let quantity = QuantityFunction(aggregation)
        let stats = stats ?? quantity?.scan
        let unwrap = quantity == nil ? aggregation.unwrap : nil
        self.quantity = quantity
        self.stats = stats
        (self.aggregation, self.grouping, self.kept, self.named) = (
            aggregation, grouping, kept, named
        )
        showsUnwrapped = aggregation.unwrap.map { named.contains($0.label) } ?? false
        // A sum of counts without any label has none to hold the error.
        rejectsErrors =
            stats == nil && !grouping.showsErrors && !aggregation.isAbsence
            && !(aggregation.unwrap == nil && kept.names == [])
        let filtered = NameSet(aggregation.unwrap?.filters.flatMap(\.names) ?? [])
        var demand = PipelinePlan.Demand(readsLine: aggregation.countsBytes, unwrap: unwrap)
        if let unwrap {
            demand.measured.append((unwrap.label, UnwrapMeasure(conversion: unwrap.conversion)))
        }
        if let label = aggregation.countedLabel { demand.measured.append((label, HashMeasure())) }
        for field in stats?.fields ?? [] { demand.measured.append((field.name, field.rowMeasure)) }
        let measured = demand.measured.map(\.label)
        demand.keepsUnreadFormats = stats != nil
        demand.isAggregation = true
        let readsError = rejectsErrors || unwrap != nil || measured.contains(RowNames.error)
        demand.labels = grouping.names.union(filtered).withError.union(readsError ? .error : [])
        demand.keys = Set(grouping.shown).sorted().filter {
            !measured.contains($0) && !filtered.withSources.contains($0)
        }
        demand.parserHints = kept.names.union(filtered).union(NameSet(measured))
        pipeline = try PipelinePlan(aggregation.log.withoutSort, for: demand, passes: passes)
        // Without `by`, lines still differ only in what the stages write, which may be few labels: the captures of a pattern.
        let written = pipeline.steps.reduce(NameSet([])) {
            $0.union($1.effects.adds).union($1.effects.changes)
        }
        if passes.contains(.pushProjection), pipeline.usedLabels == nil,
            grouping.names.members == nil, written != [],
            written.members != nil,
            aggregation.log.stages.allSatisfy({ $0.subquery == nil && !$0.isDistinct })
        {
            let hidden = NameSet(showsUnwrapped ? [] : measured)
            demand.labels =
                written.subtracting(hidden).union(filtered).union([
                    RowNames.error, RowNames.errorDetails,
                ]).withError
            pipeline = try PipelinePlan(aggregation.log.withoutSort, for: demand, passes: passes)
            pipeline.scanHints.metadataNames = nil
            pipeline.scanHints.filteredMetadataNames = []
            readsStoredLabels = true
        }
        if let unwrap {
            var names = RowNames()
            _ = try UnwrapStage(unwrap, names: &names)
        }
        guard !aggregation.countsBytes, case .by(let names) = grouping else { return }
        // A dashboard's empty search box is such a filter.
        let noOps = pipeline.removed.filter { $0.pass == .removeNoOps }.map(\.stage)
        var log = aggregation.log
        log.stages.removeAll(where: noOps.contains)
        if measured.isEmpty {
            indexedErrors = try IndexedErrors(log, reading: names, for: demand, passes: passes)
            if indexedErrors?.isCountable == false { indexedErrors = nil }
            pipeline.scanHints.usesErrorIndex = indexedErrors?.accepts
            countedText = try CountedText(pipeline)
        }
        if measured.isEmpty || measuresOnlyDurationRanks {
            summarizedOutcomes = try SummarizedOutcomes(
                log, by: names, readsDurations: !measured.isEmpty, for: demand, passes: passes)
            pipeline.scanHints.outcomes = summarizedOutcomes?.wanted
        }
    }

    /// The plan of `sum by (names)` around it.
    init(_ aggregation: RangeAggregation, by names: [String], passes: Set<PlanPass>)
        throws(QueryError)
    {
        try self.init(
            aggregation, grouping: .by(names), kept: .by(names), named: names, passes: passes)
    }

    /// The same rows and errors in coarser series; nil if a grouping by error labels would change which rows fail the query.
    func regrouped(by outer: SeriesGrouping) throws(QueryError) -> RangePlan? {
        let errorNames = [RowNames.error, RowNames.errorDetails]
        if (grouping.shown + outer.shown).contains(where: errorNames.contains) { return nil }
        // A line counts once in each series, so finer series have a larger sum.
        for case .elements(let arrays) in aggregation.log.stages {
            let isMeasured = aggregation.unwrap.map { [$0.label] } == arrays
            if !isMeasured && !arrays.allSatisfy(outer.shown.contains) { return nil }
        }
        return try RangePlan(
            aggregation, grouping: grouping.regrouped(outer), kept: kept, named: named,
            passes: pipeline.passes)
    }

    /// The labels that it reads of streams, metadata and parsers; nil: all.
    var usedLabels: Set<String>? { readsStoredLabels ? nil : pipeline.usedLabels }

    /// Whether it only counts rows, and their labels and metadata decide where.
    var countsFromIndex: Bool { pipeline.isCountable }

    func countRequest(on panes: PaneGrid) -> CountRequest {
        var request = CountRequest { [offset = aggregation.offset] in
            panes.pane(at: $0, offset: offset)
        }
        request.countsBytes = aggregation.countsBytes
        request.names = countedText.map(\.rest.usedLabels) ?? usedLabels
        request.textFilter = countedText?.filter
        // Metadata that a stream label hides is still read under another name.
        if let names = request.names {
            request.hidableNames = names.filter { !names.contains($0 + "_extracted") }
        }
        return request
    }

    var isCacheable: Bool { pipeline.isCacheable }
}
