import APIClient
import ArgumentParser
import LogModel
import LogqLines
import LokiAPI
import SigynAPI

/// `logq redact '{app="shop"}' --text - --all-time --dry-run`
struct RedactCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "redact",
        abstract: "Create a request to mask text in stored lines, and print its ID.",
        discussion: """
            The range is that of `logq query`: by default the last hour. `logq delete list` shows the \
            request, and `logq delete cancel` cancels it.
            """)

    private static let path = "/sigyn/api/v1/redact"

    @Argument(
        help: ArgumentHelp(
            "LogQL of the lines to search, e.g. '{app=\"shop\"}'.", valueName: "query"))
    var query: String

    @Option(
        parsing: .unconditionalSingleValue,
        help: "Exact text to mask; `-` reads one line from stdin.")
    var text: [String] = []

    @Option(
        help: ArgumentHelp("Mask the groups of this expression, or its match.", valueName: "regex"))
    var expression: String?

    @Option(help: ArgumentHelp("Presets to mask, e.g. email,jwt or all.", valueName: "names"))
    var presets: String?

    @Option(
        help: ArgumentHelp("Text in place of a match, instead of [REDACTED].", valueName: "text"))
    var replacement: String?

    @Flag(help: "Accept that the text stays in stream labels, which cannot be masked.")
    var keepLabels = false

    @Flag(help: "Cover lines of any age, instead of --since or --from.")
    var allTime = false

    @Flag(help: "Print the number of lines and examples, and change nothing.")
    var dryRun = false

    @OptionGroup var times: TimeOptions
    @OptionGroup var server: ServerOptions

    func run() throws {
        let form = try form()
        let client = try server.client()
        let preview: EffectReport = try client.decode(client.post(Self.path + "/preview", form))
        let summary = preview.summary
        let notes = preview.notes ?? []
        if !allTime && times.from == nil && times.since == nil {
            server.warn([TimeOptions.defaultRangeNote])
        }
        if dryRun {
            OutputBuffer.print(summary.joined(separator: "\n") + "\n")
            return server.warn(notes + ["dry run: nothing is changed"])
        }
        let receipt: RedactionReceipt = try client.decode(client.post(Self.path, form))
        server.warn(notes + [summary[0]])
        OutputBuffer.print(receipt.requestId + "\n")
    }

    private func form() throws(CommandFailure) -> FormValues {
        let range = try times.range(allTime: allTime)
        var texts = text
        if text == ["-"] { texts = Array(AnyIterator { readLine() }.prefix(2)) }
        guard texts.count <= 1 else {
            throw CommandFailure(sentence: "--text takes one line: make a request for each secret")
        }
        let parameters: FormValues = [
            "selector": query, "text": texts.first, "expression": expression, "presets": presets,
            "replacement": replacement, "keep_labels": keepLabels ? "true" : nil,
        ]
        return FormValues(nil, in: range, parameters)
    }
}
