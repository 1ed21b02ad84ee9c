import LogModel
import LokiAPI
import PlainSearch

/// Prints chosen fields, after the time, as a table, as CSV or as JSON lines.
package struct FieldColumns {
    /// Chooses the line itself, as in a template.
    package static let lineName = "__line__"
    /// A longer value is printed whole, but does not widen its column.
    private static let widthMax = 48

    private let titles: [String]
    /// For each column, the labels of which the first that a row has is shown.
    private let labels: [[String]]
    private var widths: [Int] = []
    private var hasHeader = false
    /// The columns for which no row has had a value; nil before the first row.
    private var emptyColumns: [Int]?

    /// - Parameter hasServiceNames: false for files and pipes.
    package init(_ keys: [String], hasServiceNames: Bool = true) {
        titles = keys
        // A series of a metric query may have a label `service` or `level` of its own.
        labels = keys.map { FieldName($0, hasServiceNames: hasServiceNames).labels + [$0] }
    }

    /// Nil where the row lacks the field.
    package mutating func values(of row: LogRow) -> [String?] {
        var values = values(of: row.allLabels)
        for column in titles.indices where titles[column] == Self.lineName {
            values[column] = String(decoding: row.entry.line, as: UTF8.self)
        }
        emptyColumns = (emptyColumns ?? Array(titles.indices)).filter { values[$0] == nil }
        return values
    }

    func values(of all: Labels) -> [String?] { labels.map { $0.lazy.compactMap { all[$0] }.first } }

    /// About the fields that none of the rows so far has had.
    package var warnings: [String] {
        (emptyColumns ?? []).map { "no listed line has the field `\(titles[$0])`" }
    }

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
