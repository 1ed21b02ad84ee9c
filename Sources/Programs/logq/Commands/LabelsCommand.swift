import APIClient
import ArgumentParser
import LogModel
import LogqLines

/// `logq labels` and `logq labels app`
struct LabelsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "labels", abstract: "List label names, or the values of one label.")

    @Argument(help: ArgumentHelp("The label whose values are listed.", valueName: "name"))
    var name: String?

    @OptionGroup var times: TimeOptions
    @OptionGroup var server: ServerOptions

    func run() throws {
        let range = try times.range()
        let client = try server.client()
        let names =
            try name.map { try client.labelValues($0, start: range.start, end: range.end) }
            ?? client.labels(start: range.start, end: range.end)
        var out = OutputBuffer()
        for name in names { out.write(line: name) }
        out.flush()
        server.warn(client.listingWarnings)
        if names.isEmpty { throw NothingFound() }
    }
}
