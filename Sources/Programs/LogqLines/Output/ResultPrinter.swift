import LogModel
import LokiAPI

/// Prints answers in one of the formats: lines batch by batch, numbers at once (ResultPrinter+Samples.swift).
package struct ResultPrinter {
    package let format: OutputFormat
    package let time: TimeOutput
    let forward: Bool
    package let terminal: Terminal
    /// Whether numbers over a range become a chart.
    package var drawsRanges = false
    /// Whether raw lines become rows for people, as on a terminal without `--output`.
    package var summarizesRows = false
    /// Whether series of one time stay in the order of the answer.
    package var keepsOrder = false
    package var labels = LabelChoice()
    /// Replace the line and its labels.
    package var columns: FieldColumns?
    package var out = OutputBuffer()
    /// Lines or samples printed.
    package var count = 0
    /// Those of a local query.
    var queryWarnings: [String] = []

    /// What to tell the user about the result so far.
    package var warnings: [String] { queryWarnings + (columns?.warnings ?? []) }

    package init(format: OutputFormat, time: TimeOutput, forward: Bool, terminal: Terminal) {
        self.format = format
        self.time = time
        self.forward = forward
        self.terminal = terminal
        drawsRanges = format == .chart
    }

    /// - Throws: ``CommandFailure`` when the format cannot show this kind of answer.
    package mutating func print(_ result: QueryResult) throws(CommandFailure) {
        switch result {
        case .streams(let streams): try print(LogRow.sorted(streams, forward ? .forward : .backward))
        case .matrix(let series): print(samples: series, isRange: true)
        case .vector(let samples):
            try refuseChart("an instant result")
            print(samples: samples.map { ResultSeries(labels: $0.labels, times: [$0.time], values: [$0.value]) }, isRange: false)
        case .scalar(let time, let value):
            try refuseChart("an instant result")
            print(samples: [ResultSeries(labels: Labels(), times: [time], values: [value])], isRange: false)
        }
    }

    /// Rows in the order they are to be shown; call it again for more.
    package mutating func print(_ rows: [LogRow], isContext: Bool = false) throws(CommandFailure) {
        try refuseChart("log lines")
        defer { count += rows.count }
        if var chosen = columns {
            let values = rows.map { (time: $0.entry.time, values: chosen.values(of: $0)) }
            chosen.print(values, as: format, time: time, to: &out)
            columns = chosen
            return
        }
        if format == .csv && count == 0 && !rows.isEmpty { out.write(CSVRow.text(["timestamp", "labels", "line"])) }
        labels.notice(rows)
        for row in rows { print(row, isContext: isContext) }
    }

    /// Between lines that are not neighbors.
    mutating func printSeparator() { if format != .jsonl && format != .csv { out.write("--\n") } }

    private func refuseChart(_ what: String) throws(CommandFailure) {
        guard format == .chart else { return }
        throw CommandFailure(sentence: "--output chart needs a metric range query, but this query returned \(what)")
    }

    private mutating func print(_ row: LogRow, isContext: Bool) {
        switch format {
        case .jsonl:
            var object = JSONObject(escaping: .terminal)
            object.string("timestamp", time.nanoseconds(row.entry.time))
            object.labels("labels", labels.shown(row.allLabels))
            object.string("line", String(decoding: row.entry.line, as: UTF8.self))
            if isContext { object.bool("context", true) }
            out.write(line: object)
        case .csv:
            let line = String(decoding: row.entry.line, as: UTF8.self)
            out.write(CSVRow.text([time.nanoseconds(row.entry.time), "\(labels.shown(row.allLabels))", line]))
        case .raw, .labels, .default, .table, .chart: printLine(row, isContext: isContext)
        }
    }

    private mutating func printLine(_ row: LogRow, isContext: Bool) {
        let all = format == .raw && !terminal.hasColour ? Labels() : row.allLabels
        let level = format == .table || terminal.hasColour ? row.level(among: all) : nil
        let colour = terminal.hasColour ? Colour.of(level: isContext ? "debug" : level) : nil
        if let colour { out.write(control: colour) }
        if format == .table {
            let name = level ?? "-"
            out.write("\(time.milliseconds(row.entry.time))  ")
            out.write(terminal.shown(name + Columns.space(max(1, 9 - name.count))))
        } else if format != .raw {
            out.write("\(time.nanoseconds(row.entry.time)) ")
            let text = "\(labels.shown(all))"
            if labels.included != [] { out.write(terminal.shown(text + Columns.space(max(0, labels.width - text.count) + 1))) }
        }
        out.write(terminal.entry(summarizesRows ? row.summary(time: time) : row.entry.line))
        if colour != nil { out.write(control: Colour.reset) }
        out.write("\n")
    }
}
