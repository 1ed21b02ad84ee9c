import LogEngine
import LogModel
import LogQL
import PlainSearch

/// Reads the figures of services with the scans of `stats`, so that they equal those of a search.
struct OutcomeScans {
    private static let exactSamplesMax = 1 << 18
    private static let failedResults = ["failed", "abandoned"]

    let matchers: [Matcher]
    let grid: ServiceGrid
    let context: QueryContext
    /// Only these operations are read; nil: all.
    var operations: [String]?

    /// Counts the requests and jobs by the values of some labels.
    func counts(by names: [String]) async throws(QueryError) -> [Labels: OutcomeSeries] {
        let scan = StatsScan(
            groups: names + [OutcomeLabel.result, OutcomeLabel.kind], buckets: nil)
        let groups = try await read(scan, stages: outcomeStages)
        var all: [Labels: OutcomeSeries] = [:]
        for group in 0..<groups.count {
            let key = Self.labels(names, of: group, in: groups)
            if all[key] == nil { try context.reserve(256 + 16 * grid.count) }
            var series = all.removeValue(forKey: key) ?? OutcomeSeries(steps: grid.count)
            let result = Self.value(OutcomeLabel.result, of: group, in: groups)
            for (step, count) in counts(of: group, in: groups).enumerated() {
                series.counts[step] += count
                if Self.failedResults.contains(result) { series.failures[step] += count }
            }
            if Self.value(OutcomeLabel.kind, of: group, in: groups) == "job" {
                series.jobs += groups.tally(of: group).lines
            }
            all[key] = series
        }
        return all
    }

    /// The same with durations. Those of jobs count only where there are no requests.
    func series(
        by names: [String], ranks: [Double] = [0.95]
    ) async throws(QueryError) -> [Labels: OutcomeSeries] {
        var all = try await counts(by: names)
        try await addDurations(to: &all, by: names, ranks: ranks)
        return all
    }

    func addDurations(
        to all: inout [Labels: OutcomeSeries], by names: [String], ranks: [Double]
    ) async throws(QueryError) {
        if all.isEmpty { return }
        var scan = StatsScan(groups: names + [OutcomeLabel.kind], buckets: nil)
        scan.fields = [StatsScan.Field(OutcomeLabel.seconds, .percentiles)]
        let groups = try await read(scan, stages: outcomeStages)
        for group in 0..<groups.count {
            try context.check()
            let key = Self.labels(names, of: group, in: groups)
            let isJob = Self.value(OutcomeLabel.kind, of: group, in: groups) == "job"
            guard let series = all[key], isJob == (series.jobs == series.count) else { continue }
            try context.reserve(16 * grid.count * ranks.count)
            let unit = groups.tally(of: group).unit
            all[key]?.durations = ranks.map { rank in
                let aggregate = StatsAggregate(.quantile(rank), field: OutcomeLabel.seconds)
                let steps = groups.steps(
                    of: aggregate, field: 0, unit: unit, in: group, step: { $0 }, context)
                return (
                    groups.value(of: aggregate, field: 0, unit: unit, in: group, context),
                    (0..<grid.count).map { steps[$0] ?? nil }
                )
            }
        }
    }

    /// Counts all lines by step.
    func lines(by names: [String]) async throws(QueryError) -> [Labels: [Int]] {
        let groups = try await read(StatsScan(groups: names, buckets: nil), stages: [])
        try context.reserve(groups.count * (256 + 8 * grid.count))
        let all = (0..<groups.count).map {
            (Self.labels(names, of: $0, in: groups), counts(of: $0, in: groups))
        }
        return Dictionary(all) { zip($0, $1).map(+) }
    }

    /// Counts the lines that pass some stages by step, for each value of a field.
    func lines(by field: String, after stages: [Stage]) async throws(QueryError) -> [String: [Int]]
    {
        let groups = try await read(StatsScan(groups: [field], buckets: nil), stages: stages)
        try context.reserve(groups.count * (256 + 8 * grid.count))
        let all = (0..<groups.count).map {
            (Self.value(field, of: $0, in: groups), counts(of: $0, in: groups))
        }
        return Dictionary(all) { zip($0, $1).map(+) }
    }

    private var outcomeStages: [Stage] {
        var tests = [Matcher(OutcomeLabel.kind, .notEqual, "probe")]
        if let operations {
            let pattern = operations.map(LogQLText.escaped).joined(separator: "|")
            tests.append(Matcher(OutcomeLabel.name, .matches, pattern))
        }
        return [.outcomes] + tests.map { .labelFilter(.string($0)) }
    }

    private func read(_ scan: StatsScan, stages: [Stage]) async throws(QueryError) -> StatsGroups {
        try await StatsGroups(
            scan, of: LogQuery(matchers: matchers, stages: stages), in: grid.time,
            steps: (grid.origin, grid.step), exactSamplesMax: Self.exactSamplesMax, context)
    }

    private func counts(of group: Int, in groups: StatsGroups) -> [Int] {
        let steps = groups.steps(
            of: StatsAggregate(.count), field: 0, unit: .number, in: group, step: { $0 }, context)
        return (0..<grid.count).map { Int((steps[$0] ?? nil) ?? 0) }
    }

    private static func value(_ name: String, of group: Int, in groups: StatsGroups) -> String {
        String(decoding: groups.label(Array(name.utf8), of: group), as: UTF8.self)
    }

    private static func labels(_ names: [String], of group: Int, in groups: StatsGroups) -> Labels {
        Labels(
            names.map { Label($0, value($0, of: group, in: groups)) }.filter { !$0.value.isEmpty })
    }
}
