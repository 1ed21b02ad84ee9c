import ArgumentParser
import LogModel
import LokiAPI

/// `logq receivers list`, `logq receivers test chat`
struct ReceiversCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "receivers", abstract: "List and test the receivers of alerts and recorded series.",
        subcommands: [List.self, Test.self])

    struct List: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list", abstract: "List receivers with their health and waiting notifications.")

        @OptionGroup var table: TableOptions
        @OptionGroup var server: ServerOptions

        func run() throws {
            let rows = try answered(server.client().receivers).map { receiver in
                ["name", "kind", "health", "waiting", "lastError"].map { receiver[$0].map { $0.string ?? $0.text } ?? "" }
            }
            try table.print(["name", "kind", "health", "waiting", "error"], rows)
        }
    }

    struct Test: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "test", abstract: "Have the server send a test notification, and report the receiver's response.",
            discussion: "The alert is named SigynTest. A remote-write receiver gets a request without samples.")

        @Argument(help: ArgumentHelp("Receiver name, from `logq receivers list`.", valueName: "name"))
        var name: String

        @OptionGroup var server: ServerOptions

        func run() throws {
            let client = try server.client()
            try answered { () throws(LokiClientError) in try client.testReceiver(name) }
            print("\(name) has accepted the test notification")
        }
    }
}
