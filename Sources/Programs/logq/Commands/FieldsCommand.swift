import APIClient
import ArgumentParser
import LogModel
import LogqLines
import LokiAPI
import PlainSearch

/// `logq fields service=shop` and `logq fields access.log`
struct FieldsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "fields",
        abstract:
            "List the fields and labels that a search can use, with their most frequent values.")

    private static let examplesMax = 3
    private static let exampleLengthMax = 24

    @Argument(
        help: ArgumentHelp(
            "A service or a search [all lines]; then any files.", valueName: "words"),
        completion: .file())
    var operands: [String] = []

    @Option(
        help: ArgumentHelp(
            "Lines to sample: a server's newest, or the first in files.", valueName: "count"))
    var lineLimit = 1000

    @OptionGroup var times: TimeOptions
    @OptionGroup var table: TableOptions
    @OptionGroup var match: MatchOptions
    @OptionGroup var server: ServerOptions

    func run() throws {
        guard (1...100_000).contains(lineLimit) else {
            throw CommandFailure(sentence: "--line-limit expects 1 to 100000, not \(lineLimit)")
        }
        let found = Operands(operands, hasPattern: !match.regexp.isEmpty)
        let text = try match.query(found.words)
        server.warn(found.notes + PlainSearch.warnings(for: text))
        let paths = LineSource.paths(
            named: found.paths, query: text, needs: .anyPipe, server: server)
        let rows = try paths.map { try sample(text, paths: $0) } ?? sample(text)
        var counts: [String: [String: Int]] = [:]
        for row in rows {
            for (name, value) in Self.fields(of: row) {
                counts[name, default: [:]][value, default: 0] += 1
            }
        }
        if rows.count == lineLimit {
            server.warn(["sampled \(lineLimit) lines: for other fields, narrow the search"])
        }
        let cells = counts.sorted { $0.key < $1.key }.map { name, values in
            [name, "\(values.values.reduce(0, +))", "\(values.count)", Self.examples(values)]
        }
        try table.print(["field", "lines", "values", "examples"], cells)
    }

    private func sample(_ text: String) throws -> [LogRow] {
        let range = try times.range()
        let client = try server.client()
        let isService = try QueryText.isService(text, in: range, client: client)
        let search = isService ? "service=" + text : text
        let logQL = try QueryText.logQL(search, client: client)
        var download = LogDownload(
            client, query: PlainSearch.extractingFields(from: logQL), range: range,
            limit: lineLimit,
            batch: 1000, direction: .backward, paging: QueryText.paging(logQL))
        var rows: [LogRow] = []
        while let more = try download.next() {
            rows += more
        }
        server.warn(download.warnings)
        if rows.isEmpty { server.warn(QueryText.explainEmpty(search, in: range, client: client)) }
        return rows
    }

    private func sample(_ text: String, paths: [String]) throws(CommandFailure) -> [LogRow] {
        var input = try LocalInput(paths: paths)
        try times.apply(to: &input)
        let logQL = PlainSearch.extractingFields(from: try QueryText.localLogQL(text, fields: []))
        var options = LocalSearch()
        options.limit = lineLimit
        var rows: [LogRow] = []
        try LocalQuery(logQL, input: input).search(options) {
            (more: [LocalRow]) throws(CommandFailure) in
            rows += more.map(\.row)
        }
        return rows
    }

    /// By the names that a plain search has for them.
    private static func fields(of row: LogRow) -> [String: String] {
        var fields: [String: String] = [:]
        for label in row.allLabels.pairs where !label.name.hasPrefix("__") {
            fields[label.name] = label.value
        }
        for (stored, searched) in [("service_name", "service"), ("detected_level", "level")] {
            if let value = fields.removeValue(forKey: stored) { fields[searched] = value }
        }
        return fields
    }

    private static func examples(_ counts: [String: Int]) -> String {
        let frequent = counts.sorted { ($1.value, $0.key) < ($0.value, $1.key) }.prefix(examplesMax)
        return frequent.map { value, _ in
            let start = String(value.prefix(exampleLengthMax).prefix { !$0.isNewline })
            return start == value ? value : start + "…"
        }.joined(separator: ", ")
    }
}
