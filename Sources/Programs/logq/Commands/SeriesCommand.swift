import APIClient
import ArgumentParser
import LogModel
import LogqLines

/// `logq series '{env="prod"}' --analyze-labels`
struct SeriesCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "series", abstract: "List the streams that match any of the selectors.")

    @Argument(help: ArgumentHelp("Stream selectors, e.g. '{env=\"prod\"}'; '{}' matches every stream.", valueName: "selector"))
    var selectors: [String]

    @Flag(help: "Print the cardinality of each label instead.")
    var analyzeLabels = false

    @OptionGroup var times: TimeOptions
    @OptionGroup var server: ServerOptions

    func run() throws {
        let range = try times.range()
        let client = try server.client()
        let series = try client.series(selectors, start: range.start, end: range.end).sorted()
        var out = OutputBuffer()
        let terminal = Terminal()
        if analyzeLabels {
            out.write(terminal.shown(LabelAnalysis(series).text, keepsNewlines: true))
        } else {
            for labels in series { out.write(line: "\(labels)") }
        }
        out.flush()
        server.warn(client.listingWarnings)
        if series.isEmpty { throw NothingFound() }
    }
}
