import APIClient
import ArgumentParser
import LogModel
import LogQL
import LogqLines
import LokiAPI
import Rules
import SigynAPI
import Synchronization

/// `logq rules backtest orders.yaml --since 7d`
struct BacktestCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "backtest", abstract: "Show when the alerts of rule files would have fired on the stored logs.",
        discussion: """
            Rules are evaluated as the server would evaluate them, and at the same times; nothing is loaded or sent. Exit status: 0 an alert \
            would have fired, 1 none, 2 a rule would have failed.
            """)

    @Argument(help: ArgumentHelp("Rule files.", valueName: "file"))
    var files: [String]

    @Option(
        help: ArgumentHelp("Evaluation interval for groups without one, as the server's ruler.evaluation_interval.", valueName: "duration"))
    var interval = "1m"

    @OptionGroup var time: TimeOptions
    @OptionGroup var table: TableOptions
    @OptionGroup var server: ServerOptions

    func run() throws {
        var range = try time.range()
        range.end = min(range.end, WallClock.system.now())
        let (source, output, interval) = (
            try Source(server), try time.zone.output(), try TimeArguments.duration(interval, flag: "--interval")
        )
        let tenant = try server.settings()["org-id"]?.text ?? "fake"
        var notes: [String] = []
        var (episodes, quiet) = ([Backtest.Episode](), [String]())
        for (namespace, groups) in try RuleFiles.wanted(files) {
            for group in groups {
                let backtest = Backtest(group, tenant: tenant, namespace: namespace, interval: interval, query: source.query)
                let found = try Waiting.result { [range] in try await backtest.run(over: range) }
                episodes += found
                notes += source.warnings(ofSearchRulesIn: group, over: range)
                quiet += group.rules.filter { rule in rule.kind == .alert && !found.contains { $0.rule == rule.name } }.map(\.name)
            }
        }
        let rows = episodes.sorted { $0.start < $1.start }.map { episode -> [String] in
            let seconds = ((episode.end ?? range.end) - episode.start) / .nanosecondsPerSecond
            let values = [episode.lowest, episode.highest].map { episode.error == nil ? GoNumber.general($0) : "" }
            let labels = Labels(episode.labels.pairs.filter { $0.name != "alertname" })
            let end = episode.end.map(output.seconds(of:)) ?? ""
            return [episode.rule, episode.error == nil ? "firing" : "failing", output.seconds(of: episode.start), end]
                + [DurationText.prometheus(seconds * .nanosecondsPerSecond)] + values + [episode.error ?? "\(labels)"]
        }
        Table(names: ["rule", "state", "start", "end", "duration", "min", "max", "labels"], rows: rows).print(as: table.output)
        server.warn(notes + source.warnings.withLock { $0.sorted() } + quiet.map { "\($0) would not have fired" })
        if let failed = episodes.first(where: { $0.error != nil }) {
            throw CommandFailure(sentence: "rule \(failed.rule) would have failed")
        }
        if rows.isEmpty { throw NothingFound() }
    }

    private struct Preview: APIResponse {
        let warnings: [String]?
    }

    /// The stored logs.
    final class Source: Sendable {
        let warnings = Mutex(Set<String>())
        private let client: Mutex<LokiClient>

        init(_ server: ServerOptions, headers: [String] = []) throws {
            client = Mutex(try ServerSettings.client(server.settings(), headers: headers))
        }

        /// What the preview of each search rule warns of, such as a field that no line has.
        func warnings(ofSearchRulesIn group: RuleGroup, over range: TimeRange) -> [String] {
            var notes: [String] = []
            for rule in group.rules where rule.condition != nil {
                var single = group
                single.rules = [rule]
                let form = FormValues(nil, in: range, ["group": single.yaml, "preview": "check"])
                do throws(LokiClientError) {
                    let preview = try client.withLock { client throws(LokiClientError) -> Preview in
                        try client.decode(client.post("/sigyn/api/v1/backtest", form))
                    }
                    notes += (preview.warnings ?? ["this server cannot check its fields"]).map { "\(rule.name): \($0)" }
                } catch {
                    notes.append("\(rule.name): cannot check its fields: \(error.message)")
                }
            }
            return notes
        }

        /// Stores samples, unless a query has warned that its result may be incomplete.
        @Sendable func push(_ streams: [StreamBatch]) throws {
            if let warning = warnings.withLock({ $0.min() }) { throw CommandFailure(sentence: "cannot backfill: \(warning)") }
            do throws(LokiClientError) { try client.withLock { client throws(LokiClientError) in try client.push(streams) } } catch {
                throw CommandFailure(sentence: "cannot store samples: \(error.message)")
            }
        }

        @Sendable func query(_ metric: MetricQuery, start: Timestamp, step: Int64, count: Int) throws -> Backtest.RangeResult {
            let (text, end) = (Query.metric(metric).description, start + step * Int64(count - 1))
            let response: QueryAnswer
            do throws(LokiClientError) {
                response = try client.withLock { client throws(LokiClientError) in
                    if count == 1 {
                        try client.query(text, time: start)
                    } else {
                        try client.queryRange(text, start: start, end: end, step: step)
                    }
                }
            } catch {
                // Fewer steps may be within the server's limits.
                let mayBeTooLarge = count > 1 && [.timedOut, .refused(status: 504), .refused(status: 429)].contains(error.kind)
                guard error.kind == .refused(status: 400) || mayBeTooLarge else { throw error }
                return .failed(error.message)
            }
            warnings.withLock { $0.formUnion(response.warnings) }
            return Backtest.RangeResult(response.result, start: start, step: step, count: count)
        }
    }
}
