import ArgumentParser
import LogModel
import LogqLines
import LokiAPI
import Rules

/// `logq rules backfill orders.yaml --since 30d`
struct BackfillCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "backfill", abstract: "Compute the recording rules of rule files over the stored logs, and store their series.",
        discussion: """
            Rules are evaluated as the server would evaluate them, and at the same times. Paused rules are skipped. Samples that exist are \
            kept, so the command can be repeated. It needs the permissions to read and to push, and sends nothing to remote write.
            """)

    @Argument(help: ArgumentHelp("Rule files.", valueName: "file"))
    var files: [String]

    @Option(
        help: ArgumentHelp("Evaluation interval for groups without one, as the server's ruler.evaluation_interval.", valueName: "duration"))
    var interval = "1m"

    @Flag(help: "Replace the samples that exist, such as after late lines or a corrected rule. Choose a range whose logs are complete.")
    var replace = false

    @OptionGroup var time: TimeOptions
    @OptionGroup var table: TableOptions
    @OptionGroup var server: ServerOptions

    func run() throws {
        var range = try time.range()
        range.end = min(range.end, WallClock.system.now())
        let source = try BacktestCommand.Source(server, headers: ["\(Backfill.header): 1"])
        let interval = try TimeArguments.duration(interval, flag: "--interval")
        let tenant = try server.settings()["org-id"]?.text ?? "fake"
        var rows: [[String]] = []
        for (namespace, groups) in try RuleFiles.wanted(files) {
            for group in groups {
                // One after the other, since a rule may read the series of an earlier one.
                for rule in group.rules where rule.kind == .record && !rule.isPaused {
                    var backfill = Backfill(rule, of: group, tenant: tenant, namespace: namespace, interval: interval, query: source.query)
                    if replace { backfill.revision = Int(WallClock.system.now() / .nanosecondsPerSecond) }
                    let counts = try Waiting.result { [range, backfill] in try await backfill.run(over: range, store: source.push) }
                    rows.append([rule.name, "\(counts.stored)", "\(counts.existing)"])
                }
            }
        }
        if rows.isEmpty { throw CommandFailure(sentence: "cannot backfill: the files have no recording rule that is not paused") }
        Table(names: ["series", "stored", replace ? "replaced" : "existing"], rows: rows).print(as: table.output)
    }
}
