import LogModel

/// CloudWatch's metrics. Safe to share; every call blocks.
public final class MetricsClient: Sendable {
    public struct Metric: Hashable, Sendable {
        public var namespace: String
        public var name: String
        public var dimensions: Labels

        fileprivate var json: JSONValue {
            let pairs = dimensions.pairs.map { JSONValue.members([("Name", .text($0.name)), ("Value", .text($0.value))]) }
            return .members([("Namespace", .text(namespace)), ("MetricName", .text(name)), ("Dimensions", .array(pairs))])
        }
    }

    public struct Query: Hashable, Sendable {
        public var metric: Metric
        /// Such as `Sum` or `p95`.
        public var statistic: String

        public init(_ metric: Metric, statistic: String) {
            self.metric = metric
            self.statistic = statistic
        }
    }

    public struct Point: Sendable {
        /// The index of its query.
        public var query: Int
        /// The start of its period.
        public var time: Timestamp
        public var value: Double
    }

    /// Of one `GetMetricData` request.
    public static let queriesMax = 500

    private let caller: AWSCaller
    private let endpoint: Endpoint

    public init(_ options: AWSOptions, credentials: CredentialChain = .standard(), surroundings: Surroundings = .system) throws(AWSError) {
        endpoint = try Endpoint(options.endpoint ?? SharedSettings(surroundings).endpoint(of: "monitoring", region: options.region))
        caller = AWSCaller(options, service: "monitoring", chain: credentials, surroundings: surroundings)
    }

    /// Returns the metrics of a name that have exactly these dimensions, and data in the last two weeks.
    ///
    /// - Parameter isRecent: only those with data in the last three hours.
    public func metrics(in namespace: String, named name: String, dimensions: [String], isRecent: Bool) throws(AWSError) -> [Metric] {
        var request: [(name: String, value: JSONValue)] = [("Namespace", .text(namespace)), ("MetricName", .text(name))]
        if isRecent { request.append(("RecentlyActive", .text("PT3H"))) }
        var found: [Metric] = []
        try forEachPage("ListMetrics", on: "\(namespace) \(name)", request) { page in
            for metric in page["Metrics"]?.array ?? [] {
                let pairs = (metric["Dimensions"]?.array ?? []).map { Label($0["Name"]?.string ?? "", $0["Value"]?.string ?? "") }
                guard Set(pairs.map(\.name)) == Set(dimensions) else { continue }
                found.append(Metric(namespace: namespace, name: name, dimensions: Labels(pairs)))
            }
        }
        return found
    }

    /// Passes on the data points of at most ``queriesMax`` queries, page by page.
    ///
    /// - Throws: also if AWS reports that it could not return all of them.
    public func read(_ queries: [Query], in time: TimeRange, periodSeconds: Int, _ body: ([Point]) -> Void) throws(AWSError) {
        let list = queries.enumerated().map { index, query -> JSONValue in
            let stat = JSONValue.members([
                ("Metric", query.metric.json), ("Period", .number("\(periodSeconds)")), ("Stat", .text(query.statistic)),
            ])
            return .members([("Id", .text("m\(index)")), ("MetricStat", stat)])
        }
        let request: [(name: String, value: JSONValue)] = [
            ("MetricDataQueries", .array(list)), ("StartTime", .number("\(time.start / .nanosecondsPerSecond)")),
            ("EndTime", .number("\(time.end / .nanosecondsPerSecond)")), ("ScanBy", .text("TimestampAscending")),
        ]
        var statuses: [Int: String] = [:]
        try forEachPage("GetMetricData", on: "\(queries.count) metrics", request) { (page) throws(AWSError) in
            for result in page["MetricDataResults"]?.array ?? [] {
                guard let index = result["Id"]?.string.flatMap({ Int($0.dropFirst()) }), queries.indices.contains(index) else {
                    throw AWSError(.badAnswer, "GetMetricData: invalid result: expected the ID of a query")
                }
                statuses[index] = result["StatusCode"]?.string
                body(try Self.points(of: result, query: index))
            }
        }
        guard let (index, status) = statuses.first(where: { $0.value != "Complete" }) else { return }
        throw AWSError(.unavailable, "GetMetricData: cannot read all of \(queries[index].metric.name): its status is \(status)")
    }

    private static func points(of result: JSONValue, query: Int) throws(AWSError) -> [Point] {
        func numbers(_ name: String) -> [Double?] {
            (result[name]?.array ?? []).map { if case .number(let text) = $0 { Double(text) } else { $0.string.flatMap { Double($0) } } }
        }
        let (times, values) = (numbers("Timestamps"), numbers("Values"))
        let points = zip(times, values).compactMap { seconds, value -> Point? in
            guard let value, let whole = seconds.flatMap({ Int64(exactly: $0.rounded(.down)) }) else { return nil }
            return Timestamp(unixSeconds: whole, nanoseconds: 0).map { Point(query: query, time: $0, value: value) }
        }
        guard points.count == max(times.count, values.count) else {
            throw AWSError(.badAnswer, "GetMetricData: invalid result: expected a timestamp for each value")
        }
        return points
    }

    /// A page may be empty and still have a successor.
    private func forEachPage(
        _ operation: String, on subject: String, _ request: [(name: String, value: JSONValue)], _ body: (JSONValue) throws(AWSError) -> Void
    ) throws(AWSError) {
        var token: String?
        repeat {
            var members = request
            if let token { members.append(("NextToken", .text(token))) }
            let page = try caller.perform("GraniteServiceVersion20100801.\(operation)", "1.0", on: subject, at: endpoint, members)
            try body(page)
            let next = page["NextToken"]?.string
            guard next == nil || next != token else { throw AWSError(.badAnswer, "\(operation): the same page is returned again") }
            token = next
        } while token?.isEmpty == false
    }
}
