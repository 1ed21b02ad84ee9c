import APIClient
import ArgumentParser
import LogModel
import LogqLines
import LokiAPI
import PlainSearch

/// `logq query '{app="shop"} |= "error"' --since 1h`
struct QueryCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "query", abstract: "Print the result of a plain search or a LogQL query.",
        discussion: "A search that starts with a dash needs `--` before it: logq query -- -healthcheck")

    @Argument(help: ArgumentHelp("Plain search, e.g. 'timeout status>=500', or LogQL, e.g. '{app=\"shop\"}'.", valueName: "query"))
    var query: String

    @OptionGroup var times: TimeOptions

    @Option(help: ArgumentHelp("Maximum log lines to print; 0 for all [100; all with --stdin].", valueName: "count"))
    var limit: Int?

    @Option(help: ArgumentHelp("Maximum log lines per request; larger results are paginated.", valueName: "count"))
    var batch = 1000

    @Option(
        help: ArgumentHelp(
            "Step of a metric query, e.g. 30s [1/250 of the range, or the width of a chart].", valueName: "duration"))
    var step: String?

    @Flag(help: "Print the oldest lines first, instead of the newest.")
    var forward = false

    @OptionGroup var around: ContextOptions

    @Flag(name: [.short, .long, .customShort("f"), .customLong("follow")], help: "Print lines as they arrive, as `logq tail` does.")
    var tail = false

    @Option(help: ArgumentHelp("With --tail: seconds to delay lines so that late ones are ordered, 0 to 5.", valueName: "seconds"))
    var delayFor = 0

    @Flag(help: "Print query statistics to stderr.")
    var stats = false

    @Option(
        name: [.long, .customLong("parallel-max-workers")],
        help: ArgumentHelp("Number of time slices to download concurrently; the order is preserved.", valueName: "count"))
    var parallel = 1

    @Option(help: ArgumentHelp("Length of each time slice of --parallel.", valueName: "duration"))
    var parallelDuration = "1h"

    @Flag(help: "Run the query offline on stdin, which may be compressed. The selector is optional: `|= \"error\" | json`.")
    var stdin = false

    @Flag(help: "Print a link to this query in the web UI to stderr.")
    var link = false

    @Flag(help: "Run the query and print its plan, with what each step has pruned, instead of its result.")
    var explain = false

    @Flag(name: .customLong("print-logql"), help: "Print the LogQL of a plain search instead of its result.")
    var printsLogQL = false

    @OptionGroup var shown: OutputOptions
    @OptionGroup var server: ServerOptions

    /// For `search`: the newest lines are chosen, but printed oldest first.
    var endsWithNewest = false
    var warnsOfLimit = true

    func run() throws {
        if !stdin { LineSource.noteServer(argument: query, remedy: "to read stdin, add --stdin") }
        try execute()
    }

    /// Runs the query once its source is decided.
    func execute() throws {
        if hasStats { return try runStats() }
        let range = stdin ? nil : try times.range(notesEnd: !tail)
        var translated = self
        translated.apply(PlainSearch.listing(for: query))
        if let range {
            translated.query = try QueryText.logQL(query, fields: shown.chosenFields, client: try server.client())
            server.warn(QueryText.serviceNotes(query, in: range, server: server))
            if link { StandardError.print(PageLink.text(try server.settings(), query: query, range: tail ? nil : range)) }
        } else {
            translated.query = try QueryText.localLogQL(query, fields: shown.chosenFields, isLogcli: true)
        }
        server.warn(PlainSearch.warnings(for: query))
        if printsLogQL { return OutputBuffer.print(translated.query + "\n") }
        do { try translated.runLogQL(in: range) } catch let nothing as NothingFound {
            if let range, !server.quiet { server.warn(QueryText.explainEmpty(query, in: range, client: try server.client())) }
            throw nothing
        }
    }

    private mutating func apply(_ listing: PlainSearch.Listing) {
        shown.apply(listing)
        if limit == nil, let count = listing.limit {
            limit = count
            warnsOfLimit = false
        }
        guard let isOldestFirst = listing.isOldestFirst else { return }
        if stdin && !isOldestFirst { server.warn(["--stdin keeps the order of its lines: for the last ones, use `logq search -n`"]) }
        forward = isOldestFirst
        endsWithNewest = false
    }

    /// - Parameter range: nil for stdin.
    private func runLogQL(in range: TimeRange?) throws {
        if let limit, limit < 0 { throw CommandFailure(sentence: "--limit expects a number above 0, or 0 for all, not \(limit)") }
        guard batch > 0 else { throw CommandFailure(sentence: "--batch expects a number above 0, not \(batch)") }
        guard (1...64).contains(parallel) else {
            throw CommandFailure(sentence: "--parallel expects a number from 1 to 64, not \(parallel)")
        }
        let step = try step.map { text in try TimeArguments.duration(text, flag: "--step") }
        if explain { return try printPlan(in: range, step: step) }
        let around = try around.counts()
        let isMetric = QueryText.log(query) == nil && query.first { !$0.isWhitespace } != "{"
        if around != (0, 0) && (stdin || tail || parallel > 1 || isMetric) {
            throw CommandFailure(sentence: "-A, -B and -C need a log query to a server, without --stdin, --tail or --parallel")
        }
        if around != (0, 0) && paging == .none {
            throw CommandFailure(sentence: "-A, -B and -C print lines in the order of time: remove the sort stage")
        }
        if parallel > 1 && paging != .byTime {
            throw CommandFailure(
                sentence: "--parallel would change the result of sort, distinct and in, which need the whole range: remove it")
        }
        if range != nil { server.warn(unusedFlagNotes(isMetric: isMetric)) }
        var printer = try shown.printer(forward: forward || stdin || tail, zone: times.zone, isLocal: stdin)
        if let range {
            if tail {
                try Follower(query: query, start: range.start, limit: limit ?? 30, delaySeconds: delayFor, server: server).run(&printer)
            }
            if parallel > 1 && isMetric { throw CommandFailure(sentence: "--parallel needs a log query, but this is a metric query") }
            let cost =
                if isMetric { try printNumbers(range, step: step, &printer) } else if parallel > 1 {
                    try downloadInPieces(range, &printer)
                } else { try download(range, around: around, &printer) }
            printer.out.flush()
            if let common = printer.labels.common, !common.isEmpty { server.warn(["common labels: \(Labels(common))"]) }
            if stats { StandardError.print("\(cost)") }
        } else {
            let local = try LocalQuery(query, standardInput: standardInput(), showsLevels: shown.chosenFields.contains("level"))
            let cost = try local.run(&printer, limit: limit == 0 ? nil : limit, step: step)
            if stats { StandardError.print("\(cost)") }
        }
        printer.out.flush()
        server.warn(printer.warnings)
        if printer.count == 0 { throw NothingFound() }
    }

    /// Scripts may pass these flags to a server's query, so they are not rejected.
    private func unusedFlagNotes(isMetric: Bool) -> [String] {
        let unused = [
            ("--step", step != nil && !isMetric, "on a log query"),
            ("--limit", limit != nil && isMetric, "on a metric query: use topk"),
            ("--delay-for", delayFor != 0 && !tail, "without --tail"),
            ("--parallel-duration", parallelDuration != "1h" && parallel == 1, "without --parallel"),
            ("--parallel", parallel > 1 && tail, "with --tail"), ("--stats", stats && tail, "with --tail"),
            ("the end of the time range", (times.to ?? times.until) != nil && tail, "on new lines of --tail"),
        ]
        return unused.filter(\.1).map { "\($0.0) has no effect \($0.2)" }
    }

    /// Nil: all.
    private var lineLimit: Int? { limit == 0 ? nil : limit ?? 100 }
    private var direction: Direction { forward ? .forward : .backward }
    private var paging: LogDownload.Paging { QueryText.paging(query) }

    private func printPlan(in range: TimeRange?, step: Int64?) throws {
        guard let range else { throw CommandFailure(sentence: "--explain needs a server: remove --stdin") }
        let client = try server.client(explains: true)
        let answer = try client.queryRange(
            query, start: range.start, end: range.end, limit: min(lineLimit ?? batch, batch), direction: direction, step: step)
        try server.printPlan(of: answer)
    }

    private func printNumbers(_ range: TimeRange, step: Int64?, _ printer: inout ResultPrinter) throws -> QueryCost {
        let step = step ?? (printer.drawsRanges ? TextChart.step(for: range, columns: printer.terminal.columns) : nil)
        let client = try server.client()
        let answer = try client.queryRange(query, start: range.start, end: range.end, step: step)
        server.warn(answer.warnings)
        try printer.print(answer.result)
        return QueryCost(answer)
    }

    /// One more than the limit, which tells whether the limit cuts the result.
    private var wanted: Int? { lineLimit.map { $0 < .max ? $0 + 1 : $0 } }

    private func warnOfLimit() {
        guard warnsOfLimit else { return }
        server.warn(["more lines match than the \(lineLimit ?? 0) shown: raise --limit, or use --limit 0 for all"])
    }

    private func download(_ range: TimeRange, around: (before: Int, after: Int), _ printer: inout ResultPrinter) throws -> QueryCost {
        let client = try server.client()
        var context = around == (0, 0) ? nil : ContextLines(client, before: around.before, after: around.after)
        // If the output is oldest first, the newest matches are collected.
        let isOldestFirst = context != nil || endsWithNewest && paging != .none
        let direction = isOldestFirst && lineLimit == nil && paging == .byTime ? .forward : direction
        var download = LogDownload(client, query: query, range: range, limit: wanted, batch: batch, direction: direction, paging: paging)
        download.keepsPartialResults = !isOldestFirst || direction == .forward
        var progress = Progress(limit: lineLimit, quiet: server.quiet, time: printer.time)
        defer { progress.clear() }
        var (count, warned, collected) = (0, 0, [LogRow]())
        while count < lineLimit ?? .max, let rows = try download.next() {
            progress.clear()
            server.warn(Array(download.warnings[exchange(&warned, with: download.warnings.count)...]))
            let shown = Array(rows.prefix((lineLimit ?? .max) - count))
            count += rows.count
            if isOldestFirst && direction == .backward {
                collected += shown
            } else if context == nil {
                try printer.print(shown)
            } else {
                try context?.print(shown, with: &printer)
            }
            printer.out.flush()
            progress.show(count: count, reached: shown.last?.entry.time)
        }
        progress.clear()
        if context == nil && !collected.isEmpty { try printer.print(Array(collected.reversed())) }
        try context?.print(collected.reversed(), with: &printer)
        printer.out.flush()
        // All that was asked for is printed; a failure now only leaves it open whether there is more.
        if count == lineLimit { do { count += try download.next()?.count ?? 0 } catch { count += 1 } }
        if count > lineLimit ?? .max { warnOfLimit() }
        return QueryCost(download)
    }

    private func downloadInPieces(_ range: TimeRange, _ printer: inout ResultPrinter) throws -> QueryCost {
        let length = try TimeArguments.duration(parallelDuration, flag: "--parallel-duration")
        let pieces = try TimePieces.cut(range, length: length, direction: direction)
        let settings = try server.settings()
        let (query, direction, batch, limit, wanted) = (query, direction, batch, lineLimit, wanted)
        let work = OrderedWork(count: pieces.count, workers: parallel) { (index) throws -> PieceDownload in
            let client = try ServerSettings.client(settings)
            return PieceDownload(LogDownload(client, query: query, range: pieces[index], limit: wanted, batch: batch, direction: direction))
        }
        defer { work.stop() }
        var progress = Progress(limit: limit, quiet: server.quiet, time: printer.time)
        defer { progress.clear() }
        var (warnings, cost) = (Set<String>(), QueryCost())
        while let (index, piece) = work.next() {
            let (piece, left) = (try piece.get(), (limit ?? .max) - printer.count)
            cost.add(piece.statistics)
            progress.clear()
            server.warn(piece.warnings.filter { warnings.insert($0).inserted })
            try printer.print(Array(piece.rows.prefix(left)))
            printer.out.flush()
            if let failure = piece.failure, piece.rows.count < left { throw failure }
            if piece.rows.count > left || piece.failure != nil {
                warnOfLimit()
                break
            }
            progress.show(count: printer.count, reached: direction == .forward ? pieces[index].end : pieces[index].start)
        }
        return cost
    }
}
