import ArgumentParser
import Glibc
import LogModel
import LogParsing
import LogShipping

struct OnceCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "once", abstract: "Ship whole files, and exit once they are stored.",
        discussion: "Files may be compressed. AWS log formats, and the timestamps, levels and stack traces of applications, are detected. "
            + "Use - for stdin.")

    @Argument(help: "Files to ship.") var files: [String]
    @Option(name: .shortAndLong, help: "Configuration file [$LOGSHIP_CONFIG].") var config: String?
    @Option(help: "Configured source whose labels, stages and format to use.") var source: String?
    @Option(help: "Server URL, instead of a configuration file: http://host:3100") var target: String?
    @Option(help: "Label to add to every line, as name=value; repeatable.") var label: [String] = []
    @Option(
        help: "Log format, as in a source's `format`; detected by default. `raw` disables detection.")
    var format: LineFormat?
    @Flag(help: "Print records as JSON instead of sending them.") var dryRun = false
    @Flag(help: "Print one JSON line per file, with the counts of parsed and dropped records.") var report = false

    func run() throws {
        Signals.block()
        let setup = try OnceSetup(config: config, source: source, target: target, labels: label, format: format, isDry: dryRun)
        if source == nil && !dryRun { try setup.requireNoMasks(for: files) }
        let delivery = try Delivery(dryRun ? [] : setup.config.targets, world: .system, metrics: Metrics())
        delivery.start()
        OnceSetup.watchSignals()
        let backfill = Backfill(
            setup.config, source: setup.source, delivery: delivery, isStopping: { OnceSetup.isStopping },
            show: dryRun ? { print(RecordText.json($0)) } : nil)
        backfill.followedPath = setup.followedPath
        if !dryRun { backfill.historyDirectory = OnceSetup.historyDirectory }
        var bar = ProgressBar(isShown: isatty(2) == 1 && !dryRun)
        var hasFailed = false
        for file in files {
            let result = backfill.read(file) { done, size in bar.show(file, done, size) }
            bar.clear()
            if report { print(ReportText.json(result)) } else { StandardError.say(ReportText.sentence(result)) }
            if result.failure != nil { hasFailed = true }
        }
        let isStored = backfill.finish()
        let left = delivery.stop(by: WallClock.system.now())
        let rejected = delivery.metrics.series("logship_dropped_entries_total").filter { $0.labels.contains("reason=\"rejected\"") }
            .reduce(0) { $0 + Int($1.value) }
        if rejected > 0 { StandardError.say("\(rejected) lines were rejected by a target") }
        if !isStored || left > 0 { throw CommandFailure("some lines were not delivered") }
        if hasFailed || rejected > 0 { throw ExitCode(2) }
    }
}

extension LineFormat: ExpressibleByArgument {}
