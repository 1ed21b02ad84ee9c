import ArgumentParser
import LogqLines
import PlainSearch

extension OutputFormat: ExpressibleByArgument {
    /// Accepts journalctl's names too.
    package init?(argument: String) {
        let synonyms = [
            "json": "jsonl", "json-pretty": "jsonl", "ndjson": "jsonl",
            "cat": "raw", "verbose": "labels", "short": "table", "short-iso": "table", "short-precise": "table",
        ]
        self.init(rawValue: synonyms[argument] ?? argument)
    }
}

extension Terminal.ColourChoice: ExpressibleByArgument {}

/// How a command shows what it found.
struct OutputOptions: ParsableArguments {
    @Option(
        name: .shortAndLong,
        help: """
            Output format. For logs: raw (lines only), labels (time, labels, line), default (without common labels, as logcli), \
            table (time, level, line), jsonl or csv. For metrics: table, jsonl, csv or chart [raw; on a terminal, lines with their \
            service, and chart for a metric range query].
            """)
    var output: OutputFormat?

    @Option(
        help: ArgumentHelp(
            "Print the time and these comma-separated fields or labels as a table, or as columns of csv or jsonl. __line__ is the line.",
            valueName: "names"))
    var fields: String?

    @Option(help: "Color lines by level: auto (on a terminal, unless NO_COLOR is set), always or never.")
    var color = Terminal.ColourChoice.auto

    @Flag(help: "The same as --color always.")
    var coloredOutput = false

    @Flag(help: "Print no labels.")
    var noLabels = false

    @Option(help: ArgumentHelp("Print only these labels; repeatable.", valueName: "name"))
    var includeLabel: [String] = []

    @Option(help: ArgumentHelp("Omit this label; repeatable.", valueName: "name"))
    var excludeLabel: [String] = []

    @Flag(help: "With --output default, keep the labels that all lines have.")
    var includeCommonLabels = false

    @Option(help: ArgumentHelp("Pad the labels to this width.", valueName: "count"))
    var labelsLength = 0

    private var choosesLabels: Bool { noLabels || includeCommonLabels || !includeLabel.isEmpty || !excludeLabel.isEmpty }

    var isGiven: Bool { output != nil || fields != nil || choosesLabels }

    /// As they were typed.
    var chosenFields: [String] { fields?.split { $0 == "," || $0.isWhitespace }.map(String.init) ?? [] }

    /// Takes the columns of `| fields`, unless flags have chosen another output.
    mutating func apply(_ listing: PlainSearch.Listing) {
        guard fields == nil, !choosesLabels, [nil, .table, .csv, .jsonl].contains(output), !listing.columns.isEmpty else { return }
        fields = listing.columns.joined(separator: ",")
    }

    func printer(forward: Bool, zone: TimezoneOptions, isLocal: Bool = false) throws(CommandFailure) -> ResultPrinter {
        guard (0...1000).contains(labelsLength) else {
            throw CommandFailure(sentence: "--labels-length expects 0 to 1000, not \(labelsLength)")
        }
        let format = output ?? (fields != nil ? .table : choosesLabels ? .default : .raw)
        var printer = ResultPrinter(
            format: format, time: try zone.output(), forward: forward, terminal: Terminal(coloredOutput ? .always : color))
        if fields != nil {
            guard !chosenFields.isEmpty, !choosesLabels, [.table, .csv, .jsonl].contains(format) else {
                throw CommandFailure(
                    sentence: "--fields expects names such as status,path, with --output table, csv or jsonl and no label flags")
            }
            printer.columns = FieldColumns(chosenFields, hasServiceNames: !isLocal)
        } else if output == nil {
            printer.drawsRanges = printer.terminal.isTerminal
            printer.summarizesRows = printer.terminal.isTerminal && format == .raw
        }
        printer.labels = LabelChoice(
            included: noLabels ? [] : includeLabel.isEmpty ? nil : Set(includeLabel), excluded: Set(excludeLabel),
            omitsCommon: printer.format == .default && !includeCommonLabels && includeLabel.isEmpty, width: labelsLength)
        return printer
    }
}
