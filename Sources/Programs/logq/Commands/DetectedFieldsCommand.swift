import APIClient
import ArgumentParser
import LogModel
import LogqLines
import LokiAPI
import PlainSearch

/// `logq detected-fields '{app="shop"}'` and `logq detected-fields '{app="shop"}' status`
struct DetectedFieldsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "detected-fields",
        abstract: "List the fields detected in the newest lines of a query, or the values of one field.")

    @Argument(help: ArgumentHelp("Plain search or LogQL, e.g. '{app=\"shop\"} |= \"paid\"'.", valueName: "query"))
    var query: String

    @Argument(help: ArgumentHelp("The field whose values are listed.", valueName: "field"))
    var field: String?

    @Option(help: ArgumentHelp("Number of newest lines to sample.", valueName: "count"))
    var lineLimit = 100

    @Option(help: ArgumentHelp("Maximum number of fields or values.", valueName: "count"))
    var limit = 1000

    @Option(name: .shortAndLong, help: "Output format: table, jsonl or csv.")
    var output = Table.Format.table

    @OptionGroup var times: TimeOptions
    @OptionGroup var server: ServerOptions

    func run() throws {
        guard lineLimit > 0 else { throw CommandFailure(sentence: "--line-limit expects a number above 0, not \(lineLimit)") }
        guard limit > 0 else { throw CommandFailure(sentence: "--limit expects a number above 0, not \(limit)") }
        let range = try times.range()
        let client = try server.client()
        server.warn(PlainSearch.warnings(for: self.query))
        server.warn(QueryText.serviceNotes(self.query, in: range, server: server))
        let logQL = try QueryText.logQL(self.query, client: client)
        let query = QueryText.withFields(logQL, typed: self.query)
        var out = OutputBuffer()
        let count: Int
        if let field {
            let values = try answered { () throws(LokiClientError) in
                try client.detectedFieldValues(field, query, start: range.start, end: range.end, lineLimit: lineLimit, limit: limit)
            }
            count = values.count
            for value in values { out.write(line: value) }
        } else {
            var fields = try answered { () throws(LokiClientError) in
                try client.detectedFields(query, start: range.start, end: range.end, lineLimit: lineLimit, limit: limit)
            }.sorted { $0.label < $1.label }
            // The added parser is named only where no other finds the field.
            for index in fields.indices where query != logQL && fields[index].parsers != ["autoparse"] {
                fields[index].parsers?.removeAll { $0 == "autoparse" }
            }
            count = fields.count
            write(fields, &out)
        }
        out.flush()
        server.warn(client.listingWarnings)
        server.warn(ofLimit: limit, rows: count)
        if count > 0 { server.warn(["sampled up to \(lineLimit) of the newest lines: --line-limit changes that"]) }
        if count == 0 { throw NothingFound() }
    }

    /// Where a field comes from: the parsers that find it, or metadata of the entry.
    private func source(_ field: DrilldownResponses.Field) -> String { field.parsers?.joined(separator: ",") ?? "metadata" }

    private func write(_ fields: [DrilldownResponses.Field], _ out: inout OutputBuffer) {
        switch output {
        case .jsonl:
            for field in fields {
                var object = JSONObject(escaping: .terminal)
                object.string("field", field.label)
                object.string("type", field.type)
                object.int("cardinality", field.cardinality)
                object.string("source", source(field))
                out.write(line: object)
            }
        case .csv:
            if !fields.isEmpty { out.write(CSVRow.text(["field", "type", "cardinality", "source"])) }
            for field in fields { out.write(CSVRow.text([field.label, field.type, "\(field.cardinality)", source(field)])) }
        case .table:
            if fields.isEmpty { return }
            let nameWidth = max(5, fields.map(\.label.count).max() ?? 0)
            let typeWidth = max(4, fields.map(\.type.count).max() ?? 0)
            out.write(Columns.left("FIELD", nameWidth) + "  " + Columns.left("TYPE", typeWidth) + "  VALUES  SOURCE\n")
            for field in fields {
                let text =
                    Columns.left(field.label, nameWidth) + "  " + Columns.left(field.type, typeWidth)
                    + Columns.right("\(field.cardinality)", 8) + "  " + source(field)
                out.write(line: text)
            }
        }
    }
}
