import APIClient
import LogModel
import LogQL
import LogqLines
import LokiAPI
import SigynAPI

/// The tables of the Alerts page, for `logq alerts` and the MCP tool.
extension AlertList {
    func alertTable(zone: TimeOutput) -> Table {
        let rows = alerts.map { alert -> [String] in
            let labels = Labels(alert.labels.map { Label($0.key, $0.value) })
            let since = TimeText.rfc3339(alert.activeAt).map(zone.seconds(of:)) ?? ""
            let summary = alert.annotations["summary"] ?? alert.annotations["description"] ?? alert.statement ?? ""
            return [alert.state, labels["alertname"] ?? "", since, Self.number(alert.value), Self.selector(labels), summary]
        }
        return Table(names: ["state", "name", "since", "value", "labels", "summary"], rows: rows)
    }

    /// Says that the lists lack the alerts that the credential may not see.
    var warnings: [String] {
        restricted ? ["the credential is restricted: alerts that depend on other streams are not listed, and may be firing"] : []
    }

    var ruleTable: Table {
        let rows = rules.map { [$0.state, $0.name, $0.namespace, $0.group, $0.lastError, $0.search, $0.expr, $0.createdBy, $0.changedBy] }
        return Table(names: ["state", "name", "namespace", "group", "error", "search", "expr", "created_by", "changed_by"], rows: rows)
    }

    /// The latest changes of state, the newest first.
    static func history(_ client: LokiClient, in range: TimeRange, limit: Int, zone: TimeOutput) throws -> (
        table: Table, warnings: [String]
    ) {
        let response = try client.queryRange(
            #"{__alert__=~".+"}"#, start: range.start, end: range.end, limit: limit, categorizeLabels: true)
        var rows: [(time: Timestamp, cells: [String])] = []
        if case .streams(let streams) = response.result {
            for stream in streams {
                for entry in stream.entries {
                    // Any client can push to these streams, so a line may be no JSON.
                    let change = (try? JSONValue(parsing: entry.line)) ?? .null
                    let cells: [String?] = [
                        zone.seconds(of: entry.time), change["state"]?.string, stream.labels["__alert__"],
                        change["value"].map { number($0.string ?? $0.text) }, selector(stream.labels), change["summary"]?.string,
                    ]
                    rows.append((entry.time, cells.map { $0 ?? "" }))
                }
            }
        }
        let sorted = rows.sorted { $0.time > $1.time }.map(\.cells)
        return (Table(names: ["time", "state", "name", "value", "labels", "summary"], rows: sorted), response.warnings)
    }

    private static func number(_ text: String) -> String { Double(text).map(SampleText.number) ?? "" }

    private static func selector(_ labels: Labels) -> String {
        let own = labels.pairs.filter { $0.name != "alertname" && $0.name != "__alert__" }
        return LogQuery(matchers: own.map { Matcher($0.name, .equal, $0.value) }).description
    }
}
