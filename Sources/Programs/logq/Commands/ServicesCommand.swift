import ArgumentParser
import LogModel
import LogqLines

/// `logq services --since 7d`
struct ServicesCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "services",
        abstract: "List the services with their state, failure rate and latency, the worst first.")

    @OptionGroup var times: TimeOptions
    @OptionGroup var table: TableOptions
    @OptionGroup var server: ServerOptions

    func run() throws {
        let figures = try Figures(table, times.zone)
        guard let list = try ServiceList.read(in: try times.range(), client: try server.client())
        else { return try printVolumes(figures) }
        server.warn(list.warnings + times.defaultRangeNotes)
        let absent = figures.isExact ? "" : "-"
        func text(_ name: String) -> (JSONValue) -> String {
            { figures.text($0[name]).isEmpty ? absent : figures.text($0[name]) }
        }
        func number(_ name: String, _ format: @escaping (Double) -> String) -> (JSONValue) -> String
        {
            { row in row[name].flatMap { Double($0.text) }.map(format) ?? absent }
        }
        let bytes = { (row: JSONValue) in figures.bytes(row["bytes"]) }
        // Released scripts expect the name of the service and its bytes in the first columns.
        let first: [(String, (JSONValue) -> String)] =
            figures.isExact
            ? [("service", text("service")), ("bytes", bytes), ("name", text("name"))]
            : [("service", text("name"))]
        let figuresOfHealth: [(String, (JSONValue) -> String)] = [
            ("environment", text("environment")), ("state", text("state")),
            ("requests", { figures.count($0["outcomes"]) }),
            ("failure_rate", number("failureRate") { figures.share($0) }),
            ("p95", number("p95", figures.duration)), ("version", text("version")),
            ("new_errors", { figures.count($0["newErrors"]) }),
            ("last_line", { figures.time($0["lastLine"]) }),
        ]
        var columns = first + figuresOfHealth
        if !figures.isExact { columns.append(("bytes", bytes)) }
        columns.append(("reason", { figures.text($0["reason"]) }))
        try table.print(columns.map(\.0), list.rows.map { row in columns.map { $0.1(row) } })
    }

    private func printVolumes(_ figures: Figures) throws {
        let found = try ServiceVolumes(in: try times.range(), client: try server.client())
        server.warn(found.warnings + times.defaultRangeNotes)
        server.warn(["this server does not report the state of services, so only bytes are listed"])
        if found.services.count == ServiceVolumes.limitMax {
            server.warn(["only the largest are shown: `logq labels \(found.label)` lists all"])
        }
        let rows = found.services.map { [$0.name, figures.bytes(.sample($0.bytes))] }
        try table.print(["service", "bytes"], rows)
    }
}
