import APIClient
import ArgumentParser
import LogModel
import LogqLines

/// `logq stats '{app="shop"}' --since 1d`
struct StatsCommand: ParsableCommand {
    enum Format: String, ExpressibleByArgument, CaseIterable {
        case table, jsonl
    }

    static let configuration = CommandConfiguration(
        commandName: "stats", abstract: "Print how many streams, chunks, entries and bytes match a selector.")

    @Argument(help: ArgumentHelp("Stream selector, e.g. '{app=\"shop\"}', or service=NAME.", valueName: "selector"))
    var selector = "*"

    @Option(name: .shortAndLong, help: "Output format: table or jsonl.")
    var output = Format.table

    @OptionGroup var times: TimeOptions
    @OptionGroup var server: ServerOptions

    func run() throws {
        let range = try times.range()
        let client = try server.client()
        let selector = try QueryText.selector(selector, client: client)
        let totals = try client.totals(selector, start: range.start, end: range.end)
        let rows = [("streams", totals.streams), ("chunks", totals.chunks), ("entries", totals.entries), ("bytes", totals.bytes)]
        var out = OutputBuffer()
        switch output {
        case .jsonl: out.write("{" + rows.map { "\"\($0.0)\":\($0.1)" }.joined(separator: ",") + "}\n")
        case .table:
            let width = rows.map { "\($0.1)".count }.max() ?? 0
            for (name, value) in rows {
                out.write(Columns.left(name, 9) + Columns.right("\(value)", width) + "\n")
            }
        }
        out.flush()
        server.warn(client.listingWarnings)
        if totals.streams == 0 && totals.entries == 0 { throw NothingFound() }
    }
}
