import LogModel
import LogQL
import LogScan

/// One page of the groups of errors among the lines of a query.
public struct ErrorListing: Sendable {
    public struct Request: Sendable {
        public var lines: LogQueryRequest
        public var page: Range<Int>
        /// Earlier lines are not read for a group's first occurrence.
        public var oldest = Timestamp.min

        public init(_ lines: LogQueryRequest, page: Range<Int>) {
            self.lines = lines
            self.page = page
        }
    }

    /// In the order of the listing.
    public enum State: String, CaseIterable, Sendable { case returned, new, known, resolved }

    public struct Group: Sendable {
        public let key: ErrorKey
        public let title: String
        /// In the range: all occurrences, those in each of equal parts of it, and the last one.
        public var count = 0
        public var trend = [Int](repeating: 0, count: ErrorListing.trendParts)
        public var last = Timestamp.min
        public var example = ""
        /// Over all stored lines.
        public var span = ErrorSpan()
        public var state = State.known
        public var resolved: Timestamp?
    }

    static let trendParts = 40
    private static let groupBytes = 1024
    private static let exampleBytesMax = 8000

    public var groups: [Group] = []
    /// On all pages.
    public var total = 0

    fileprivate init(_ request: Request, _ context: QueryContext) async throws(QueryError) {
        let time = request.lines.time
        let found = try await Self.counted(request.lines.query, in: time, context)
        let history = ErrorHistory(matchers: [], context: context)
        let spans = try await history.spans(
            of: Set(found.keys), in: TimeRange(start: request.oldest, end: .max))
        let resolutions = context.resolutions()
        let all = found.values.map { counted -> Group in
            var group = counted
            group.span.merge(spans[group.key] ?? ErrorSpan())
            group.resolved = resolutions[group.key]
            if let resolved = group.resolved {
                group.state = group.span.last > resolved ? .returned : .resolved
            } else {
                group.state = group.span.first >= time.start ? .new : .known
            }
            return group
        }
        let sorted = State.allCases.flatMap { state in
            all.filter { $0.state == state }.sorted {
                ($1.count, $0.key.service, $0.key.fingerprint) < (
                    $0.count, $1.key.service, $1.key.fingerprint
                )
            }
        }
        total = sorted.count
        groups = Array(sorted[request.page.clamped(to: sorted.indices)])
        for number in groups.indices {
            groups[number].example = try await Self.example(
                of: groups[number], request.lines.query, context)
        }
    }

    private static func counted(
        _ query: LogQuery, in time: TimeRange, _ context: QueryContext
    ) async throws(QueryError) -> [ErrorKey: Group] {
        var groups: [ErrorKey: Group] = [:]
        let partLength = time.end.saturatingSubtract(time.start) / Int64(trendParts) + 1
        try await ErrorScan(query, context: context).forEach(in: time) {
            (key, title, version, times) throws(QueryError) in
            var group = groups.removeValue(forKey: key) ?? Group(key: key, title: title)
            if group.count == 0 { try context.reserve(groupBytes) }
            group.count += times.count
            group.span.merge(ErrorSpan(times, version: version))
            group.last = group.span.last
            for moment in times {
                group.trend[Int(moment.saturatingSubtract(time.start) / partLength)] += 1
            }
            groups[key] = group
        }
        return groups
    }

    /// The group's last line in the range.
    private static func example(
        of group: Group, _ query: LogQuery, _ context: QueryContext
    ) async throws(QueryError) -> String {
        let filter = Stage.labelFilter(
            .string(Matcher(ErrorLabel.fingerprint, .equal, group.key.fingerprint)))
        let lines = LogQuery(
            matchers: query.matchers + [Matcher(ErrorLabel.service, .equal, group.key.service)],
            stages: [.fingerprint, filter])
        let request = LogQueryRequest(
            query: lines, time: TimeRange(first: group.last, last: group.last), limit: 1)
        let helper = context.helper(distributing: nil)
        let plan = try PipelinePlan(request, passes: context.passes)
        let result = try await LogEvaluator(request: request, plan: plan, context: helper).run()
        guard case .streams(let streams) = result, let line = streams.first?.entries.first?.line
        else { return "" }
        return String(decoding: line.prefix(exampleBytesMax), as: UTF8.self)
    }
}

extension QueryEngine {
    public func listErrors(
        _ request: ErrorListing.Request, over snapshot: any LogSnapshot
    ) async throws(QueryError) -> (ErrorListing, QueryStatistics) {
        try await run(over: snapshot, plain: request.lines.plain) {
            (context) async throws(QueryError) in
            context.beginPipeline()
            return try await ErrorListing(request, context)
        }
    }
}
