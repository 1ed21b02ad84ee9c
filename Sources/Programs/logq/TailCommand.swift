import ArgumentParser
import LogModel
import LogqLines
import PlainSearch

/// `logq tail '{app="shop"} |= "error"'`
struct TailCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "tail", abstract: "Print log lines as they arrive, until interrupted.",
        discussion: "Starts with the most recent lines. After a lost connection it reconnects and resumes.")

    @Argument(help: ArgumentHelp("Plain search or log query, e.g. 'is:error' or '{app=\"shop\"}'.", valueName: "query"))
    var query: String

    @Option(help: ArgumentHelp("Number of recent lines to print first.", valueName: "count"))
    var limit = 30

    @Option(help: ArgumentHelp("Seconds to delay lines so that late ones are ordered, 0 to 5.", valueName: "seconds"))
    var delayFor = 0

    @Option(help: ArgumentHelp("Maximum age of the recent lines, e.g. 90s, 1h, 2d.", valueName: "duration"))
    var since = "1h"

    @Option(
        name: [.long, .customLong("start")],
        help: ArgumentHelp("Start, instead of --since: 14:20, now-1h, RFC 3339 or Unix time.", valueName: "time"))
    var from: String?

    @Flag(help: "Print a link to this query in the web UI to stderr.")
    var link = false

    @OptionGroup var zone: TimezoneOptions
    @OptionGroup var shown: OutputOptions
    @OptionGroup var server: ServerOptions

    func run() throws {
        let range = try TimeArguments.range(from: from, to: nil, since: since, now: WallClock.system.now(), zone: try zone.output())
        if link { StandardError.print(PageLink.text(try server.settings(), query: query, range: nil)) }
        var printer = try shown.printer(forward: true, zone: zone)
        server.warn(PlainSearch.warnings(for: query))
        let logQL = try QueryText.logQL(query, in: range, fields: shown.chosenFields, isLive: true, client: try server.client())
        try Follower(query: logQL, start: range.start, limit: limit, delaySeconds: delayFor, server: server).run(&printer)
    }
}
