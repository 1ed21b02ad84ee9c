import ChangeStatistics
import LineReading
import LogEngine
import LogModel
import LogQL

/// Finds the routes and jobs that take far longer than in the baseline. Among all lines, a slow
/// route hides behind those that were always slower.
struct SlowerOperations {
    private struct Key: Hashable {
        let service: String
        let name: String
    }

    private typealias Run = (time: Timestamp, seconds: Double, weight: Double)

    private static let listedMax = 3
    private static let runsMin = 20
    /// A slow run takes this many times the baseline's 90th percentile, and noticeably longer.
    private static let slowFactor = 2.0
    private static let slowerSecondsMin = 0.02
    /// The slow runs must be so many, in different seconds, and this share of all.
    private static let slowRunsMin = 10
    private static let slowShareMin = 0.1
    private static let shareGrowthMin = 8.0
    private static let runBytes = 96
    private static let attributes = Dictionary(
        zip(OutcomeReader.attributeNames.map { Array($0.utf8) }, 0...)
    ) { first, _ in first }

    private(set) var changes: [LineChange] = []

    /// - Parameter samples: the lines, and the baseline.
    init(_ samples: [LineSample], window: TimeRange, _ context: QueryContext) throws(QueryError) {
        let (now, base) = (
            try Self.runs(in: samples[0], context), try Self.runs(in: samples[1], context)
        )
        let totals = samples.map { sample in sample.rows.reduce(0) { $0 + sample.weight(of: $1) } }
        let found = now.compactMap { key, runs in
            Self.change(of: key, runs, against: base[key] ?? [], totals: totals, in: window)
        }
        let sorted = found.sorted { ($1.count, $0.headline ?? "") < ($0.count, $1.headline ?? "") }
        changes = Array(sorted.prefix(Self.listedMax))
    }

    private static func runs(
        in sample: LineSample, _ context: QueryContext
    ) throws(QueryError) -> [Key: [Run]] {
        try context.reserve(runBytes * sample.rows.count)
        var reader = OutcomeReader()
        var runs: [Key: [Run]] = [:]
        for (index, row) in sample.rows.enumerated() {
            if index & 0xFF == 0 { try context.check() }
            var service = ""
            sample.forEachLabel(of: row) { category, name, value in
                if category == .metadata, let attribute = attributes[Array(name)] {
                    reader.add(attribute, value)
                } else if category == .stream && name.elementsEqual(ErrorLabel.service.utf8) {
                    service = String(decoding: value, as: UTF8.self)
                }
            }
            guard let outcome = sample.withLine(row, { reader.read($0) }), outcome.kind != .probe,
                let microseconds = outcome.microseconds, !reader.name.isEmpty
            else { continue }
            let key = Key(service: service, name: String(decoding: reader.name, as: UTF8.self))
            runs[key, default: []].append(
                (row.time, Double(microseconds) / 1e6, sample.weight(of: row)))
        }
        return runs
    }

    private static func change(
        of key: Key, _ runs: [Run], against base: [Run], totals: [Double], in window: TimeRange
    ) -> LineChange? {
        guard runs.count >= slowRunsMin, base.count >= runsMin else { return nil }
        let usual = quantile(0.9, of: base)
        let milliseconds = (1000 * max(slowFactor * usual, usual + slowerSecondsMin)).rounded()
        let slow = runs.filter { $0.seconds > milliseconds / 1000 }.sorted { $0.time < $1.time }
        let baseSlow = base.filter { $0.seconds > milliseconds / 1000 }
        let share = weight(of: slow) / weight(of: runs)
        let baseShare = max(weight(of: baseSlow) / weight(of: base), 1 / Double(base.count))
        guard Set(slow.map { $0.time / .nanosecondsPerSecond }).count >= slowRunsMin,
            share >= max(slowShareMin, shareGrowthMin * baseShare)
        else { return nil }

        let bound = "> " + GoNumber.plain(milliseconds / 1000)
        var change = LineChange(
            kind: .number, change: .shift, name: OutcomeLabel.seconds, value: bound)
        let expected = weight(of: baseSlow) / weight(of: base) * weight(of: runs)
        change.headline = key.name + " has become slower"
        change.count = Int(weight(of: slow).rounded())
        change.expected = Int(expected.rounded())
        change.share = weight(of: slow) / totals[0]
        change.baseShare = weight(of: baseSlow) / totals[1]
        change.quantiles = [0.5, 0.99].map { quantile($0, of: runs) }
        change.baseQuantiles = [0.5, 0.99].map { quantile($0, of: base) }
        change.start = Onset.find(
            slow.map { ($0.time, $0.weight) }, in: window, expected: expected, isRise: true)
        change.service = key.service.isEmpty ? nil : Label(ErrorLabel.service, key.service)
        let filters = [change.service, Label(OutcomeLabel.name, key.name)].compactMap(\.self)
        change.stages =
            [Stage.outcomes.description]
            + filters.map { "| \($0.name)=\(GoQuote.quoted($0.value))" }
            + ["| \(OutcomeLabel.seconds) \(bound)"]
        return change
    }

    private static func weight(of runs: [Run]) -> Double { runs.reduce(0) { $0 + $1.weight } }

    private static func quantile(_ share: Double, of runs: [Run]) -> Double {
        var left = share * weight(of: runs)
        let reached = runs.sorted { $0.seconds < $1.seconds }.first { run in
            left -= run.weight
            return left <= 0
        }
        return reached?.seconds ?? 0
    }
}
