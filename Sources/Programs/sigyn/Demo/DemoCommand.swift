import APIClient
import ArgumentParser
import Delivery
import Glibc
import LogModel
import LokiAPI
import ServerSupport

/// `sigyn demo`: feeds a server made-up logs over HTTP, like any client.
struct DemoCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "demo", abstract: "Push synthetic logs of a web shop: the last hour, then live until stopped.",
        discussion: "Generates JSON, logfmt and plain text, and ALB and CloudFront access logs.")

    @Option(help: ArgumentHelp("Server URL.", valueName: "url"))
    var addr = "http://127.0.0.1:3100"

    @Option(help: ArgumentHelp("Random seed, for reproducible lines [random].", valueName: "n"))
    var seed: UInt64?

    @Option(help: ArgumentHelp("Approximate lines per second.", valueName: "lines-per-second"))
    var rate = 10.0

    @Flag(help: "Exit after pushing the last hour.")
    var once = false

    @Option(
        help: ArgumentHelp(
            "With --once, the end of the hour in Unix seconds, which decides when its incidents are [now].", valueName: "time"))
    var until: UInt32?

    @Flag(
        help:
            "Also add alerting and recording rules to the namespace `demo`, and log a faulty deployment. The server's receivers get the alerts."
    )
    var monitoring = false

    func validate() throws {
        guard once || until == nil else { throw ValidationError("--until needs --once") }
        guard rate > 0, rate <= 10_000 else { throw ValidationError("--rate expects lines per second, above 0 and up to 10000") }
    }

    func run() throws {
        // About 30 seconds in all.
        let retries = RetryPolicy(attemptsMax: 8, baseSeconds: 1, capSeconds: 8)
        let client: LokiClient
        let importer: LokiClient
        do throws(LokiClientError) {
            client = try LokiClient(addr, retries: retries)
            importer = try LokiClient(addr, headers: ["\(ImportHeader.name): 1"], retries: retries)
        } catch {
            throw CommandFailure(sentence: error.description, isUsage: true)
        }
        var traffic = DemoTraffic(seed: seed ?? UInt64.random(in: 0 ... .max), linesPerSecond: rate)
        let clock = until.map { seconds in WallClock { Int64(seconds) * .nanosecondsPerSecond } } ?? .system
        if monitoring { traffic.story = DemoStory(start: clock.now()) }
        let beginning = traffic.story?.beginning ?? .min
        var feed = DemoFeed(traffic: traffic, clock: clock) { batches in
            // Rules do not evaluate imported lines as late ones.
            let isPast = batches.contains { $0.entries.timestamps.contains { $0 < beginning } }
            try (isPast ? importer : client).push(batches)
        }
        if monitoring { try feed.pushEarlierErrors() }
        let end = try feed.pushLastHour()
        if monitoring {
            let rules = DemoRules(client: client, end: end)
            do {
                try rules.markErrorsAsSeen(before: beginning)
                try rules.install()
            } catch { throw CommandFailure(sentence: "cannot add the demo's rules: \(error)") }
        }
        if once {
            print("pushed \(feed.lines) lines of the last hour")
        } else {
            try feed.pushLive(from: end)
        }
    }
}
