import ArgumentParser
import LogModel
import LogqLines
import LokiAPI

/// Rows of text with named columns.
struct Table {
    enum Format: String, ExpressibleByArgument, CaseIterable {
        case table, jsonl, csv

        init?(argument: String) { self.init(rawValue: argument == "json" ? "jsonl" : argument) }
    }

    var names: [String]
    var rows: [[String]]
    /// The index of a column of integers. A table aligns it right, and JSON has it as a number.
    var countColumn: Int?

    /// Prints nothing if there are no rows.
    func print(as format: Format) {
        var out = OutputBuffer()
        switch format {
        case .jsonl:
            for row in rows {
                var object = JSONObject(escaping: .terminal)
                for (index, (name, value)) in zip(names, row).enumerated() {
                    if index == countColumn { object.raw(name, Array(value.utf8)) } else { object.string(name, value) }
                }
                out.write(line: object)
            }
        case .csv:
            if !rows.isEmpty { out.write(CSVRow.text(names)) }
            for row in rows { out.write(CSVRow.text(row)) }
        case .table:
            let all = rows.isEmpty ? [] : [names.map { $0.uppercased() }] + rows
            let widths = names.indices.map { column in all.map { $0[column].count }.max() ?? 0 }
            for row in all {
                var cells = row.indices.map { $0 == row.count - 1 ? row[$0] : Columns.left(row[$0], widths[$0]) }
                if let countColumn { cells[countColumn] = Columns.right(row[countColumn], widths[countColumn]) }
                out.write(line: cells.joined(separator: "  "))
            }
        }
        out.flush()
    }
}

struct TableOptions: ParsableArguments {
    @Option(name: .shortAndLong, help: "Output format: table, jsonl or csv.")
    var output = Table.Format.table

    /// - Throws: ``NothingFound`` if there are no rows.
    func print(_ names: [String], _ rows: [[String]]) throws(NothingFound) {
        Table(names: names, rows: rows).print(as: output)
        if rows.isEmpty { throw NothingFound() }
    }
}
