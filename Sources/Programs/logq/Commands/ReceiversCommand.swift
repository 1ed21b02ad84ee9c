import APIClient
import ArgumentParser
import LogModel
import LogqLines
import LokiAPI

/// `logq receivers list`, `logq receivers test chat`
struct ReceiversCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "receivers", abstract: "Add, list and test the receivers of alerts and recorded series.",
        subcommands: [Add.self, Change.self, Remove.self, Test.self, List.self, Show.self, Route.self, Unrouted.self])

    static let noReceiver = "there is no receiver: add one with `logq receivers add slack`, or in Admin"
    private static let routingRemedy = "add one with `logq receivers add`, or use `logq receivers change NAME --set default=true`"

    static func source(isStored: Bool) -> String { isStored ? "stored" : "file (read-only)" }

    struct List: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list", abstract: "List receivers with their health and waiting notifications.")

        @OptionGroup var table: TableOptions
        @OptionGroup var server: ServerOptions

        func run() throws {
            let rows = try answered(server.client().receivers).map { receiver in
                let cells = ["name", "kind", "health", "waiting", "lastError", "matchers", "default"].map {
                    receiver[$0].map { $0.string ?? $0.text } ?? ""
                }
                return cells + [source(isStored: receiver["stored"] != nil)]
            }
            if rows.isEmpty { server.warn([noReceiver]) }
            try table.print(["name", "kind", "health", "waiting", "error", "matchers", "default", "source"], rows)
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
            if rows.isEmpty { server.warn(["no receiver takes this alert: " + routingRemedy]) }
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
            if response["receivers"] == .array([]) { server.warn([noReceiver]) }
            if !alerts.isEmpty { server.warn(["no receiver takes these alerts: " + routingRemedy]) }
            try table.print(["labels"], alerts.map { [$0.description] })
        }
    }

    struct Test: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "test", abstract: "Have the server send a test notification, and report the receiver's response.",
            discussion: "The alert is named SigynTest, and opens a real incident in PagerDuty. "
                + "A remote-write receiver gets a request without samples.")

        @Argument(help: ArgumentHelp("Receiver name, from `logq receivers list`. (default: all)", valueName: "name"))
        var name: String?

        @OptionGroup var server: ServerOptions

        func run() throws {
            let client = try server.client()
            let names = try name.map { [$0] } ?? answered(client.receivers).compactMap { $0["name"]?.string }
            if names.isEmpty { throw CommandFailure(sentence: noReceiver) }
            var failures: [String] = []
            for name in names {
                do throws(LokiClientError) {
                    try client.testReceiver(name)
                    print("\(name) has accepted the test notification")
                } catch {
                    failures.append(error.message)
                }
            }
            if !failures.isEmpty { throw CommandFailure(sentence: failures.joined(separator: "\n")) }
        }
    }
}
