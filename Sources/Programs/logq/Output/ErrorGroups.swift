import APIClient
import LogModel
import LogqLines
import LokiAPI

/// One page of the groups of errors, for `logq errors` and the tool of that name.
struct ErrorGroups {
    static let limitMax = 1000

    let table: Table
    let total: Int
    let warnings: [String]

    init(
        _ query: String, in range: TimeRange, offset: Int, limit: Int, zone: TimeOutput,
        client: LokiClient
    ) throws(CommandFailure) {
        var form = FormValues()
        form.append("query", query)
        form.append("start", RFC3339.shortestText(range.start))
        form.append("end", RFC3339.shortestText(range.end))
        form.append("offset", "\(offset)")
        form.append("limit", "\(limit)")
        let json: JSONValue
        do throws(LokiClientError) {
            json = try client.json(client.post("/sigyn/api/v1/errors", form))
        } catch {
            let isMissing = error.kind == .refused(status: 404)
            throw CommandFailure(
                sentence: isMissing
                    ? "cannot list errors: it needs a Sigyn server later than 0.5.0" : error.message
            )
        }
        let rows = (json["groups"]?.array ?? []).map { group in
            func text(_ name: String) -> String { group[name]?.string ?? "" }
            func time(_ name: String) -> String {
                Int64(text(name)).map { zone.seconds(Int($0 / .nanosecondsPerSecond)) } ?? ""
            }
            let count = "\(group["count"]?.integer ?? 0)"
            return [
                text("state"), count, time("firstSeen"), text("firstVersion"), time("lastSeen"),
                text("term"), text("title"),
                text("example"),
            ]
        }
        table = Table(
            names: [
                "state", "count", "first_seen", "version", "last_seen", "term", "title", "example",
            ], rows: rows)
        total = Int(json["total"]?.integer ?? 0)
        warnings = json["warnings"]?.array?.compactMap(\.string) ?? []
    }
}
