import APIClient
import ArgumentParser
import LogModel
import LogqLines
import LokiAPI

/// `logq queries`, and `logq queries cancel 3f9a0c17d2e4b6a8`
struct QueriesCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "queries", abstract: "List and cancel running queries.",
        discussion: "Covers all nodes of a cluster. Administrators see the queries of all users of their tenants, others only their own.",
        subcommands: [List.self, Cancel.self], defaultSubcommand: List.self)

    private static let path = "/sigyn/api/v1/queries"

    struct List: ParsableCommand {
        static let configuration = CommandConfiguration(commandName: "list", abstract: "List running and queued queries, longest first.")

        @OptionGroup var table: TableOptions
        @OptionGroup var zone: TimezoneOptions
        @OptionGroup var server: ServerOptions

        func run() throws {
            let figures = try Figures(table, zone)
            let rows = (try server.json(path)["queries"]?.array ?? []).map { query in
                let claimed = ["claimedUser", "claimedDashboard", "claimedPanel"].map { figures.text(query[$0]) }.filter { !$0.isEmpty }
                return [
                    figures.text(query["id"]), figures.text(query["state"]), figures.seconds(query["seconds"]),
                    figures.bytes(query["memoryBytes"]), figures.bytes(query["estimatedBytes"]), figures.text(query["node"]),
                    figures.text(query["tenant"]), figures.text(query["identity"]), claimed.joined(separator: "/"),
                    Self.range(query, figures), figures.text(query["route"]).replacing("/loki/api/v1/", with: ""),
                    figures.text(query["query"]),
                ]
            }
            try table.print(
                ["id", "state", "age", "memory", "estimate", "node", "tenant", "user", "claimed", "range", "route", "query"], rows)
        }

        private static func range(_ query: JSONValue, _ figures: Figures) -> String {
            guard let start = query["start"]?.integer, let end = query["end"]?.integer else { return "" }
            if figures.isExact { return figures.time(query["start"]) + "/" + figures.time(query["end"]) }
            let seconds = end / .nanosecondsPerSecond - start / .nanosecondsPerSecond
            return DurationText.prometheus(min(max(seconds, 0), .max / .nanosecondsPerSecond) * .nanosecondsPerSecond)
        }
    }

    struct Cancel: ParsableCommand {
        static let configuration = CommandConfiguration(commandName: "cancel", abstract: "Cancel queries.")

        @Argument(help: ArgumentHelp("Query IDs, from `logq queries list`.", valueName: "id"))
        var ids: [String]

        @OptionGroup var server: ServerOptions

        func run() throws {
            let client = try server.client()
            // A query that has ended meanwhile must not keep the others running.
            var failures: [String] = []
            for id in ids {
                do { try client.delete(path + "/" + URLEscape.escaped(id)) } catch {
                    failures.append("cannot cancel \(id): \(error.message)")
                }
            }
            if !failures.isEmpty { throw CommandFailure(sentence: failures.joined(separator: "\n")) }
        }
    }
}
