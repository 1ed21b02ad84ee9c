import LogModel
import LogQL
import PlainSearch
import Rules
import SigynAPI

/// The response of `translate` (docs/reference/plain-search.md#http-api).
struct Translation: APIResponse {
    let plain: Bool
    var query: String
    @Nullable var id: String?
    let terms: [Term]
    let warnings: [String]
    let limit: Int?
    let order: String?
    let columns: [String]?
    var text: String?
    var diagnosis: SearchDiagnosis?
    var overlaps: [Overlap]?
    // These let a client show a search without reading it.
    private var kind: String?
    private var lines: String?
    private var parts: [SearchPart]?
    private var log: LogFacts?
    private var metric: ChartFacts?

    struct Term: Codable {
        let kind: String
        let text: String
        let start: Int
        let end: Int
        let without: String
        let words: [String]
        let grouped: String
    }

    /// The queries for what one log query shares with another.
    struct Overlap: Codable {
        let streams: String
        let lines: String

        init(of log: LogQuery, with other: LogQuery) {
            streams = other.intersection(log.streams).text
            lines = other.intersection(log.inTimeOrder).text
        }
    }

    /// - Parameter search: nil if the text is LogQL.
    init(of search: PlainSearch?, query: String) {
        let listing = search?.listing
        plain = search != nil
        self.query = query
        _id = Nullable(wrappedValue: search?.id)
        terms = (search?.terms ?? []).map {
            Term(
                kind: $0.kind.rawValue, text: $0.text, start: $0.range.lowerBound,
                end: $0.range.upperBound, without: $0.remainder, words: $0.words,
                grouped: $0.grouped)
        }
        warnings = search?.warnings ?? []
        limit = listing?.limit
        order = listing?.isOldestFirst.map { $0 ? "oldest" : "newest" }
        columns = listing?.fields.isEmpty == false ? listing?.fields.map(\.label) : nil
    }

    /// - Parameter lines: the text before `| stats`.
    mutating func describe(
        _ search: PlainSearch?, lines: String, hasStats: Bool, sort: SortKey?
    ) throws(SyntaxError) {
        self.lines = lines
        kind = hasStats ? "stats" : "lines"
        parts = []
        switch try Query(typed: query) {
        case .log(let parsed):
            parts = search?.parts ?? parsed.parts
            log = LogFacts(parsed, sort: sort)
        case .metric(let parsed):
            guard !hasStats else { return }
            kind = "metric"
            metric = try ChartFacts(parsed, typed: query)
        }
    }
}

private struct LogFacts: Codable {
    let selector: String
    let stages: [String]
    let words: [String]
    let sortField: String?
    let hasDistinct: Bool
    let hasSubquery: Bool
    let unsorted: String
    /// Queries by the name of their parsers.
    let extracting: [String: String]
    let sorted: [String: String]?

    init(_ log: LogQuery, sort: SortKey?) {
        func queries(endingIn last: [Stage]) -> [String: String] {
            let all = FieldParsers.allCases.map { parsers in
                (parsers.rawValue, log.inTimeOrder.extracting(with: parsers).appending(last).text)
            }
            return Dictionary(uniqueKeysWithValues: all)
        }
        selector = log.streams.text
        stages = log.stages.map(\.description)
        words = log.wantedTexts
        sortField = log.sortKeys?.first?.name
        hasDistinct = log.stages.contains(where: \.isDistinct)
        hasSubquery = log.stages.contains { $0.subquery != nil }
        unsorted = log.inTimeOrder.text
        extracting = queries(endingIn: [])
        sorted = sort.map { queries(endingIn: [.sort([$0])]) }
    }
}

/// The facts about a metric query that its chart needs.
private struct ChartFacts: Codable {
    /// The number of series that an outermost `topk` or `bottomk` keeps at each step.
    struct Ranking: Codable {
        let count: Int
        let isBottom: Bool
    }

    /// The log query of its first range aggregation; nil if it reads no lines.
    let lines: String?
    /// That aggregation's range in nanoseconds; nil for a variable such as `$__auto`.
    let range: String?
    let offset: String
    let writtenLabels: [String]
    /// Grafana's name for the unit of its values; empty unless that is certain.
    let unit: String
    var ranking: Ranking?
    /// Whether it reads stored series, which may have fewer samples than a chart has steps.
    let readsSeries: Bool

    init(_ query: MetricQuery, typed text: String) throws(SyntaxError) {
        let aggregations = query.rangeAggregations
        let first = aggregations.first
        var isFixed = true
        if case .metric(let other) = try Query(typed: text, variableSeconds: 90) {
            isFixed = first?.range == other.rangeAggregations.first?.range
        }
        let measured = query.measuredRange
        lines = first?.log.text
        range = isFixed ? first?.range.description : nil
        offset = "\(first?.offset ?? 0)"
        writtenLabels = query.derivedLabels.sorted()
        unit = measured?.operation == .bytesRate ? "Bps" : (measured?.unit ?? .number).rawValue
        readsSeries = aggregations.contains { $0.log.matchers.contains { $0.name == "__metric__" } }
        if case .vector(let vector) = query, vector.grouping == nil, let count = vector.parameter {
            ranking = Ranking(count: count, isBottom: vector.operation == .bottomk)
        }
    }
}
