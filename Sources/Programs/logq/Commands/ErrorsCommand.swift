import APIClient
import ArgumentParser
import LogModel
import LogqLines
import LokiAPI
import PlainSearch

/// `logq errors service=shop --since 1d`
struct ErrorsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "errors",
        abstract:
            "List the groups of errors: those that have returned, the new ones, then the most frequent.",
        discussion:
            "A group's term is a plain search for its lines. With --output jsonl or csv, `example` has its last line."
    )

    @Argument(
        help: ArgumentHelp(
            "Plain search or log query whose errors are listed [all lines].", valueName: "query"))
    var query = ""

    @Option(help: ArgumentHelp("Maximum groups.", valueName: "n"))
    var limit = 100

    @Option(
        help: ArgumentHelp(
            "Resolve a group instead, so that it notifies if it comes back.", valueName: "term"))
    var resolve: [String] = []

    @OptionGroup var times: TimeOptions
    @OptionGroup var table: TableOptions
    @OptionGroup var server: ServerOptions

    func validate() throws {
        if limit < 1 { throw ValidationError("invalid --limit: expected at least 1") }
        if !resolve.isEmpty && !query.isEmpty {
            throw ValidationError("--resolve and a query cannot be combined")
        }
    }

    func run() throws {
        let client = try server.client()
        let figures = try Figures(table, times.zone)
        let range = try times.range()
        for term in resolve {
            var form = FormValues()
            form.append("group", term)
            _ = try answered { () throws(LokiClientError) in
                try client.post("/sigyn/api/v1/errors/resolution", form)
            }
            let found = try ErrorGroups(
                term, in: range, offset: 0, limit: 1, zone: figures.zone, client: client)
            if found.total == 0 {
                server.warn([
                    "\(term) is resolved, but no line in the time range has it: check the term"
                ])
            }
        }
        guard resolve.isEmpty else { return }
        server.warn(PlainSearch.warnings(for: query))
        var rows: [[String]] = []
        var page: ErrorGroups
        repeat {
            let count = min(limit - rows.count, ErrorGroups.limitMax)
            page = try ErrorGroups(
                query, in: range, offset: rows.count, limit: count, zone: figures.zone,
                client: client)
            rows += page.table.rows
        } while !page.table.rows.isEmpty && rows.count < min(limit, page.total)
        var warnings = page.warnings
        if rows.count < page.total {
            warnings.append("only \(rows.count) of \(page.total) groups are shown: raise --limit")
        }
        server.warn(warnings)
        let columns = page.table.names.count - (figures.isExact ? 0 : 1)
        try table.print(
            Array(page.table.names.prefix(columns)),
            rows.map { $0.prefix(columns).map { figures.text(.text($0)) } })
    }
}
