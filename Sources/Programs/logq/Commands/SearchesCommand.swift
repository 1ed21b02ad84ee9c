import ArgumentParser
import LogModel

/// `logq searches`
struct SearchesCommand: ParsableCommand {
    static let configuration = CommandConfiguration(commandName: "searches", abstract: "List the saved searches of the tenant.")

    @OptionGroup var table: TableOptions
    @OptionGroup var zone: TimezoneOptions
    @OptionGroup var server: ServerOptions

    func run() throws {
        let figures = try Figures(table, zone)
        let searches = try server.json("/sigyn/api/v1/searches")["searches"]?.array ?? []
        let rows = searches.map { [$0["name"], $0["author"], $0["view"]?["range"], $0["query"]].map { figures.text($0?.string) } }
        try table.print(["name", "author", "range", "query"], rows)
    }
}
