import APIClient
import ArgumentParser
import LogModel
import LogqLines
import LokiAPI

/// `logq instant-query 'sum by (app) (rate({env="prod"}[5m]))' --now 2026-08-20T10:00:00Z`
struct InstantQueryCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "instant-query", abstract: "Evaluate a metric query at a single time.")

    @Argument(help: ArgumentHelp("LogQL, e.g. 'sum by (app) (rate({env=\"prod\"}[5m]))'.", valueName: "query"))
    var query: String

    @Option(help: ArgumentHelp("Evaluation time: 14:20, now-1h, RFC 3339 or Unix time [now].", valueName: "time"))
    var now: String?

    @Flag(help: "Run the query and print its plan, with what each step has pruned, instead of its result.")
    var explain = false

    @Flag(help: "Print query statistics to stderr.")
    var stats = false

    @OptionGroup var zone: TimezoneOptions
    @OptionGroup var shown: OutputOptions
    @OptionGroup var server: ServerOptions

    func run() throws {
        let time = try now.map { text in try TimeArguments.time(text, flag: "--now", zone: try zone.output()) } ?? WallClock.system.now()
        let client = try server.client(explains: explain)
        let answer = try client.query(query, time: time)
        if explain { return try server.printPlan(of: answer) }
        server.warn(answer.warnings)
        var printer = try shown.printer(forward: true, zone: zone)
        try printer.print(answer.result)
        printer.out.flush()
        if stats { StandardError.print("\(QueryCost(answer))") }
        if printer.count == 0 { throw NothingFound() }
    }
}
