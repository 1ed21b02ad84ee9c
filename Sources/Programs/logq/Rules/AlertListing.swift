import APIClient
import LogModel
import LogQL
import LogqLines
import LokiAPI

/// The tables of the Alerts page, for `logq alerts` and the MCP tool.
enum AlertListing {
    static func alerts(_ overview: JSONValue, zone: TimeOutput) -> Table {
        let rows = (overview["alerts"]?.array ?? []).map { alert -> [String] in
            let labels = Labels((alert["labels"]?.object ?? []).map { Label($0.name, $0.value.string ?? "") })
            let since = TimeText.rfc3339(text(alert["activeAt"])).map { seconds($0, zone) } ?? ""
            let summary = alert["annotations"]?["summary"] ?? alert["annotations"]?["description"] ?? alert["statement"]
            return [text(alert["state"]), labels["alertname"] ?? "", since, number(alert["value"]), selector(labels), text(summary)]
        }
        return Table(names: ["state", "name", "since", "value", "labels", "summary"], rows: rows)
    }

    /// Says that the lists lack the alerts that the credential may not see.
    static func warnings(_ overview: JSONValue) -> [String] {
        guard overview["restricted"] == .boolean(true) else { return [] }
        return ["the credential is restricted: alerts that depend on other streams are not listed, and may be firing"]
    }

    static func rules(_ overview: JSONValue) -> Table {
        let rows = (overview["rules"]?.array ?? []).map { rule -> [String] in
            let members = ["state", "name", "namespace", "group", "lastError"].map { text(rule[$0]) }
            let meaning = rule["meaning"]
            let condition = meaning?["isSearch"]?.text == "true" ? meaning?["condition"] : nil
            let authors = [text(rule["createdBy"]), text(rule["changedBy"])]
            return members + [text(condition?["search"]), text(rule["expr"])] + authors
        }
        return Table(names: ["state", "name", "namespace", "group", "error", "search", "expr", "created_by", "changed_by"], rows: rows)
    }

    /// The latest changes of state, the newest first.
    static func history(
        _ client: LokiClient, in range: TimeRange, limit: Int, zone: TimeOutput
    ) throws(CommandFailure) -> (table: Table, warnings: [String]) {
        let response = try answered { () throws(LokiClientError) in
            try client.queryRange(#"{__alert__=~".+"}"#, start: range.start, end: range.end, limit: limit, categorizeLabels: true)
        }
        var rows: [(time: Timestamp, cells: [String])] = []
        if case .streams(let streams) = response.result {
            for stream in streams {
                for entry in stream.entries {
                    // Any client can push to these streams, so a line may be no JSON.
                    let change = (try? JSONValue(parsing: entry.line)) ?? .null
                    let cells = [
                        seconds(entry.time, zone), text(change["state"]), stream.labels["__alert__"] ?? "", number(change["value"]),
                        selector(stream.labels), text(change["summary"]),
                    ]
                    rows.append((entry.time, cells))
                }
            }
        }
        let sorted = rows.sorted { $0.time > $1.time }.map(\.cells)
        return (Table(names: ["time", "state", "name", "value", "labels", "summary"], rows: sorted), response.warnings)
    }

    private static func text(_ value: JSONValue?) -> String { value?.string ?? "" }

    private static func number(_ value: JSONValue?) -> String {
        value.flatMap { Double($0.string ?? $0.text) }.map(SampleText.number) ?? ""
    }

    private static func seconds(_ time: Timestamp, _ zone: TimeOutput) -> String { zone.seconds(Int(time / .nanosecondsPerSecond)) }

    private static func selector(_ labels: Labels) -> String {
        let own = labels.pairs.filter { $0.name != "alertname" && $0.name != "__alert__" }
        return LogQuery(matchers: own.map { Matcher($0.name, .equal, $0.value) }).description
    }
}
