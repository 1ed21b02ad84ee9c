import ArgumentParser
import LogModel
import LogqLines
import PlainSearch

/// `logq tail`, `logq tail '{app="shop"} |= "error"'` and `logq tail -f app.log`
struct TailCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "tail", abstract: "Print log lines as they arrive, until interrupted.",
        discussion:
            "Starts with the most recent lines. After a lost connection it reconnects and resumes.")

    @Argument(
        help: ArgumentHelp(
            "Plain search or log query [all lines]; then any files.", valueName: "words"),
        completion: .file())
    var operands: [String] = []

    @Option(
        name: [.customShort("n"), .long],
        help: ArgumentHelp(
            "Number of recent lines to print first [30; 10 of files].", valueName: "count"))
    var lines: LineCount?

    @Option(help: ArgumentHelp("The same as --lines, but above 0.", valueName: "count"))
    var limit: Int?

    @Flag(name: .shortAndLong, help: "Follow files, as does -F here. A server is always followed.")
    var follow = false

    @Option(
        help: ArgumentHelp(
            "Seconds to delay lines so that late ones are ordered, 0 to 5.", valueName: "seconds"))
    var delayFor = 0

    @Option(
        help: ArgumentHelp(
            "Maximum age of the recent lines, e.g. 90s or 2d [1h].", valueName: "duration"))
    var since: String?

    @Option(
        name: [.long, .customLong("start")],
        help: ArgumentHelp(
            "Start, instead of --since: 14:20, now-1h, RFC 3339 or Unix time.", valueName: "time"))
    var from: String?

    @Flag(help: "Print a link to this query in the web UI to stderr.")
    var link = false

    @OptionGroup var match: MatchOptions
    @OptionGroup var zone: TimezoneOptions
    @OptionGroup var shown: OutputOptions
    @OptionGroup var server: ServerOptions

    func run() throws {
        if let limit {
            guard limit > 0 else {
                throw CommandFailure(sentence: "--limit expects a number above 0, not \(limit)")
            }
            try reject([("-n", lines != nil)], with: "--limit")
        }
        let recent = lines ?? limit.map { LineCount(value: $0) }
        var times = try TimeOptions.parse([])
        times.since = since
        times.from = from
        times.zone = zone
        var found = Operands(operands, hasPattern: !match.regexp.isEmpty)
        // One argument without the newer flags is a query for the server, unless it is a file.
        let isQuery =
            operands.count == 1 && !match.isGiven && !follow && lines == nil
            && !found.paths.contains(where: Operands.exists)
        if isQuery {
            found.notes += found.paths.map { "there is no file \($0): searching for that word" }
            found.paths = []
        }
        server.warn(found.notes)
        let query = isQuery ? operands[0] : try match.query(found.words)
        let paths = LineSource.paths(
            named: found.paths, query: query, needs: isQuery ? .ownPipe : .anyPipe, server: server)
        if let paths { return try tailFiles(query, paths: paths, recent: recent, times: times) }
        if link {
            StandardError.print(PageLink.text(try server.settings(), query: query, range: nil))
        }
        try Follower.run(
            query, recent: recent, delaySeconds: delayFor, times: times, shown: shown,
            server: server)
    }

    private func tailFiles(_ query: String, paths: [String], recent: LineCount?, times: TimeOptions)
        throws
    {
        try reject([("--link", link), ("--delay-for", delayFor != 0)], with: "files")
        var search = try SearchCommand.parse([])
        let listing = PlainSearch.listing(for: query)
        let usual = follow || listing.limit != nil ? nil : SearchCommand.fileTail
        search.lines = recent ?? usual
        search.follow = follow
        search.times = times
        search.shown = shown
        search.server = server
        try search.applying(listing).searchFiles(query, paths: paths)
    }
}
