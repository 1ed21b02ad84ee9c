import LogModel
import LogqLines
import LokiAPI

/// Prints the result of `stats`: a table or chart with units, or CSV and JSON lines with exact seconds and bytes.
struct StatsPrinter {
    private let response: StatsResponse
    private var printer: ResultPrinter

    init(_ response: StatsResponse, to printer: ResultPrinter) {
        self.response = response
        self.printer = printer
    }

    private var names: [String] { (response.step == nil ? [] : ["time"]) + response.groupNames + response.measures.map(\.name) }

    private var rows: [StatsResponse.Row] {
        response.step == nil ? response.totals : response.points.joined().sorted { $0.time ?? 0 < $1.time ?? 0 }
    }

    mutating func print() throws(CommandFailure) {
        if printer.format == .chart && response.step == nil {
            throw CommandFailure(sentence: "--output chart needs values over time: add time() after `by`")
        }
        switch printer.format {
        case .csv: printCSV()
        case .jsonl: printJSON()
        case .chart: try printCharts()
        case .raw where printer.drawsRanges && response.step != nil: try printCharts()
        case .raw, .labels, .default, .table: printTable()
        }
        printer.out.flush()
    }

    private func texts(of row: StatsResponse.Row) -> [String] {
        guard let time = row.time else { return row.group }
        let isWhole = (response.step ?? 0) % .nanosecondsPerSecond == 0
        return [isWhole ? printer.time.seconds(of: time) : printer.time.milliseconds(time)] + row.group
    }

    private mutating func printCSV() {
        printer.out.write(CSVRow.text(names))
        for row in rows { printer.out.write(CSVRow.text(texts(of: row) + row.values.map { $0.map(SampleText.number) ?? "" })) }
    }

    private mutating func printJSON() {
        let names = names
        for row in rows {
            let values = row.values.map { $0.map { JSONValue.number(SampleText.number($0)) } ?? .null }
            let members = zip(names, texts(of: row).map(JSONValue.text) + values).map { (name: $0, value: $1) }
            printer.out.write(line: JSONValue.members(members).text)
        }
    }

    private mutating func printTable() {
        let body = rows.map { row in
            let texts = texts(of: row).map { $0.isEmpty ? "(none)" : String($0.map { $0.isWhitespace ? " " : $0 }) }
            return texts + zip(row.values, response.measures).map { Self.rounded($0, unit: $1.unit) }
        }
        if body.isEmpty { return }
        let table = [names] + body
        let widths = table[0].indices.map { column in table.map { $0[column].count }.max() ?? 0 }
        let firstMeasure = widths.count - response.measures.count
        for row in table {
            let cells = row.indices.map { $0 < firstMeasure ? Columns.left(row[$0], widths[$0]) : Columns.right(row[$0], widths[$0]) }
            printer.out.write(line: cells.joined(separator: "  "))
        }
    }

    private mutating func printCharts() throws(CommandFailure) {
        for (index, measure) in response.measures.enumerated() {
            let series = zip(response.totals, response.points).compactMap { total, points -> ResultSeries? in
                let known = points.compactMap { point in point.values[index].map { (time: point.time ?? 0, value: $0) } }
                var labels = Labels()
                for (name, value) in zip(response.groupNames, total.group) where !value.isEmpty { labels[name] = value }
                return known.isEmpty ? nil : ResultSeries(labels: labels, times: known.map(\.time), values: known.map(\.value))
            }
            printer.out.write(line: measure.title)
            printer.drawsRanges = true
            try printer.print(QueryResult.matrix(series))
        }
    }

    /// `1.25s`, `340ms`, `1.5 MiB`, `1234`.
    private static func rounded(_ value: Double?, unit: String) -> String {
        guard let value else { return "-" }
        if unit == "ratio" { return rounded(100 * value, unit: "number") + "%" }
        let units: [(size: Double, name: String)] =
            switch unit {
            case "seconds": [(3600, "h"), (60, "m"), (1, "s"), (1e-3, "ms"), (1e-6, "µs"), (1e-9, "ns")]
            case "bytes": [(0x1p40, " TiB"), (0x1p30, " GiB"), (0x1p20, " MiB"), (0x1p10, " KiB")]
            default: []
            }
        let (size, name) = units.first { value.magnitude >= $0.size } ?? (1, unit == "seconds" ? "s" : unit == "bytes" ? " B" : "")
        let scaled = value / size
        let precision: Double = scaled.magnitude >= 100 ? 1 : scaled.magnitude >= 10 ? 10 : scaled.magnitude >= 1 ? 100 : 1e6
        return SampleText.number((scaled * precision).rounded() / precision) + name
    }
}
