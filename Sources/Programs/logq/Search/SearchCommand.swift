import ArgumentParser
import LogModel
import LogqLines
import PlainSearch

/// `logq timeout -u shop` and `logq search 502 access.log`
struct SearchCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "search",
        abstract: "Search the server, files or a pipe. The word `search` is optional.",
        aliases: ["grep", "logs"])

    @Argument(
        help: ArgumentHelp("Words, conditions or LogQL; then any files.", valueName: "words"),
        completion: .file())
    var operands: [String] = []

    @OptionGroup var match: MatchOptions
    @OptionGroup var times: TimeOptions

    @Option(
        name: [.customShort("n"), .long],
        help: ArgumentHelp(
            "Print the last matches, or `all` [100; all in files].", valueName: "count"))
    var lines: LineCount?

    @Option(
        name: .shortAndLong,
        help: ArgumentHelp("Print the first matches, of each file.", valueName: "count"))
    var maxCount: Int?

    @Option(help: ArgumentHelp("Maximum lines, as in `query`; 0 for all.", valueName: "count"))
    var limit: Int?

    @Flag(name: .shortAndLong, help: "Print the number of matches.")
    var count = false

    @Flag(name: .shortAndLong, help: "Print lines as they arrive.")
    var follow = false

    @Flag(
        name: .shortAndLong,
        help: "Print a server's newest line first. Directories are read recursively anyway.")
    var reverse = false

    @Flag(help: "Read stdin, as with the file `-`.")
    var stdin = false

    @OptionGroup var around: ContextOptions
    @OptionGroup var files: FileOptions
    @OptionGroup var shown: OutputOptions
    @OptionGroup var server: ServerOptions

    var limitFlags: [GivenFlag] {
        [("-n", lines != nil), ("-m", maxCount != nil), ("--limit", limit != nil)]
    }

    /// Those that need log lines in the order of time.
    var lineFlags: [GivenFlag] {
        files.outputFlags + [("-c", count), ("-f", follow), around.flag, ("-m", maxCount != nil)]
    }

    func run() throws {
        var found = Operands(operands, hasPattern: !match.regexp.isEmpty)
        if match.needsWords && found.words.isEmpty && !found.paths.isEmpty {
            found.words = [found.paths.removeFirst()]
        }
        try checkFlags()
        server.warn(reverse ? [] : found.notes)
        server.warn(times.zoneNotes())
        let query = try match.query(found.words)
        let named = found.paths + (stdin && !found.paths.contains("-") ? ["-"] : [])
        let chosen = LineSource.paths(named: named, query: query, needs: .anyPipe, server: server)
        guard let paths = chosen else { return try searchServer(query) }
        if let last = lines?.value, query.isEmpty, !follow {
            server.warn(["printing the last \(last) entries: to search for that number, use -e"])
        }
        try applying(PlainSearch.listing(for: query)).searchFiles(query, paths: paths)
    }

    private func checkFlags() throws(CommandFailure) {
        if maxCount ?? 1 < 1 || limit ?? 0 < 0 {
            throw CommandFailure(sentence: "-m and --limit expect a number above 0")
        }
        let limits = limitFlags.filter(\.isGiven)
        try reject(Array(limits.dropFirst()), with: limits.first?.name ?? "")
        guard count || files.listsFiles else { return }
        let others: [GivenFlag] = [
            ("-f", follow), around.flag, ("output flags", shown.isGiven),
            ("-n", files.lineNumber), ("-l or -L", count && files.listsFiles),
        ]
        try reject(limitFlags + others, with: count ? "-c" : "-l or -L")
    }

    private func searchServer(_ text: String) throws {
        let globs: GivenFlag = ("--include or --exclude", !(files.include + files.exclude).isEmpty)
        try reject(files.outputFlags + [globs], with: "a server: name a file or directory")
        if StatsSearch(text) != nil || QueryText.isMetric(text) {
            try reject(lineFlags + limitFlags + [("-r", reverse)], with: "an aggregation")
        }
        if count { return try countOnServer(text) }
        if follow {
            let others = [("-r", reverse), ("-m", maxCount != nil), around.flag]
            try reject(others + [("--until or --to", (times.until ?? times.to) != nil)], with: "-f")
            let recent = lines ?? limit.map { LineCount(value: $0 == 0 ? nil : $0) }
            try Follower.run(text, recent: recent, times: times, shown: shown, server: server)
        }
        if reverse { try reject([around.flag], with: "-r") }
        if lines?.value == 0 { throw NothingFound() }
        var query = try queryCommand(text)
        query.limit = lines.map { $0.value ?? 0 } ?? maxCount ?? limit
        query.forward = maxCount != nil && !reverse
        query.endsWithNewest = !reverse
        query.warnsOfLimit = lines == nil && maxCount == nil
        try query.execute()
        if Terminal().isTerminal || lines != nil { server.warn(times.defaultRangeNotes) }
    }

    private func countOnServer(_ text: String) throws {
        let range = try times.range()
        let client = try server.client()
        let response = try StatsResponse(
            text + " | stats count()", in: range, step: nil, client: client)
        server.warn(response.warnings + QueryText.serviceNotes(text, in: range, server: server))
        OutputBuffer.print("\(response.lineCount)\n")
        server.warn(times.defaultRangeNotes)
        guard response.lineCount == 0 else { return }
        if !server.quiet { server.warn(QueryText.explainEmpty(text, in: range, client: client)) }
        throw NothingFound()
    }

    func queryCommand(_ text: String) throws -> QueryCommand {
        var query = try QueryCommand.parse(["--", text])
        query.times = times
        query.around = around
        query.shown = shown
        query.server = server
        return query
    }
}
