import ArgumentParser
import LogModel
import LogqLines
import SigynAPI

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
        func text(_ text: String) -> String { text.isEmpty ? absent : figures.text(text) }
        // Released scripts expect the name of the service and its bytes in the first columns.
        var names = figures.isExact ? ["service", "bytes", "name"] : ["service"]
        names += ["environment", "state", "requests", "failure_rate", "p95", "version"]
        names +=
            ["new_errors", "last_line"] + (figures.isExact ? ["reason"] : ["bytes", "reason"])
        let rows = list.services.map { row -> [String] in
            let bytes = figures.bytes(row.bytes ?? 0)
            let health: [String] = [
                text(row.environment), text(row.state), "\(row.outcomes)",
                row.failureRate.map { figures.share($0) } ?? absent,
                row.p95.map(figures.duration) ?? absent, text(row.version), "\(row.newErrors)",
                figures.time(row.lastLine?.nanoseconds),
            ]
            let reason = figures.text(row.reason)
            guard figures.isExact else { return [text(row.name)] + health + [bytes, reason] }
            return [text(row.service), bytes, text(row.name)] + health + [reason]
        }
        try table.print(names, rows)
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
