import APIClient
import LogModel
import LokiAPI

/// Names the source's delete requests that the target lacks. Agents may have sent it the lines that the source hides or has erased.
///
/// They are not created there: the API rounds their ranges, and the target may have lines that the source never had.
public enum ImportDeletes {
    /// Returns lines for the summary.
    public static func report(from source: LokiClient, to target: LokiClient, tenant: String?) -> [String] {
        let requests: [DeleteRequest]
        do { requests = try source.deleteRequests() } catch {
            if error.message.contains(/Retention is not enabled|deletion is not available/) { return [] }
            return ["delete requests were NOT checked; repeat any of the source's on the target: \(error.message)"]
        }
        let redactions = requests.filter { $0.query.hasPrefix("redact ") }
        var notes = redactions.map { "redaction request \($0.id) (\($0.status)) was NOT copied; repeat it with `logq redact`" }
        // Sigyn masks the query of a processed request.
        let masked = requests.filter { $0.status == "processed" && $0.query.contains("\"\u{2026}\"") }
        notes += masked.map { "delete request \($0.id) (processed) was NOT copied; repeat it if the target has its lines" }
        return report(requests.filter { !redactions.contains($0) && !masked.contains($0) }, to: target, tenant: tenant) + notes
    }

    private static func report(_ requests: [DeleteRequest], to target: LokiClient, tenant: String?) -> [String] {
        if requests.isEmpty { return [] }
        // Without the admin permission, all of them are named.
        let known = (try? target.deleteRequests()) ?? []
        let lacking = requests.filter { request in
            !known.contains { covers($0, request) } && (request.status != "processed" || mayHaveLines(of: request, target))
        }
        if lacking.isEmpty { return [] }
        let flags = " --addr \(shellQuoted("\(target.address)"))" + (tenant.map { " --org-id \(shellQuoted($0))" } ?? "")
        let commands = lacking.map { request in
            let (start, end) = (RFC3339.text(range(of: request).start), RFC3339.text(range(of: request).end))
            return "  logq delete create \(shellQuoted(request.query)) --from \(start) --to \(end)\(flags)"
        }
        return ["\(lacking.count) of the source's delete requests were NOT copied; the target keeps their lines until you run:"] + commands
    }

    private static func covers(_ known: DeleteRequest, _ request: DeleteRequest) -> Bool {
        known.query == request.query && known.start <= request.start && known.end >= request.end
    }

    private static func mayHaveLines(of request: DeleteRequest, _ target: LokiClient) -> Bool {
        let range = range(of: request)
        let response = try? target.queryRange(request.query, start: range.start, end: range.end, limit: 1)
        guard case .streams(let streams)? = response?.result else { return true }
        return !streams.isEmpty
    }

    /// With the whole of its last second.
    private static func range(of request: DeleteRequest) -> TimeRange {
        func time(_ seconds: Int) -> Timestamp { Int64(max(0, min(seconds, 9_000_000_000))) * .nanosecondsPerSecond }
        return TimeRange(start: time(request.start), end: time(request.end) + .nanosecondsPerSecond)
    }

    private static func shellQuoted(_ text: String) -> String {
        "'" + text.unicodeScalars.map { $0 == "'" ? #"'\''"# : String($0) }.joined() + "'"
    }
}
