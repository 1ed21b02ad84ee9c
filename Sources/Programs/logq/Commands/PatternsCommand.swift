import APIClient
import ArgumentParser
import LogModel
import LogqLines
import PlainSearch
import SigynAPI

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
        let (found, sampledLines) = try client.patterns(query, in: range, step: step, ofHeadlines: output == .table)
        let rows = found.sorted { ($1.count, $0.pattern, $0.level) < ($0.count, $1.pattern, $1.level) }
        let cells = rows.map { row -> [String] in
            let level = output == .table && row.level.isEmpty ? "-" : row.level
            let filter = output == .jsonl ? row.filter(among: found) : nil
            return ["\(row.count)", level, row.pattern] + (filter.map { [$0] } ?? [])
        }
        let names = ["count", "level", "pattern"] + (output == .jsonl ? ["filter"] : [])
        Table(names: names, rows: cells, countColumn: 0).print(as: output)
        server.warn(client.listingWarnings)
        if let sampledLines { server.warn(["counts are estimated from a sample of \(sampledLines) lines"]) }
        if rows.isEmpty { throw NothingFound() }
    }
}
