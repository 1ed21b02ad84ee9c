import LogModel
import LogQL
import LogqLines
import LokiAPI
import PlainSearch

/// The steps of the tool `metric`. A step that is raised beyond the query's range would skip lines, so the query is evaluated at a finer
/// one, and each returned value is the maximum of several.
struct MetricSteps {
    static let valuesMax: Int64 = 120
    /// Below the server's limit of 11,000 points.
    private static let evaluationsMax: Int64 = 10_900

    /// Without variables.
    let query: String
    /// Between the returned values; a multiple of `evaluated`.
    let returned: Int64
    let evaluated: Int64
    /// The shortest range of the query's aggregations.
    let shortestRange: Int64

    init(query text: String, asked: Int64, in range: TimeRange) throws(CommandFailure) {
        let length = range.end.saturatingSubtract(range.start)
        let seconds = length / .nanosecondsPerSecond / (Self.valuesMax - 2) + 1
        let raised = max(asked, seconds.saturatingMultiply(by: .nanosecondsPerSecond))
        query = Query.fillingVariables(in: text, step: raised, range: length)
        var ranges: [Int64] = []
        // An invalid query gets the server's message.
        if case .metric(let metric)? = try? Query(parsing: query) { ranges = metric.rangeAggregations.map(\.range) }
        shortestRange = ranges.min() ?? .max
        evaluated = max(asked, min(raised, shortestRange), .nanosecondsPerMillisecond)
        returned = evaluated.saturatingMultiply(by: (raised - 1) / evaluated + 1)
        guard length / evaluated > Self.evaluationsMax else { return }
        throw CommandFailure(
            sentence: "cannot evaluate the query at more than \(Self.evaluationsMax) times, and a longer step would skip lines: "
                + "use [$__auto] as its range, or shorten the time range")
    }

    /// Returns one value for each returned step from `first`.
    func values(of series: ResultSeries, from first: Timestamp) -> [JSONValue] {
        var values: [Double?] = []
        for (time, value) in zip(series.times, series.values) {
            let offset = max(0, time.saturatingSubtract(first))
            let index = Int(min(offset.saturatingAdd(returned - 1) / returned, Self.valuesMax + 1))
            values += Array(repeating: nil, count: max(0, index + 1 - values.count))
            values[index] = Double.maximum(values[index] ?? .nan, value)
        }
        return values.map { $0.map(JSONValue.sample) ?? .null }
    }
}
