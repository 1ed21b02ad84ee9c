import APIClient
import APIParameters
import ArgumentParser
import Delivery
import Glibc
import LogModel
import LokiAPI
import LokiImport
import ServerSupport

/// `sigyn import`: the lines of a running Loki, through its API.
struct ImportCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "import", abstract: "Copy the lines and rule groups of a running Loki, or another Sigyn, into a running Sigyn.",
        discussion: """
            Lines keep their labels, structured metadata and timestamps; those that the target already has are skipped. After an \
            interruption, the same command continues. Lines that cannot be copied are named and skipped. At the end the counts of both \
            servers are compared: exit status 1 if lines are missing. Delete requests that the target lacks are listed, not copied.
            """)

    @Option(help: ArgumentHelp("Source URL, such as http://old-loki:3100.", valueName: "url"))
    var from: String

    @Option(help: ArgumentHelp("Target URL.", valueName: "url"))
    var to = "http://127.0.0.1:3100"

    @Option(help: ArgumentHelp("The tenant on both servers (X-Scope-OrgID).", valueName: "name"))
    var tenant: String?

    @Option(help: ArgumentHelp("Start: a duration before now, such as 90d, or a time.", valueName: "time"))
    var since = "30d"

    @Option(help: ArgumentHelp("Exclusive end, as --since; times without a zone are UTC [now].", valueName: "time"))
    var until: String?

    @Option(help: ArgumentHelp("Maximum MiB of lines per second; 0 for no limit.", valueName: "number"))
    var rate = 10.0

    @Option(help: ArgumentHelp("Maximum lines per request; lowered to fit the source's limits.", valueName: "number"))
    var batch = 2000

    @Option(help: ArgumentHelp("The file that records the progress [./sigyn-import-HOST.state].", valueName: "file"))
    var state: String?

    @Option(help: ArgumentHelp("File with headers for the source, one per line, such as Authorization: Bearer …", valueName: "file"))
    var fromHeaders: String?

    @Option(help: ArgumentHelp("File with headers for the target.", valueName: "file"))
    var toHeaders: String?

    @Flag(help: "Do not copy rule groups.")
    var noRules = false

    @Flag(help: "Do not compare counts at the end.")
    var noCompare = false

    func validate() throws {
        guard rate >= 0, rate.isFinite else { throw ValidationError("--rate expects MiB per second, or 0") }
        guard tenant?.contains("|") != true else { throw ValidationError("--tenant expects one tenant: import each separately") }
        guard batch > 0 else { throw ValidationError("--batch expects a number above 0") }
    }

    func run() throws {
        let now = WallClock.system.now() / 1_000_000 * 1_000_000
        let range = TimeRange(
            start: try Self.time(since, "--since", now), end: try until.map { try Self.time($0, "--until", now) } ?? now + 1)
        if range.isEmpty { throw CommandFailure(sentence: "--since \(since) is not before the end of the range", isUsage: true) }
        let (source, target) = (
            try client(from, fromHeaders, retries: RetryPolicy(attemptsMax: 1)), try client(to, toHeaders, pushes: true)
        )
        let path = state ?? Self.statePath(Secret(url: from).description, tenant)
        let journey = "\(source.address) \(target.address) \(tenant ?? "-")"
        let impatient = try client(from, fromHeaders, retries: RetryPolicy(attemptsMax: 1), timeout: ImportSource.shortTimeoutSeconds)
        var reader = ImportSource(source, impatientClient: impatient, batch: batch)
        var progress = try ImportProgress.read(path, journey)
        let flags = "\(since) \(until ?? "now")".filter { !$0.isNewline }
        if let earlier = progress?.flags, earlier != flags {
            StandardError.print("starting over, because \(path) belongs to an import with a different --since or --until")
            progress = nil
        }
        if let progress {
            let (start, end) = (RFC3339.text(progress.range.start), RFC3339.text(progress.range.end))
            StandardError.print("continuing the import of \(start) to \(end) from \(path), after \(progress.lines) lines")
        }
        let labels = try progress?.labels ?? ImportProgress.ordered(reader.labelNames(in: range))
        var copy = ImportCopy(
            source: reader, target: ImportTarget(target), bytesPerSecond: rate * 1_048_576,
            progress: progress.take() ?? ImportProgress(journey: journey, range: range, labels: labels, flags: flags))
        try copy.run(savingTo: path)
        var problems = verify(&copy, "of \(source.address) to \(target.address)", statePath: path)
        let asked = try client(to, toHeaders, retries: RetryPolicy(attemptsMax: 1))
        for line in ImportDeletes.report(from: source, to: asked, tenant: tenant) { print(line) }
        do throws(CommandFailure) {
            if !noRules { print(try ImportRules.copy(from: source, to: target)) }
        } catch { problems.append(error.sentence) }
        if !problems.isEmpty { throw CommandFailure(sentence: problems.joined(separator: "\n")) }
        unlink(path)
    }

    /// Compares the counts and prints the summary. Returns what is wrong.
    private func verify(_ copy: inout ImportCopy, _ servers: String, statePath: String) -> [String] {
        var comparison: ImportCopy.Comparison?
        var problems: [String] = []
        let compares = !noCompare && copy.target.isReadable
        do { comparison = compares ? try copy.compare() : nil } catch {
            problems.append("cannot compare the counts: \((error as? CommandFailure)?.sentence ?? "\(error)")")
        }
        let read = max(copy.progress.lines, comparison?.read ?? 0)
        print("pushed \(copy.target.pushedLines) lines \(servers); \(read) were read")
        if read == 0 { StandardError.print("warning: the source has no lines in this range: check --tenant and --since") }
        print(comparison.map(Self.summary) ?? "counts were NOT compared")
        let days = comparison?.problems ?? []
        let listed = copy.skippedLines + days.prefix(10) + (days.count > 10 ? ["and \(days.count - 10) more"] : [])
        if compares, !listed.isEmpty {
            problems.append((["lines are missing; the same command compares and copies them again"] + listed).joined(separator: "\n  "))
        } else if !compares, !copy.progress.incompleteDays.isEmpty {
            // Only the comparison returns to a day.
            unlink(statePath)
            problems.append(
                (["lines were skipped; the same command starts over, and copies what is missing"] + listed).joined(separator: "\n  "))
        }
        return problems
    }

    private static func summary(_ counts: ImportCopy.Comparison) -> String {
        let surplus = counts.target - counts.source + counts.duplicates
        return "the source has \(counts.source) lines in the range, and the target \(counts.target)"
            + (counts.duplicates > 0 ? "; \(counts.duplicates) were duplicates in the source, or are joined in the target" : "")
            + (surplus > 0 ? "; \(surplus) of the target's are not in the source" : "")
    }

    private static func time(_ text: String, _ flag: String, _ now: Timestamp) throws(CommandFailure) -> Timestamp {
        let before = DurationText.parse(text).flatMap { $0 > 0 ? now.saturatingSubtract($0) : nil }
        guard let time = before ?? TimeText.rfc3339(text) ?? TimeExpression(now: now).time(text) else {
            throw CommandFailure(
                sentence: "\(flag) expects a duration such as 90d or a time such as 2026-08-20, not `\(text)`", isUsage: true)
        }
        // Loki accepts timestamps up to ten minutes ahead.
        return max(0, min(time, now + ImportSource.day))
    }

    private func client(
        _ address: String, _ headers: String?, retries: RetryPolicy = ImportSource.retries, timeout: Double = 120,
        pushes: Bool = false
    ) throws -> LokiClient {
        var lines = try headers.map(TextFile.read)?.split(whereSeparator: \.isNewline).map(String.init) ?? []
        if pushes { lines.append(ImportHeader.name + ": 1") }
        var transport = Transport()
        transport.caFile = getenv("SSL_CERT_FILE").map { String(cString: $0) }
        do throws(LokiClientError) {
            let client = try LokiClient(
                address, tenant: tenant, headers: lines, timeoutSeconds: timeout, transport: transport, retries: retries)
            client.onRetry = { StandardError.print("\($0.message); retrying") }
            return client
        } catch { throw CommandFailure(sentence: error.message, isUsage: error.kind == .badAddress) }
    }

    /// `http://old-loki:3100` and team-a → `sigyn-import-old-loki-3100-team-a.state`
    static func statePath(_ address: String, _ tenant: String?) -> String {
        let place = address.drop { $0 != ":" }.drop { ":/".contains($0) }
        let words = (place.isEmpty ? address[...] : place) + (tenant.map { "-" + $0 } ?? "")
        return "sigyn-import-" + String(words.map { $0.isLetter || $0.isNumber ? $0 : "-" }) + ".state"
    }
}
