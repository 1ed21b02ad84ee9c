import APIClient
import ArgumentParser
import LogModel
import LogqLines
import PlainSearch
import SigynAPI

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
        let count: Int
        if let field {
            let values = try client.detectedFieldValues(field, query, in: range, lineLimit: lineLimit, limit: limit)
            count = values.count
            var out = OutputBuffer()
            for value in values { out.write(line: value) }
            out.flush()
        } else {
            var fields = try client.detectedFields(query, in: range, lineLimit: lineLimit, limit: limit).sorted { $0.label < $1.label }
            // The added parser is named only where no other finds the field.
            for index in fields.indices where query != logQL && fields[index].parsers != ["autoparse"] {
                fields[index].parsers?.removeAll { $0 == "autoparse" }
            }
            count = fields.count
            let rows = fields.map { [$0.label, $0.type, "\($0.cardinality)", $0.source] }
            let names = ["field", "type", output == .table ? "values" : "cardinality", "source"]
            Table(names: names, rows: rows, countColumn: 2).print(as: output)
        }
        server.warn(client.listingWarnings)
        server.warn(ofLimit: limit, rows: count)
        if count > 0 { server.warn(["sampled up to \(lineLimit) of the newest lines: --line-limit changes that"]) }
        if count == 0 { throw NothingFound() }
    }
}
