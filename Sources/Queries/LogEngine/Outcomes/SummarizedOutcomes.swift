import LineReading
import LogModel
import LogQL
import LogScan

/// How an aggregation that reads only outcomes and stream labels runs on the series of an
/// ``OutcomeSummary`` instead of lines.
struct SummarizedOutcomes: Sendable {
    private static let summarizedLabels = [
        OutcomeLabel.result, OutcomeLabel.name, OutcomeLabel.kind,
    ]

    /// The query's filters, which are all that is left to do.
    let filters: PipelinePlan
    let readsDurations: Bool
    private let readsNames: Bool
    /// A stream that lacks one of these labels may have it as metadata, so its lines are read.
    private let streamLabels: Set<String>

    /// Nil if the query needs more.
    ///
    /// - Parameter names: the labels that the aggregation groups by.
    init?(
        _ query: LogQuery, by names: [String], readsDurations: Bool,
        for demand: PipelinePlan.Demand, passes: Set<PlanPass>
    ) throws(QueryError) {
        let stages = query.withoutSort.stages
        guard passes.contains(.countFromIndex), let place = stages.firstIndex(of: .outcomes) else {
            return nil
        }
        // It cannot fail or change a stream label, and `outcomes` replaces fields of its names.
        let before = stages[..<place].filter { $0 != .autoparse }
        let after = stages[(place + 1)...].filter { $0 != .outcomes }
        var read = Set<String>()
        for stage in before {
            guard let filtered = stage.filteredNames,
                !filtered.contains(where: OutcomeLabel.all.contains)
            else { return nil }
            read.formUnion(filtered)
        }
        for stage in after {
            // A search also tests the fields that a label hides.
            let searched = before.count == place ? stage.searchedNames : nil
            guard searched?.allSatisfy(Self.summarizedLabels.contains) != false,
                let filtered = searched ?? stage.filteredNames
            else { return nil }
            read.formUnion(filtered)
        }
        read = read.subtracting([RowNames.error]).union(names)
        if read.contains(OutcomeLabel.seconds) { return nil }
        self.readsDurations = readsDurations
        readsNames = read.contains(OutcomeLabel.name)
        streamLabels = read.subtracting(Self.summarizedLabels)
        let rest = LogQuery(matchers: query.matchers, stages: before + after)
        filters = try PipelinePlan(rest, for: demand, passes: passes)
        guard filters.isPerValue || filters.steps.isEmpty else { return nil }
    }

    /// For a scan whose result is not read. ``RangeEvaluator`` adds its steps and durations.
    var wanted: WantedOutcomes {
        WantedOutcomes(readsNames: readsNames) { [streamLabels] stream, _ in
            streamLabels.allSatisfy(stream.has) && !OutcomeLabel.all.contains(where: stream.has)
        }
    }

    /// Returns one row without a line for each series, with the labels of its outcome as metadata.
    func rows(of summary: OutcomeSummary) -> LogBatch {
        var batch = LogBatch()
        for (row, series) in summary.series.enumerated() {
            let name = summary.names.string(row)
            let kind = Outcome.Kind.allCases[Int(series.key.kind)]
            let result = Outcome.Result.allCases[Int(series.key.result)]
            var labels = name.isEmpty ? [] : [Label(OutcomeLabel.name, name)]
            labels.append(Label(OutcomeLabel.kind, kind.name.description))
            // A row without a value would not reach its group.
            if readsDurations { labels.append(Label(OutcomeLabel.seconds, "0")) }
            labels.append(Label(OutcomeLabel.result, result.name.description))
            batch.runs.append(LogBatch.Run(stream: series.key.stream, rows: row..<row + 1))
            batch.timestamps.append(0)
            batch.metadataCodes.append(UInt32(batch.metadataSets.count))
            batch.metadataSets.append(labels)
        }
        return batch
    }
}

extension RangePlan {
    /// A time slice that cut a minute of a summary would cost the blocks of that minute.
    var sliceGrain: Int64 { summarizedOutcomes == nil ? 1 : MinuteSlot.minute }

    /// Whether all that it measures is percentiles of the outcomes' durations.
    var measuresOnlyDurationRanks: Bool {
        guard let unwrap = aggregation.unwrap else {
            return stats?.fields == [StatsScan.Field(OutcomeLabel.seconds, .percentiles)]
        }
        return aggregation.operation == .quantileOverTime && unwrap.label == OutcomeLabel.seconds
            && (unwrap.conversion == .none || quantity != nil)
            && unwrap.filters.flatMap(\.names).allSatisfy { $0 == RowNames.error }
    }
}

extension Stage {
    /// Nil unless it is a search that tests only labels.
    fileprivate var searchedNames: [String]? {
        guard case .search(let search) = self else { return nil }
        var names: [String] = []
        for alternative in search.alternatives {
            guard case .field(let name, _) = alternative.test else { return nil }
            names.append(name)
        }
        return names
    }
}
