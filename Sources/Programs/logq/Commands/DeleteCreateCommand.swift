import APIClient
import ArgumentParser
import LogModel
import LogqLines
import LokiAPI
import SigynAPI

/// `logq delete create '{app="shop"} |= "secret"' --all-time --dry-run`
struct DeleteCreateCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "create", abstract: "Create a delete request for the lines of a query, and print its ID.",
        discussion: """
            The range is that of `logq query`: by default the last hour, and without the time of --to. It is printed to stderr, with the \
            number of matching lines. Query limits do not apply.
            """)

    private static let downloadBatch = 1000

    @Argument(help: ArgumentHelp("LogQL, e.g. '{app=\"shop\"} |= \"secret\"'.", valueName: "query"))
    var query: String

    @Flag(help: "Cover lines of any age, instead of --since or --from.")
    var allTime = false

    @Flag(help: "Print the range and the number of matching lines, and delete nothing.")
    var dryRun = false

    @Option(
        help: ArgumentHelp("Maximum time range that Loki processes at once, e.g. 24h; Sigyn ignores it.", valueName: "duration"))
    var maxInterval: String?

    @OptionGroup var times: TimeOptions
    @OptionGroup var server: ServerOptions

    func run() throws {
        var range = try times.range(allTime: allTime)
        if let maxInterval { _ = try TimeArguments.duration(maxInterval, flag: "--max-interval") }
        let client = try server.client()
        let (count, problems) = try countLines(in: range, client)
        // A request that reached further into the future would also erase what is pushed later.
        range.end = min(range.end, count?.end.nanoseconds ?? WallClock.system.now())
        guard !range.isEmpty else { throw CommandFailure(sentence: "cannot delete in the future: no line matches in this range") }
        let summary = try summary(range, count) + problems
        if dryRun {
            for sentence in summary + ["dry run: nothing is deleted"] { StandardError.print("logq: \(sentence)") }
            return
        }
        let id = try client.createDelete(query, in: range, maxInterval: maxInterval)
        server.warn(summary)
        if let id { OutputBuffer.print(id + "\n") }
    }

    /// Returns the count, or why there is none. That fails only a dry run: a corrupt segment must not keep lines from being hidden.
    private func countLines(in range: TimeRange, _ client: LokiClient) throws -> (DeleteCount?, problems: [String]) {
        do throws(LokiClientError) {
            if let count = try client.countDelete(query, in: range) { return (count, []) }
            if dryRun { return (try countByDownload(in: range, client), []) }
            return (nil, ["this server does not count the lines of a delete request; --dry-run counts them with a query"])
        } catch {
            if dryRun { throw error }
            return (nil, ["cannot count the lines: \(error.message)"])
        }
    }

    /// For Loki, within its query limits.
    private func countByDownload(in range: TimeRange, _ client: LokiClient) throws(LokiClientError) -> DeleteCount {
        var count = DeleteCount(end: min(range.end, WallClock.system.now()))
        let past = TimeRange(start: max(0, range.start), end: count.end.nanoseconds)
        if past.isEmpty { return count }
        var download = LogDownload(client, query: query, range: past, limit: nil, batch: Self.downloadBatch, direction: .backward)
        while let rows = try download.next() { count.lines += rows.count }
        count.warnings = download.warnings
        return count
    }

    private func summary(_ range: TimeRange, _ count: DeleteCount?) throws(CommandFailure) -> [String] {
        let zone = try times.zone.output()
        func text(_ time: Timestamp) -> String {
            time % .nanosecondsPerSecond == 0 ? zone.seconds(of: time) : zone.nanoseconds(time)
        }
        let lines = count.map { plural($0.lines, "matching line") } ?? "matching lines"
        var sentences = ["\(lines) from \(range.start == .min ? "the beginning" : text(range.start)) to \(text(range.end)) (exclusive)"]
        if !allTime && times.from == nil && times.since == nil {
            sentences.append(TimeOptions.defaultRangeNote)
        }
        if let failed = count?.failedLines, failed > 0 {
            sentences.append(
                "keeping \(plural(failed, "line")) on which a stage fails, shown by queries with __error__: "
                    + "append `| __error__=~\".*\"` to include them")
        }
        return sentences + (count?.warnings ?? [])
    }
}

extension TimeOptions {
    static let defaultRangeNote = "the default range is one hour: use --since, --from or --all-time for older lines"

    func range(allTime: Bool) throws(CommandFailure) -> TimeRange {
        guard allTime else { return try range() }
        guard from == nil && since == nil else {
            throw CommandFailure(sentence: "--all-time cannot be combined with --from or --since")
        }
        return TimeRange(start: .min, end: (to ?? until) == nil ? .max : try range().end)
    }
}
