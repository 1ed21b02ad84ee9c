import LogEngine
import LogModel
import LogQL

/// Finds the lines with which the services of a request have started, without reading the others.
struct StartLineSearch {
    private static let linesMax = 1000
    private static let sampleLines = 200
    private static let pagesMax = 3
    /// Each is literal and has a rare word, so that the indexes prune the blocks without one.
    private static let rarePhrases = [
        "listening on", "listening at", "startup complete", "booting sidekiq",
        "application in production environment",
        "ready to accept", "ready to handle", "start worker processes", "ready version=",
    ]
    /// Some services log such a word with each request, as Rails does.
    private static let commonWords = [
        "started", "starting", "server running", "server is running", "running on http",
    ]
    private static let commonPhrases = [
        "server started", "server running", "server is running", "application started",
        "running on http", #"started \w+ in \d"#, #"starting \S+ (v|version )?\d+\.\d"#,
    ]
    /// Requests and libpq's advice have such phrases too, and an outage logs them by the thousand.
    private static let otherPhrases = ["HTTP/", "Is the server running"]

    let request: ServiceRequest
    let context: QueryContext

    func run() async throws(QueryError) -> [TailLine] {
        let services = request.services.keys.filter { $0.kind == .service }
        let rare = try await lines(
            of: services,
            [Self.filter(Self.rarePhrases), Self.filter(Self.otherPhrases, .notMatches)])
        let common = try await lines(
            of: try await withoutCommonWords(services),
            [
                Self.filter(Self.commonWords), Self.filter(Self.commonPhrases),
                Self.filter(Self.otherPhrases + Self.rarePhrases, .notMatches),
            ])
        return rare + common
    }

    /// Leaves out the services in which a search for the common words would read every block.
    private func withoutCommonWords(_ all: [ServiceID]) async throws(QueryError) -> [ServiceID] {
        var services = all
        for _ in 0..<Self.pagesMax where !services.isEmpty {
            let sample = try await newest(
                Self.sampleLines, of: services, [Self.filter(Self.commonWords)],
                in: request.grid.time)
            guard sample.count == Self.sampleLines else { break }
            let frequent = Self.frequentServices(in: sample)
            if frequent.isEmpty { break }
            services.removeAll { frequent.contains($0.service) }
        }
        return services
    }

    private func lines(of all: [ServiceID], _ stages: [Stage]) async throws(QueryError)
        -> [TailLine]
    {
        var (services, time) = (all, request.grid.time)
        var lines: [TailLine] = []
        for _ in 0..<Self.pagesMax where !services.isEmpty {
            let page = try await newest(Self.linesMax, of: services, stages, in: time)
            lines += page
            guard page.count == Self.linesMax else { return lines }
            time.end = page.map(\.entry.time).min() ?? time.start
            // A service that repeats such a line must not hide the deployments of the others.
            for name in Self.frequentServices(in: page) {
                services.removeAll { $0.service == name }
                context.warn("\(name) has logged many starts, so its earlier ones are not listed")
            }
        }
        if !services.isEmpty {
            context.warn("there were many starts, so the earlier deployments are not listed")
        }
        return lines
    }

    private func newest(
        _ limit: Int, of services: [ServiceID], _ stages: [Stage], in time: TimeRange
    ) async throws(QueryError) -> [TailLine] {
        let matchers =
            services.count == 1
            ? services[0].matchers : [Matcher(services: services.map(\.service))]
        let query = LogQuery(matchers: matchers, stages: stages)
        let wanted = LogQueryRequest(query: query, time: time, limit: limit)
        var found: [TailLine] = []
        try await context.forEachResult(of: [wanted]) { found = $1 }
        return found
    }

    /// Returns the names of those with over a quarter of the lines.
    private static func frequentServices(in lines: [TailLine]) -> [String] {
        Dictionary(grouping: lines) { $0.labels[ErrorLabel.service] ?? "" }
            .filter { $1.count > lines.count / 4 }.keys.sorted()
    }

    private static func filter(_ phrases: [String], _ operation: LineFilter.Operation = .matches)
        -> Stage
    {
        let pattern = "(?i)" + phrases.joined(separator: "|")
        return .lineFilter(
            LineFilter(operation: operation, alternatives: [.text(Array(pattern.utf8))]))
    }
}
