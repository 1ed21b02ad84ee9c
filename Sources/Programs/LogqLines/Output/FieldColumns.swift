import LogModel
import LokiAPI

/// Prints chosen fields, after the time, as a table, as CSV or as JSON lines.
package struct FieldColumns {
    /// Chooses the line itself, as in a template.
    package static let lineName = "__line__"
    /// A longer value is printed whole, but does not widen its column.
    private static let widthMax = 48

    private let titles: [String]
    private let names: [String]
    private var widths: [Int] = []
    private var hasHeader = false

    /// - Parameter fields: each as it was typed, and as the parsers name it.
    package init(_ fields: [(title: String, name: String)]) {
        titles = fields.map(\.title)
        names = fields.map(\.name)
    }

    /// Nil where the row lacks the field.
    package func values(of row: LogRow) -> [String?] {
        let labels = row.allLabels
        return names.map { name in
            switch name {
            case Self.lineName: String(decoding: row.entry.line, as: UTF8.self)
            case "level": labels["detected_level"] ?? labels[name]
            default: labels[name]
            }
        }
    }

    func values(of labels: Labels) -> [String?] { names.map { labels[$0] } }

    /// Call it again for more rows. A table's columns only ever widen.
    ///
    /// - Parameter extra: the titles of values that follow those of the fields.
    mutating func print(
        _ rows: [(time: Timestamp, values: [String?])], extra: [String] = [], as format: OutputFormat, time: TimeOutput,
        to out: inout OutputBuffer
    ) {
        if rows.isEmpty { return }
        let titles = titles + extra
        defer { hasHeader = true }
        switch format {
        case .jsonl:
            for row in rows {
                var object = JSONObject(escaping: .terminal)
                object.string("timestamp", time.nanoseconds(row.time))
                object.object("fields") { fields in
                    for case (let title, let value?) in zip(titles, row.values) { fields.string(title, value) }
                }
                out.write(line: object)
            }
        case .csv:
            if !hasHeader { out.write(CSVRow.text(["timestamp"] + titles)) }
            for row in rows { out.write(CSVRow.text([time.nanoseconds(row.time)] + row.values.map { $0 ?? "" })) }
        default:
            let header = hasHeader ? [] : [["TIME"] + titles.map { $0 == Self.lineName ? "LINE" : $0.uppercased() }]
            printTable(header + rows.map { [time.milliseconds($0.time)] + $0.values.map(Self.cell) }, to: &out)
        }
    }

    /// A row stays on one line, and no cell is blank.
    private static func cell(_ value: String?) -> String {
        guard let value, !value.isEmpty else { return "-" }
        return String(decoding: value.utf8.map { $0 == 0x0A || $0 == 0x0D || $0 == 0x09 ? 0x20 : $0 }, as: UTF8.self)
    }

    private mutating func printTable(_ rows: [[String]], to out: inout OutputBuffer) {
        if widths.isEmpty { widths = rows[0].map { _ in 0 } }
        for row in rows {
            for (column, cell) in row.enumerated() where cell.count <= Self.widthMax { widths[column] = max(widths[column], cell.count) }
        }
        for row in rows {
            let padded = zip(row.dropLast(), widths).map(Columns.left) + row.suffix(1)
            out.write(line: padded.joined(separator: "  "))
        }
    }
}
