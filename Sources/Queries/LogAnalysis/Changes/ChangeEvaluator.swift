import ChangeStatistics
import LogEngine
import LogModel

/// Runs a ``ChangeRequest``: samples both sides, counts what their lines have, and reports what chance does not explain.
struct ChangeEvaluator {
    private static let causesMax = 3

    let request: ChangeRequest
    let context: QueryContext

    func run() async throws(QueryError) -> LineChanges { try await context.withShrinkingSample(run(divisor:)) }

    private func run(divisor: Int) async throws(QueryError) -> LineChanges {
        var samplers = [request.lines, request.base].map {
            LineSampler(
                query: $0.query, time: $0.time, rowsMax: request.rowsMax, blocksMax: request.blocksMax, keepsLabels: true,
                depth: .errorGroups, divisor: divisor)
        }
        let (time, baseTime) = (request.lines.time, request.base.time)
        if time.start < baseTime.end && baseTime.start < time.end { samplers[1].excluded = (request.lines.query, time) }
        let samples = [try await samplers[0].run(context), try await samplers[1].run(context)]
        let totals = samples.map { sample in Int(sample.rows.reduce(0) { $0 + sample.weight(of: $1) }.rounded()) }
        var result = LineChanges(lines: totals[0], baseLines: totals[1], isSampled: samples.contains { !$0.isComplete }, changes: [])
        let window = TimeRange(start: time.start, end: max(time.start.saturatingAdd(1), min(time.end, request.now)))
        result.spikes = RangeSpikes.find(in: samples[0], until: window.end)
        if samples[1].rows.isEmpty { return result }

        let timeline = ChangeTimeline(window: window, base: baseTime, baseSample: samples[1])
        result.baseTime = timeline.base
        var facts = try LineFacts(samples, timeline: timeline, context)
        facts.addNumberShifts()
        let tallies = try FactTallies(facts, timeline: timeline, context)
        let baseline = Baseline(
            all: tallies.all, window: window, slicesInWindow: timeline.slicesInWindow, binsInSlice: timeline.binsInSlice,
            comparesTimes: time != baseTime && request.lines.query == request.base.query)
        let search = ChangeSearch(facts: facts, tallies: tallies, baseline: baseline)
        let volume = search.volume()
        let candidates = try search.candidates(isAllSilent: volume?.change == .silent, context)
        if volume != nil || !candidates.allSatisfy(\.finding.isMarginal) {
            let ranking = ChangeRanking(facts: facts, tallies: tallies, context: context)
            result.changes = try ranking.changes(candidates, volume: volume, limit: request.limit)
        }
        // A slow route is a symptom, so it follows the errors and what locates them.
        let slower = try SlowerOperations(samples, window: window, context).changes
        let place = min(result.changes.count, Self.causesMax)
        result.changes.insert(contentsOf: slower, at: place)
        result.changes = Array(result.changes.prefix(request.limit))
        return result
    }
}
