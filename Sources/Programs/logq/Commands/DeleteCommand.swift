import APIClient
import ArgumentParser
import LogModel
import LogqLines

/// `logq delete create '{app="shop"} |= "secret"' --since 1d`, `logq delete list`, `logq delete cancel ID`
struct DeleteCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "delete", abstract: "Create, list and cancel delete requests.",
        subcommands: [DeleteCreateCommand.self, DeleteListCommand.self, DeleteCancelCommand.self])
}

struct DeleteListCommand: ParsableCommand {
    static let configuration = CommandConfiguration(commandName: "list", abstract: "List delete requests and their status.")

    @OptionGroup var table: TableOptions
    @OptionGroup var zone: TimezoneOptions
    @OptionGroup var server: ServerOptions

    func run() throws {
        let time = try zone.output()
        let client = try server.client()
        let requests = try client.deleteRequests()
        let names = ["id", "status", "created", "start", "end", "query"]
        let rows = requests.map { request in
            [request.id, request.status] + [request.created, request.start, request.end].map { time.seconds($0) } + [request.query]
        }
        try table.print(names, rows)
    }
}

struct DeleteCancelCommand: ParsableCommand {
    static let configuration = CommandConfiguration(commandName: "cancel", abstract: "Cancel a delete request that is not processed yet.")

    @Argument(help: ArgumentHelp("Request ID, from `logq delete list`.", valueName: "id"))
    var id: String

    @Flag(help: "Also cancel a partly processed request; its remaining lines are kept.")
    var force = false

    @OptionGroup var server: ServerOptions

    func run() throws {
        let client = try server.client()
        try client.cancelDelete(id, force: force)
    }
}
