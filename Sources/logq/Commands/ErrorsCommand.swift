import APIClient
import ArgumentParser
import LogModel
import LogqLines
import LokiAPI

/// `logq errors service=shop --since 1d`
struct ErrorsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "errors", abstract: "List the groups of errors: those that have returned, the new ones, then the most frequent.",
        discussion: "A group's term is a plain search for its lines. With --output jsonl or csv, `example` has its last line.")

    @Argument(help: ArgumentHelp("Plain search or log query whose errors are listed [all lines].", valueName: "query"))
    var query = ""

    @Option(help: ArgumentHelp("Maximum groups.", valueName: "n"))
    var limit = 100

    @Option(help: ArgumentHelp("Resolve a group instead, so that it notifies if it comes back.", valueName: "term"))
    var resolve: String?

    @OptionGroup var times: TimeOptions
    @OptionGroup var table: TableOptions
    @OptionGroup var server: ServerOptions

    func validate() throws {
        if limit < 1 { throw ValidationError("invalid --limit: expected at least 1") }
        if resolve != nil && !query.isEmpty { throw ValidationError("--resolve and a query cannot be combined") }
    }

    func run() throws {
        let client = try server.client()
        let figures = try Figures(table, times.zone)
        let range = try times.range()
        if let resolve {
            var form = FormValues()
            form.append("group", resolve)
            _ = try answered { () throws(LokiClientError) in try client.post("/sigyn/api/v1/errors/resolution", form) }
            let found = try ErrorGroups(resolve, in: range, offset: 0, limit: 1, zone: figures.zone, client: client)
            return server.warn(found.total > 0 ? [] : ["resolved, but no line in the time range has this group: check the term"])
        }
        var rows: [[String]] = []
        var page: ErrorGroups
        repeat {
            let count = min(limit - rows.count, ErrorGroups.limitMax)
            page = try ErrorGroups(query, in: range, offset: rows.count, limit: count, zone: figures.zone, client: client)
            rows += page.table.rows
        } while !page.table.rows.isEmpty && rows.count < min(limit, page.total)
        server.warn(
            page.warnings + (rows.count < page.total ? ["only \(rows.count) of \(page.total) groups are shown: raise --limit"] : []))
        let columns = page.table.names.count - (figures.isExact ? 0 : 1)
        try table.print(Array(page.table.names.prefix(columns)), rows.map { $0.prefix(columns).map { figures.text(.text($0)) } })
    }
}
