import APIClient
import ArgumentParser
import LogModel
import LogqLines
import LokiAPI

/// `logq volume '{env="prod"}' --target-labels app --since 1d`
struct VolumeCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "volume", abstract: "Print the log volume of a selector's streams in bytes, largest first.")

    @OptionGroup var asked: VolumeOptions
    @OptionGroup var times: TimeOptions
    @OptionGroup var shown: OutputOptions
    @OptionGroup var server: ServerOptions

    func run() throws { try asked.run(times: times, shown: shown, server: server, step: nil) }
}

/// `logq volume_range '{env="prod"}' --step 1h --since 1d`
struct VolumeRangeCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "volume_range", abstract: "Print the log volume of a selector's streams over time.",
        aliases: ["volume-range"])

    @Option(help: ArgumentHelp("Query step, e.g. 1h.", valueName: "duration"))
    var step = "1h"

    @OptionGroup var asked: VolumeOptions
    @OptionGroup var times: TimeOptions
    @OptionGroup var shown: OutputOptions
    @OptionGroup var server: ServerOptions

    func run() throws {
        try asked.run(times: times, shown: shown, server: server, step: try TimeArguments.duration(step, flag: "--step"))
    }
}

/// What both commands ask for.
struct VolumeOptions: ParsableArguments {
    @Argument(help: ArgumentHelp("Stream selector, e.g. '{env=\"prod\"}', or service=NAME.", valueName: "selector"))
    var selector = "*"

    @Option(help: ArgumentHelp("Maximum number of series.", valueName: "count"))
    var limit = 100

    @Option(help: ArgumentHelp("Comma-separated labels to group by [those in the selector].", valueName: "names"))
    var targetLabels: String?

    @Flag(help: "One row for each label name, instead of label sets.")
    var aggregateByLabels = false

    func run(times: TimeOptions, shown: OutputOptions, server: ServerOptions, step: Int64?) throws {
        guard limit > 0 else { throw CommandFailure(sentence: "--limit expects a number above 0, not \(limit)") }
        let range = try times.range()
        let client = try server.client()
        let selector = try QueryText.selector(selector, client: client)
        let names = targetLabels?.split(separator: ",").map(String.init) ?? []
        let answer = try client.volume(
            selector, in: range, limit: limit, targetLabels: names, byLabels: aggregateByLabels, step: step)
        server.warn(answer.warnings)
        var printer = try shown.printer(forward: true, zone: times.zone)
        // The answer of one moment is in the server's order, the largest first.
        printer.keepsOrder = step == nil
        try printer.print(answer.result)
        printer.out.flush()
        switch answer.result {
        case .vector(let samples): server.warn(ofLimit: limit, rows: samples.count)
        case .matrix(let series): server.warn(ofLimit: limit, rows: series.count)
        default: break
        }
        if printer.count == 0 { throw NothingFound() }
    }
}
