import LogModel
import LogQL
import PlainSearch

/// The members of `translate`'s response that let a client show a search without reading it
/// (docs/reference/http-api.md#describe-a-search).
enum SearchDescription {
    typealias Members = [(name: String, value: JSONValue)]

    /// - Parameters:
    ///   - lines: the text before `| stats`.
    ///   - search: nil if that text is LogQL.
    ///   - logQL: its translation.
    static func members(
        lines: String, search: PlainSearch?, logQL: String, hasStats: Bool
    ) throws(SyntaxError) -> Members {
        var kind = hasStats ? "stats" : "lines"
        var parts = search?.parts ?? []
        var facts: Members = []
        if case .log(let log) = try Query(typed: logQL) {
            if search == nil { parts = log.parts }
            facts = [("log", json(log))]
        } else if !hasStats, let chart = try ChartFacts(typed: logQL) {
            kind = "metric"
            facts = [("metric", json(chart))]
        }
        let listed = JSONValue.array(parts.map(json))
        return [("kind", .text(kind)), ("lines", .text(lines)), ("parts", listed)] + facts
    }

    /// Returns, for each log query in the LogQL, the queries for what it shares with `other`.
    static func overlaps(of logQL: String, with other: LogQuery) throws(SyntaxError) -> JSONValue {
        let overlaps = try Query(typed: logQL).logQueries.map { log in
            JSONValue.members([
                ("streams", .text(other.intersection(log.streams).description)),
                ("lines", .text(other.intersection(log.inTimeOrder).description)),
            ])
        }
        return .array(overlaps)
    }

    private static func json(_ part: SearchPart) -> JSONValue {
        .members([
            ("label", .text(part.label)), ("without", .text(part.remainder)),
            ("field", text(part.choice?.field)), ("values", list(part.choice?.values ?? [])),
        ])
    }

    private static func json(_ log: LogQuery) -> JSONValue {
        let unsorted = log.inTimeOrder
        let extracting: Members = FieldParsers.allCases.map {
            ($0.rawValue, .text(unsorted.extracting(with: $0).description))
        }
        return .members([
            ("selector", .text(log.streams.description)),
            ("stages", list(log.stages.map(\.description))),
            ("words", list(log.wantedTexts)),
            ("sortField", text(log.sortKeys?.first?.name)),
            ("hasDistinct", .boolean(log.stages.contains(where: \.isDistinct))),
            ("hasSubquery", .boolean(log.stages.contains { $0.subquery != nil })),
            ("unsorted", .text(unsorted.description)),
            ("extracting", .members(extracting)),
        ])
    }

    private static func json(_ chart: ChartFacts) -> JSONValue {
        let ranking = chart.ranking.map {
            JSONValue.members([
                ("count", .number("\($0.count)")), ("isBottom", .boolean($0.isBottom)),
            ])
        }
        return .members([
            ("lines", text(chart.lines?.description)),
            ("range", text(chart.range?.description)),
            ("offset", .text(chart.offset.description)),
            ("writtenLabels", list(chart.writtenLabels)),
            ("unit", .text(chart.unit)),
            ("ranking", ranking ?? .null),
            ("readsSeries", .boolean(chart.readsSeries)),
        ])
    }

    private static func text(_ text: String?) -> JSONValue { text.map { .text($0) } ?? .null }

    private static func list(_ texts: [String]) -> JSONValue { .array(texts.map { .text($0) }) }
}
