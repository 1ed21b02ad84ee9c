import LogEngine
import LogModel
import LogQL
import LogScan
import LokiAPI
import ServerConfig

/// Loki's header `X-Loki-Query-Limits-Context`: the whole query and range, which Grafana sends with the first part of a split query.
public struct SplitQuery: Sendable {
    public static let header = "X-Loki-Query-Limits-Context"

    private let query: Query
    private let time: TimeRange

    /// Nil if the header lacks the query or a time, or the query is invalid.
    ///
    /// - Parameter part: the request's own query, which stands in for one that does not parse, as with a dashboard's variables.
    public init?(_ text: String, part: String) throws(APIError) {
        let invalid = APIError(400, "invalid \(Self.header): expected a JSON object with expr, and from and to in RFC 3339\n")
        guard let json = try? JSONValue(parsing: text), json.object != nil else { throw invalid }
        guard let expression = json["expr"]?.string, !expression.isEmpty, let from = json["from"], let to = json["to"] else { return nil }
        let times = [from, to].compactMap { $0.string.flatMap { RFC3339($0, .go) } }
        guard times.count == 2 else { throw invalid }
        // Go writes a time that is not set as the year 1.
        guard let start = times[0].timestamp, let end = times[1].timestamp, start <= end else { return nil }
        guard let parsed = (try? Query(parsing: expression)) ?? (try? Query(parsing: part)) else { return nil }
        query = parsed
        time = TimeRange(start: start, end: end)
    }

    /// Applies `max_query_bytes_read` to the size of the streams that the whole query selects, as Loki does.
    ///
    /// - Throws: ``APIError`` 400 if they are larger.
    public func check(bytesMax: Int, over source: QueryService.Source) async throws {
        var bytes = 0
        for (selector, time) in scans {
            try Budget.check()
            let snapshot = try await source(RowDemand(selector.matchers, in: time, .lengths)).snapshot
            let matching: LabelMatching
            do throws(RegexError) { matching = try LabelMatching(selector.matchers) } catch { throw APIError(400, error.description) }
            bytes += try snapshot.totals(matching: matching, in: time).bytes
        }
        guard bytes > bytesMax else { return }
        throw APIError(
            400,
            "the query would read too many bytes (query: \(bytes)B, limit: \(bytesMax)B) over its whole range; "
                + "use a more specific selector or a shorter range")
    }

    private var scans: [(selector: LogQuery, time: TimeRange)] {
        switch query {
        case .log(let log):
            // Without a filter it ends at its limit of lines, however long the range is.
            if BlockedQuery.kind(of: query) == .limited && log.withSubqueries.count == 1 { return [] }
            return log.withSubqueries.map { ($0, time) }
        case .metric(let metric):
            return metric.rangeAggregations.flatMap { aggregation in
                aggregation.log.withSubqueries.map { ($0, aggregation.times(start: time.start, end: time.end)) }
            }
        }
    }
}
