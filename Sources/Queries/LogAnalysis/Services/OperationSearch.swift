import Glibc
import LogEngine
import LogModel
import LogQL

/// A route or a job of a service.
public struct OperationHealth: Sendable {
    /// Empty for the outcomes without a name.
    public let name: String
    public let series: OutcomeSeries
    /// Of its p95 in seconds.
    public var slower: Worsening?
    /// Of its failure rate.
    public var failing: Worsening?
}

/// The period in which a figure was far worse than in the rest of the range.
public struct Worsening: Sendable {
    public var start: Timestamp
    /// Nil while it lasts.
    public var end: Timestamp?
    public let usual: Double
    public let during: Double
}

/// Reads the operations of one service, and finds those that have become slower or fail more.
struct OperationSearch {
    private typealias Point = (step: Int, value: Double, count: Double)

    /// What makes a period worse than the rest.
    private struct Measure {
        let points: (OutcomeSeries) -> [Point]
        /// Durations are compared by their logarithms, so that one outlier decides nothing.
        let isLogarithmic: Bool
        let isWorse: (_ during: Double, _ usual: Double, _ count: Double) -> Bool
    }

    private static let listedMax = 200
    private static let refinedMax = 10
    /// On each side of a comparison.
    private static let countMin = 10.0

    private static var latency: Measure {
        Measure(
            points: { series in
                (series.durations.first?.steps ?? []).enumerated().compactMap { step, value in
                    value.map { (step, max($0, 1e-4), Double(series.counts[step])) }
                }
            }, isLogarithmic: true,
            isWorse: { during, usual, count in
                during >= 3 * usual && during - usual >= 0.05 && count >= 2 * countMin
            })
    }

    private static var failureRate: Measure {
        Measure(
            points: { series in
                series.counts.enumerated().filter { $1 > 0 }.map { step, count in
                    (step, Double(series.failures[step]) / Double(count), Double(count))
                }
            }, isLogarithmic: false,
            isWorse: { during, usual, count in during >= 3 * usual + 0.03 && during * count >= 5 })
    }

    let scans: OutcomeScans

    /// Returns the busiest operations and those with the most failures, and the number of all.
    func run() async throws(QueryError) -> (listed: [OperationHealth], count: Int) {
        let names = [OutcomeLabel.name]
        var all = try await scans.counts(by: names)
        let count = all.count
        var narrowed = scans
        if count > Self.listedMax {
            let sizes = all.map { (key: $0, count: $1.count, failures: $1.failureCount) }.sorted {
                ($1.count, $0.key) < ($0.count, $1.key)
            }
            let failing = sizes.filter { $0.failures > 0 }.sorted { $0.failures > $1.failures }
            let kept = Set(
                (sizes.prefix(3 * Self.listedMax / 4) + failing.prefix(Self.listedMax / 4)).map(
                    \.key))
            all = all.filter { kept.contains($0.key) }
            narrowed.operations = kept.map { $0[OutcomeLabel.name] ?? "" }.sorted()
        }
        try await narrowed.addDurations(to: &all, by: names, ranks: [0.95])
        var listed = all.map { OperationHealth(name: $0[OutcomeLabel.name] ?? "", series: $1) }
        listed.sort { ($1.series.count, $0.name) < ($0.series.count, $1.name) }
        for index in listed.indices {
            try scans.context.check()
            listed[index].slower = Self.worsening(
                of: listed[index].series, Self.latency, on: scans.grid)
            listed[index].failing = Self.worsening(
                of: listed[index].series, Self.failureRate, on: scans.grid)
        }
        try await refine(&listed)
        return (listed, count)
    }

    /// Finds the minute at which a period began, and its figure without the rest of its steps.
    private func refine(_ listed: inout [OperationHealth]) async throws(QueryError) {
        let grid = scans.grid
        let changed = listed.indices.filter {
            listed[$0].slower != nil || listed[$0].failing != nil
        }.prefix(Self.refinedMax)
        let periods = changed.flatMap { [listed[$0].slower, listed[$0].failing] }.compactMap(\.self)
        guard grid.step > ServiceGrid.minute, let first = periods.map(\.start).min() else { return }
        let last = periods.map { $0.end ?? grid.time.end }.max() ?? grid.time.end
        let around = TimeRange(start: first - 4 * grid.step, end: last + grid.step).intersection(
            grid.time)
        let fine = ServiceGrid(around, stepsMax: 360)
        guard fine.step < grid.step else { return }
        var closer = OutcomeScans(matchers: scans.matchers, grid: fine, context: scans.context)
        closer.operations = changed.map { listed[$0].name }
        for (labels, series) in try await closer.series(by: [OutcomeLabel.name]) {
            guard
                let index = changed.first(where: {
                    listed[$0].name == labels[OutcomeLabel.name] ?? ""
                })
            else { continue }
            func refined(_ coarse: Worsening?, _ measure: Measure) -> Worsening? {
                guard var found = Self.worsening(of: series, measure, on: fine), coarse != nil
                else { return coarse }
                found.end = found.end ?? coarse?.end
                return found
            }
            listed[index].slower = refined(listed[index].slower, Self.latency)
            listed[index].failing = refined(listed[index].failing, Self.failureRate)
        }
    }

    /// Returns the period whose mean differs most from the rest, if it is far worse. It has earlier
    /// steps to compare with.
    private static func worsening(
        of series: OutcomeSeries, _ measure: Measure, on grid: ServiceGrid
    ) -> Worsening? {
        let points = measure.points(series)
        var (weights, sums) = ([0.0], [0.0])
        for point in points {
            weights.append(weights[weights.count - 1] + point.count)
            sums.append(
                sums[sums.count - 1] + point.count
                    * (measure.isLogarithmic ? log(point.value) : point.value))
        }
        // Two spikes with ordinary steps between them are not one slow period.
        let low = points.map(\.value).sorted().dropFirst(points.count / 4).first ?? 0
        var raised = [0]
        for point in points {
            let isRaised = !measure.isLogarithmic || point.value >= 2 * low
            raised.append(raised[raised.count - 1] + (isRaised ? 1 : 0))
        }
        var best: (score: Double, range: Range<Int>, during: Double, usual: Double)?
        for start in points.indices where weights[start] >= countMin {
            for end in start + 1...points.count
            where 2 * (raised[end] - raised[start]) > end - start {
                let inside = weights[end] - weights[start]
                let outside = weights[points.count] - inside
                let during = (sums[end] - sums[start]) / inside
                let usual = (sums[points.count] - (sums[end] - sums[start])) / outside
                let score = (during - usual) * (inside * outside).squareRoot()
                if score > best?.score ?? 0 { best = (score, start..<end, during, usual) }
            }
        }
        guard let (_, range, mean, otherMean) = best else { return nil }
        let (during, usual) =
            measure.isLogarithmic ? (exp(mean), exp(otherMean)) : (mean, max(0, otherMean))
        guard measure.isWorse(during, usual, weights[range.upperBound] - weights[range.lowerBound])
        else { return nil }
        // The last step may be too short to show whether the period has ended.
        let isOver =
            weights[points.count] - weights[range.upperBound] >= countMin
            || (measure.isLogarithmic && points.count - range.upperBound > 2)
        return Worsening(
            start: grid.start(of: points[range.lowerBound].step),
            end: isOver ? grid.start(of: points[range.upperBound - 1].step + 1) : nil, usual: usual,
            during: during)
    }
}
