import APIClient
import ArgumentParser
import LogModel
import LogqLines
import LokiAPI
import SigynAPI

/// `logq receivers list`, `logq receivers test chat`
struct ReceiversCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "receivers", abstract: "Add, list and test the receivers of alerts and recorded series.",
        subcommands: [Add.self, Change.self, Remove.self, Test.self, List.self, Show.self, Route.self, Unrouted.self])

    private static let path = "/sigyn/api/v1/receivers"
    static let noReceiver = "there is no receiver: add one with `logq receivers add slack`, or in Admin"
    private static let routingRemedy = "add one with `logq receivers add`, or use `logq receivers change NAME --set default=true`"

    static func source(isStored: Bool) -> String { isStored ? "stored" : "file (read-only)" }

    struct List: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list", abstract: "List receivers with their health and waiting notifications.")

        @OptionGroup var table: TableOptions
        @OptionGroup var server: ServerOptions

        func run() throws {
            let list: ReceiverList = try server.get(path)
            let rows = list.receivers.map { row -> [String] in
                let waiting = row.waiting.map { "\($0)" } ?? ""
                let isDefault = row.default ? "true" : ""
                return [
                    row.name, row.kind, row.health, waiting, row.lastError, row.matchers ?? "", isDefault, source(isStored: row.stored),
                ]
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
            let list: RouteList = try server.get(path + "/route", ["labels": labels])
            let rows = list.receivers.map { [$0.name, $0.type] }
            if rows.isEmpty { server.warn(["no receiver takes this alert: " + routingRemedy]) }
            try table.print(["name", "kind"], rows)
        }
    }

    struct Unrouted: ParsableCommand {
        static let configuration = CommandConfiguration(commandName: "unrouted", abstract: "List the firing alerts that no receiver takes.")

        @OptionGroup var table: TableOptions
        @OptionGroup var server: ServerOptions

        func run() throws {
            let list: ReceiverList = try server.get(path)
            let alerts = list.unrouted.map { alert in Labels(alert.labels.map { Label($0.key, $0.value) }) }
            if list.receivers.isEmpty { server.warn([noReceiver]) }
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
            let names = try name.map { [$0] } ?? (server.get(path) as ReceiverList).receivers.map(\.name)
            if names.isEmpty { throw CommandFailure(sentence: noReceiver) }
            var failures: [String] = []
            for name in names {
                do throws(LokiClientError) {
                    _ = try client.post("\(path)/\(URLEscape.escaped(name))/test", [:])
                    print("\(name) has accepted the test notification")
                } catch {
                    failures.append(error.message)
                }
            }
            if !failures.isEmpty { throw CommandFailure(sentence: failures.joined(separator: "\n")) }
        }
    }
}
