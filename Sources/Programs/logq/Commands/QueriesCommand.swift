import APIClient
import ArgumentParser
import LogModel
import LogqLines
import LokiAPI
import SigynAPI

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
            let list: QueryList = try server.get(path)
            let rows = list.queries.map { query -> [String] in
                let claimed = [query.claimedUser, query.claimedDashboard, query.claimedPanel].filter { !$0.isEmpty }
                let cells: [String] = [
                    query.id, query.state, figures.seconds(query.seconds), figures.bytes(query.memoryBytes),
                    figures.bytes(query.estimatedBytes), query.node, query.tenant, query.identity, claimed.joined(separator: "/"),
                    Self.range(query, figures), query.route.replacing("/loki/api/v1/", with: ""), query.query,
                ]
                return cells.map { figures.text($0) }
            }
            try table.print(
                ["id", "state", "age", "memory", "estimate", "node", "tenant", "user", "claimed", "range", "route", "query"], rows)
        }

        private static func range(_ query: QueryList.Row, _ figures: Figures) -> String {
            guard let start = query.start?.nanoseconds, let end = query.end?.nanoseconds else { return "" }
            if figures.isExact { return figures.time(start) + "/" + figures.time(end) }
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
