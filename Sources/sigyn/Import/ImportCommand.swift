import ArgumentParser
import Delivery
import Glibc
import LogModel
import LogQL
import LokiAPI
import SigynServer

/// `sigyn import`: the lines of a running Loki, through its API.
struct ImportCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "import", abstract: "Copy the lines of a running Loki, or another Sigyn, into a running Sigyn.",
        discussion: """
            Lines, labels, structured metadata and times arrive as they are. Stopped or cut off, the same command goes on where it was: the file \
            of --state knows. What comes twice is stored once.
            """)

    @Option(help: ArgumentHelp("Where lines are read, e.g. http://old-loki:3100.", valueName: "url"))
    var from: String

    @Option(help: ArgumentHelp("The server that gets them.", valueName: "url"))
    var to = "http://127.0.0.1:3100"

    @Option(help: ArgumentHelp("Whose lines, on both sides (X-Scope-OrgID).", valueName: "name"))
    var tenant: String?

    @Option(help: ArgumentHelp("How far back, e.g. 90d.", valueName: "duration"))
    var since = "30d"

    @Option(help: ArgumentHelp("Most MiB of lines a second; 0 is no bound.", valueName: "number"))
    var rate = 10.0

    @Option(help: ArgumentHelp("Lines of one request; Loki's max_entries_limit_per_query allows 5000.", valueName: "number"))
    var batch = 2000

    @Option(help: ArgumentHelp("The file that knows how far it is [sigyn-import-HOST.state, here].", valueName: "file"))
    var state: String?

    @Option(help: ArgumentHelp("A file with headers for the old server, a line each, e.g. Authorization: Bearer …", valueName: "file"))
    var fromHeaders: String?

    @Option(help: ArgumentHelp("The same for the new one.", valueName: "file"))
    var toHeaders: String?

    func validate() throws {
        guard rate >= 0, rate.isFinite else { throw ValidationError("--rate is a number of MiB a second, or 0") }
        guard batch > 0 else { throw ValidationError("--batch is a number of lines above 0") }
    }

    func run() throws {
        guard let reach = DurationText.parse(since), reach > 0 else {
            throw CommandFailure(sentence: "--since wants a duration such as 12h or 90d, not `\(since)`", isUsage: true)
        }
        let source = try client(from, fromHeaders)
        let target = try client(to, toHeaders)
        // af7b7e8 put the URL's password into the default name. An import that it started continues with that file.
        let legacyPath = Self.statePath(from, tenant)
        let path = state ?? (access(legacyPath, F_OK) == 0 ? legacyPath : Self.statePath(Secret(url: from).description, tenant))
        let journey = "\(source.address) \(target.address) \(tenant ?? "-")"
        var progress: ImportProgress
        if let known = try ImportProgress.read(path, journey) {
            progress = known
            StandardError.print("going on where it stopped, as \(path) knows; lines so far: \(known.lines)")
        } else {
            let end = WallClock.system.now()
            let range = TimeRange(start: max(end - reach, 0), end: end)
            let names = try Self.answered { () throws(LokiClientError) in try source.labels(start: range.start, end: range.end) }
            progress = ImportProgress(journey: journey, range: range, labels: ImportProgress.ordered(names))
        }
        var copy = ImportCopy(source: source, target: target, batch: batch, bytesPerSecond: rate * 1_048_576, progress: progress)
        var told = WallClock.system.now()
        try copy.run { progress throws(CommandFailure) in
            try progress.write(path)
            let now = WallClock.system.now()
            if now - told < 10 * .nanosecondsPerSecond { return }
            told = now
            StandardError.print("\(progress.lines) lines, at \(TimeText.seconds(progress.time))")
        }
        unlink(path)
        print("pushed \(copy.progress.lines) lines of \(source.address) to \(target.address)")
    }

    private func client(_ address: String, _ headers: String?) throws(CommandFailure) -> LokiClient {
        var lines: [String] = []
        if let headers {
            do throws(ConfigError) {
                lines = try TextFile.read(headers).split(whereSeparator: \.isNewline).map(String.init)
            } catch { throw CommandFailure(sentence: error.description) }
        }
        var transport = Transport()
        transport.caFile = getenv("SSL_CERT_FILE").map { String(cString: $0) }
        // About ten minutes: the restart of either server is no reason to end.
        let retries = RetryPolicy(attemptsMax: 32, baseSeconds: 0.5, capSeconds: 30)
        do throws(LokiClientError) {
            return try LokiClient(address, tenant: tenant, headers: lines, timeoutSeconds: 120, transport: transport, retries: retries)
        } catch { throw CommandFailure(sentence: error.message, isUsage: error.kind == .badAddress) }
    }

    /// `http://old-loki:3100` and team-a → `sigyn-import-old-loki-3100-team-a.state`
    static func statePath(_ address: String, _ tenant: String?) -> String {
        let place = address.drop { $0 != ":" }.drop { ":/".contains($0) }
        let words = (place.isEmpty ? address[...] : place) + (tenant.map { "-" + $0 } ?? "")
        return "sigyn-import-" + String(words.map { $0.isLetter || $0.isNumber ? $0 : "-" }) + ".state"
    }

    static func answered<T>(_ call: () throws(LokiClientError) -> T) throws(CommandFailure) -> T {
        do throws(LokiClientError) { return try call() } catch { throw CommandFailure(sentence: error.message) }
    }
}
