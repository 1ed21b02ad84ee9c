import APIClient
import ArgumentParser
import LogModel
import LogqLines
import LokiAPI
import PlainSearch

/// `logq patterns '{app="shop"}' --since 1h`
struct PatternsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "patterns", abstract: "Print the patterns of a query's headlines, the most frequent first.",
        discussion: "The formats jsonl and csv have the patterns of whole lines. In jsonl, `filter` selects a pattern's lines.")

    @Argument(help: ArgumentHelp("Plain search or log query whose lines are grouped, e.g. '{app=\"shop\"}'.", valueName: "query"))
    var selector = "*"

    @Option(help: ArgumentHelp("Interval for counting patterns [chosen by the server].", valueName: "duration"))
    var step: String?

    @Option(name: .shortAndLong, help: "Output format: table, jsonl or csv.")
    var output = Table.Format.table

    @OptionGroup var times: TimeOptions
    @OptionGroup var server: ServerOptions

    func run() throws {
        let range = try times.range()
        let step = try step.map { text in try TimeArguments.duration(text, flag: "--step") }
        if step != nil { server.warn(["--step has no effect on the output, which has totals"]) }
        let client = try server.client()
        server.warn(PlainSearch.warnings(for: selector))
        server.warn(QueryText.serviceNotes(selector, in: range, server: server))
        let query = try QueryText.logQL(selector, client: client)
        let (found, sampledLines) = try answered { () throws(LokiClientError) in
            try client.patterns(query, start: range.start, end: range.end, step: step, ofHeadlines: output == .table)
        }
        let rows = found.map { (count: $0.counts.reduce(0, &+), level: $0.level, text: $0.text, pattern: $0) }
            .sorted { ($1.count, $0.text, $0.level) < ($0.count, $1.text, $1.level) }
        var out = OutputBuffer()
        switch output {
        case .jsonl:
            for row in rows {
                var object = JSONObject(escaping: .terminal)
                object.int("count", row.count)
                object.string("level", row.level)
                object.string("pattern", row.text)
                if let filter = row.pattern.filter(among: found) { object.string("filter", filter) }
                out.write(line: object)
            }
        case .csv:
            if !rows.isEmpty { out.write(CSVRow.text(["count", "level", "pattern"])) }
            for row in rows { out.write(CSVRow.text(["\(row.count)", row.level, row.text])) }
        case .table:
            let width = max(5, rows.map { "\($0.count)".count }.max() ?? 0)
            let levelWidth = max(5, rows.map(\.level.count).max() ?? 0)
            if !rows.isEmpty { out.write(Columns.right("COUNT", width) + "  " + Columns.left("LEVEL", levelWidth) + "  PATTERN\n") }
            for row in rows {
                out.write(Columns.right("\(row.count)", width) + "  ")
                out.write(line: Columns.left(row.level.isEmpty ? "-" : row.level, levelWidth) + "  " + row.text)
            }
        }
        out.flush()
        server.warn(client.listingWarnings)
        if let sampledLines { server.warn(["counts are estimated from a sample of \(sampledLines) lines"]) }
        if rows.isEmpty { throw NothingFound() }
    }
}
