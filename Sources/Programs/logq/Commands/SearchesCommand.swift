import ArgumentParser
import SigynAPI

/// `logq searches`
struct SearchesCommand: ParsableCommand {
    private struct SearchList: APIResponse {
        let searches: [Search]
    }

    private struct Search: Codable {
        let name: String
        let author: String?
        let view: [String: String]
        let query: String
    }

    static let configuration = CommandConfiguration(commandName: "searches", abstract: "List the saved searches of the tenant.")

    @OptionGroup var table: TableOptions
    @OptionGroup var zone: TimezoneOptions
    @OptionGroup var server: ServerOptions

    func run() throws {
        let figures = try Figures(table, zone)
        let list: SearchList = try server.get("/sigyn/api/v1/searches")
        let rows = list.searches.map { [$0.name, $0.author, $0.view["range"], $0.query].map(figures.text) }
        try table.print(["name", "author", "range", "query"], rows)
    }
}
