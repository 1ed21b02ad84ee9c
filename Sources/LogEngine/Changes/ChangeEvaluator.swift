import LogModel

/// Runs a ``ChangeRequest``: samples both sides, counts what their lines have, and reports what chance does not explain.
struct ChangeEvaluator {
    let request: ChangeRequest
    let context: QueryContext

    func run() async throws(QueryError) -> LineChanges {
        var samplers = [request.lines, request.base].map {
            LineSampler(query: $0.query, time: $0.time, rowsMax: request.rowsMax, blocksMax: request.blocksMax, keepsLabels: true)
        }
        let (time, baseTime) = (request.lines.time, request.base.time)
        if time.start < baseTime.end && baseTime.start < time.end { samplers[1].excluded = (request.lines.query, time) }
        let samples = [try await samplers[0].run(context), try await samplers[1].run(context)]
        let totals = samples.map { sample in Int(sample.rows.reduce(0) { $0 + sample.weight(of: $1) }.rounded()) }
        var result = LineChanges(lines: totals[0], baseLines: totals[1], isSampled: samples.contains { !$0.isComplete }, changes: [])
        if samples[1].rows.isEmpty { return result }
        let window = TimeRange(start: time.start, end: max(time.start.saturatingAdd(1), min(time.end, request.now)))
        var facts = try LineFacts(samples, baseTime: baseTime, context)
        facts.addNumberShifts()
        let tallies = try FactTallies(facts, window: window, baseTime: baseTime, context)
        let tests = SignificanceTests(tallies, comparesTimes: time != baseTime && request.lines.query == request.base.query)
        result.changes = try ChangeRanking(facts: facts, tests: tests, context: context).changes(limit: request.limit)
        return result
    }
}
