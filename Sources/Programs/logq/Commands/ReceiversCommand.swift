import APIClient
import ArgumentParser
import LogModel
import LokiAPI

/// `logq receivers list`, `logq receivers test chat`
struct ReceiversCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "receivers", abstract: "List and test the receivers of alerts and recorded series.",
        subcommands: [List.self, Route.self, Unrouted.self, Test.self])

    struct List: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list", abstract: "List receivers with their health and waiting notifications.")

        @OptionGroup var table: TableOptions
        @OptionGroup var server: ServerOptions

        func run() throws {
            let rows = try answered(server.client().receivers).map { receiver in
                ["name", "kind", "health", "waiting", "lastError", "matchers", "default"].map {
                    receiver[$0].map { $0.string ?? $0.text } ?? ""
                }
            }
            try table.print(["name", "kind", "health", "waiting", "error", "matchers", "default"], rows)
        }
    }

    struct Route: ParsableCommand {
        static let configuration = CommandConfiguration(commandName: "route", abstract: "List the receivers that an alert would go to.")

        @Argument(help: ArgumentHelp("The alert's labels, such as '{alertname=\"OrderErrors\", severity=\"page\"}'.", valueName: "labels"))
        var labels: String

        @OptionGroup var table: TableOptions
        @OptionGroup var server: ServerOptions

        func run() throws {
            let client = try server.client()
            var form = FormValues()
            form.append("labels", labels)
            let response = try answered { () throws(LokiClientError) in try client.json(client.get("/sigyn/api/v1/receivers/route", form)) }
            let rows = (response["receivers"]?.array ?? []).map { receiver in ["name", "type"].map { receiver[$0]?.string ?? "" } }
            try table.print(["name", "kind"], rows)
        }
    }

    struct Unrouted: ParsableCommand {
        static let configuration = CommandConfiguration(commandName: "unrouted", abstract: "List the firing alerts that no receiver takes.")

        @OptionGroup var table: TableOptions
        @OptionGroup var server: ServerOptions

        func run() throws {
            let client = try server.client()
            let response = try answered { () throws(LokiClientError) in try client.json(client.get("/sigyn/api/v1/receivers")) }
            let alerts = (response["unrouted"]?.array ?? []).map { alert in
                Labels((alert["labels"]?.object ?? []).map { Label($0.name, $0.value.string ?? "") })
            }
            try table.print(["labels"], alerts.map { [$0.description] })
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
