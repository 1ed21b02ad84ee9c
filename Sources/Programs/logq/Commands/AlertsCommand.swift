import ArgumentParser
import LogModel
import LogqLines
import SigynAPI

/// `logq alerts`, `logq alerts --rules`, `logq alerts --history --since 7d`
struct AlertsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "alerts", abstract: "List the alerts that are firing, silenced or pending; or their rules, or their history.")

    @Flag(help: "List every rule with its state and its search.")
    var rules = false

    @Flag(help: "List when alerts fired and resolved in the time range, the newest first.")
    var history = false

    @Option(help: ArgumentHelp("Maximum rows of --history.", valueName: "n"))
    var limit = 1000

    @OptionGroup var times: TimeOptions
    @OptionGroup var table: TableOptions
    @OptionGroup var server: ServerOptions

    func validate() throws {
        if rules && history { throw ValidationError("--rules and --history cannot be combined") }
        if !history && times.isGiven { throw ValidationError("a time range needs --history") }
        if limit < 1 { throw ValidationError("invalid --limit: expected at least 1") }
    }

    func run() throws {
        let figures = try Figures(table, times.zone)
        let listing: Table
        if history {
            let found = try AlertList.history(server.client(), in: times.range(), limit: limit, zone: figures.zone)
            listing = found.table
            let counts: AlertList? = try server.client().getIfAllowed("/sigyn/api/v1/alerts/count")
            server.warn(counts?.warnings ?? [])
            server.warn(found.warnings + (listing.rows.count == limit ? ["only the newest \(limit) rows are shown: raise --limit"] : []))
        } else {
            let list: AlertList = try server.get("/sigyn/api/v1/alerts")
            listing = rules ? list.ruleTable : list.alertTable(zone: figures.zone)
            server.warn(list.warnings)
        }
        try table.print(listing.names, listing.rows.map { $0.map { figures.text($0) } })
    }
}
