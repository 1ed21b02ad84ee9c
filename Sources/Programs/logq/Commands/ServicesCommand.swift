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
            { ($0[name]?.string ?? "").isEmpty ? absent : figures.text($0[name]?.string) }
        }
        func number(_ name: String, _ format: @escaping (Double) -> String) -> (JSONValue) -> String
        {
            { row in row[name].flatMap { Double($0.text) }.map(format) ?? absent }
        }
        let bytes = { (row: JSONValue) in figures.bytes(Int(row["bytes"]?.integer ?? 0)) }
        // Released scripts expect the name of the service and its bytes in the first columns.
        let first: [(String, (JSONValue) -> String)] =
            figures.isExact
            ? [("service", text("service")), ("bytes", bytes), ("name", text("name"))]
            : [("service", text("name"))]
        let figuresOfHealth: [(String, (JSONValue) -> String)] = [
            ("environment", text("environment")), ("state", text("state")),
            ("requests", { "\($0["outcomes"]?.integer ?? 0)" }),
            ("failure_rate", number("failureRate") { figures.share($0) }),
            ("p95", number("p95", figures.duration)), ("version", text("version")),
            ("new_errors", { "\($0["newErrors"]?.integer ?? 0)" }),
            ("last_line", { figures.time($0["lastLine"]?.integer) }),
        ]
        var columns = first + figuresOfHealth
        if !figures.isExact { columns.append(("bytes", bytes)) }
        columns.append(("reason", { figures.text($0["reason"]?.string) }))
        try table.print(columns.map(\.0), list.rows.map { row in columns.map { $0.1(row) } })
    }

    private func printVolumes(_ figures: Figures) throws {
        let found = try ServiceVolumes(in: try times.range(), client: try server.client())
        server.warn(found.warnings + times.defaultRangeNotes)
        server.warn(["this server does not report the state of services, so only bytes are listed"])
        if found.services.count == ServiceVolumes.limitMax {
            server.warn(["only the largest are shown: `logq labels \(found.label)` lists all"])
        }
        let rows = found.services.map {
            [$0.name, figures.bytes(Int(exactly: $0.bytes.rounded()) ?? 0)]
        }
        try table.print(["service", "bytes"], rows)
    }
}
