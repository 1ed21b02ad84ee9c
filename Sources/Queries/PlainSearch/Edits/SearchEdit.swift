import LogModel
import LogQL

/// What a click adds to a search (docs/reference/http-api.md#edit-a-search).
public enum SearchEdit: Sendable {
    /// Only the lines with one of the values, or only the others.
    ///
    /// `sources` says where LogQL finds the field: `label`, `element` for an array, or parsers.
    case field(name: String, values: [String], excludes: Bool, sources: [String])
    case text(String, excludes: Bool)
    /// Stages of LogQL, such as those of a pattern.
    case stages(String)
    /// Only the lines of a series, which have all of these labels.
    case labels([Matcher])
    /// Words and conditions of a plain search.
    case terms(String)
    /// What follows `| stats`.
    case stats(String)

    private static let editsMax = 32

    /// Reads a JSON array.
    public static func list(parsing text: String) throws(SyntaxError) -> [SearchEdit] {
        let all: [JSONValue]?
        do { all = try JSONValue(parsing: text).array } catch { all = nil }
        guard let edits = all?.compactMap(SearchEdit.init), edits.count == all?.count,
            edits.count <= editsMax
        else {
            throw SyntaxError(
                .query,
                "invalid edits: expected up to \(editsMax) objects, each with field and values, text, stages, labels, terms or stats"
            )
        }
        return edits
    }

    private init?(_ json: JSONValue) {
        func strings(_ name: String) -> [String] { json[name]?.array?.compactMap(\.string) ?? [] }
        let excludes = json["exclude"] == .boolean(true)
        if let name = json["field"]?.string, !strings("values").isEmpty {
            self = .field(
                name: PlainSearch.fieldName(name), values: strings("values"), excludes: excludes,
                sources: strings("sources"))
        } else if let text = json["text"]?.string {
            self = .text(text, excludes: excludes)
        } else if let stages = json["stages"]?.string {
            self = .stages((Self.parsers(strings("sources")) + [stages]).joined(separator: " "))
        } else if let labels = json["labels"]?.object {
            let matchers = labels.compactMap { name, value in
                value.string.map { Matcher(PlainSearch.fieldName(name), .equal, $0) }
            }
            guard matchers.count == labels.count else { return nil }
            self = .labels(matchers)
        } else if let terms = json["terms"]?.string {
            self = .terms(terms)
        } else if let clause = json["stats"]?.string {
            self = .stats(clause)
        } else {
            return nil
        }
    }

    /// Returns the stages for the sources that are parsers.
    private static func parsers(_ sources: [String]) -> [String] {
        let simple = sources.contains("autoparse") ? ["autoparse"] : ["json", "logfmt"]
        let names = simple.filter(sources.contains) + sources.filter { $0.hasPrefix("regexp ") }
        return names.map { "| " + $0 }
    }

    /// The same as LogQL. It is empty for terms and `stats`, which the text takes as they are.
    func logQL() throws(SyntaxError) -> LogQuery {
        switch self {
        case .field(let name, let values, let excludes, let sources):
            let tests = values.map { Matcher(name, excludes ? .notEqual : .equal, $0) }
            let all = values.count == 1 ? tests[0] : Matcher(name, listing: values, not: excludes)
            if sources == ["label"] { return LogQuery(matchers: [all]) }
            if sources == ["element"] {
                let tests = values.map { "field(\(GoQuote.quoted(name)))=\(GoQuote.quoted($0))" }
                let text =
                    excludes
                    ? tests.map { "| search not " + $0 }.joined(separator: " ")
                    : "| search " + tests.joined(separator: " or ")
                return LogQuery(matchers: [], stages: try PlainSearch.stages("| autoparse " + text))
            }
            let filters = tests.map(LabelFilter.string)
            let joined = Stage.labelFilter(filters.dropFirst().reduce(filters[0]) { .or($0, $1) })
            let filter = excludes || name.asLabelName != name ? all.stage : joined
            let stages = try PlainSearch.stages(Self.parsers(sources).joined(separator: " "))
            return LogQuery(matchers: [], stages: stages + [filter])
        case .text(let text, let excludes):
            let filter = LineFilter(
                operation: excludes ? .notContains : .contains,
                alternatives: [.text(Array(text.utf8))])
            return LogQuery(matchers: [], stages: [.lineFilter(filter)])
        case .stages(let text): return LogQuery(matchers: [], stages: try PlainSearch.stages(text))
        case .labels(let matchers): return LogQuery(matchers: [], stages: matchers.map(\.stage))
        case .terms, .stats: return LogQuery(matchers: [])
        }
    }
}
