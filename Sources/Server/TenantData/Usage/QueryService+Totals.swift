import LogEngine
import LogModel
import LogQL
import LokiAPI
import WorkScheduling

extension QueryService {
    private static let millisecond: Int64 = 1_000_000

    /// Counts the lines of a log query by level, and their bytes, including lines on which a stage fails. The range is rounded to
    /// milliseconds.
    public func totals(of query: LogQuery, in time: TimeRange, over source: Source, in work: Work) async throws(APIError)
        -> (levels: [String: Int], bytes: Int)
    {
        guard !time.isEmpty else { return ([:], 0) }
        let end = time.end.saturatingAdd(Self.millisecond - 1) / Self.millisecond * Self.millisecond
        let milliseconds = end / Self.millisecond - time.start / Self.millisecond
        func totals(_ function: String) async throws(APIError) -> [String: Int] {
            let withoutErrors = query.stages.isEmpty ? "" : " | drop __error__, __error_details__"
            let text = "sum by (detected_level) (\(function)(\(query)\(withoutErrors) [\(milliseconds)ms]))"
            let parsed: Query
            do throws(SyntaxError) { parsed = try Query(parsing: text) } catch { throw APIError(400, error.description) }
            guard case .metric(let metric) = parsed else { throw APIError(400, "expected a log query") }
            let request = MetricQueryRequest(query: metric, start: end, end: end, step: Self.millisecond)
            guard case .vector(let samples) = try await evaluate(request, origin: .request, over: source, in: work) else { return [:] }
            return Dictionary(samples.map { ($0.labels["detected_level"] ?? "unknown", Int(exactly: $0.value) ?? 0) }, uniquingKeysWith: +)
        }
        return (try await totals("count_over_time"), try await totals("bytes_over_time").values.reduce(0, +))
    }
}
