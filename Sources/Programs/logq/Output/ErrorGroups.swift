import APIClient
import ArgumentParser
import LogModel
import LogqLines
import LokiAPI
import SigynAPI

/// One page of the groups of errors, for `logq errors` and the tool of that name.
struct ErrorGroups {
    enum State: String, CaseIterable, ExpressibleByArgument {
        case open, returned, new, known, resolved, muted, all
    }

    enum Order: String, CaseIterable, ExpressibleByArgument { case priority, last, first, count }

    struct Request {
        var query: String
        var range: TimeRange
        var state = State.all
        /// Nil is the server's default.
        var order: Order?
    }

    static let limitMax = 1000

    let groups: [ListedError]
    let total: Int
    /// `2 resolved and 1 muted`, if the state `open` leaves any out.
    let closed: String?
    let warnings: [String]

    init(_ request: Request, offset: Int, limit: Int, client: LokiClient) throws(CommandFailure) {
        var form = FormValues()
        form.append("query", request.query)
        form.append("start", RFC3339.shortestText(request.range.start))
        form.append("end", RFC3339.shortestText(request.range.end))
        form.append("state", request.state.rawValue)
        if let order = request.order { form.append("sort", order.rawValue) }
        form.append("offset", "\(offset)")
        form.append("limit", "\(limit)")
        let list: ErrorList
        do throws(LokiClientError) {
            list = try client.decode(client.post("/sigyn/api/v1/errors", form))
        } catch {
            let isMissing = error.kind == .refused(status: 404)
            throw CommandFailure(
                sentence: isMissing ? "cannot list errors: it needs a Sigyn server" : error.message)
        }
        self.init(list, for: request)
    }

    init(_ list: ErrorList, for request: Request) {
        groups = list.groups
        total = list.total
        let counts = [State.resolved, .muted].compactMap { state -> String? in
            let count = list.counts[state.rawValue] ?? 0
            return count > 0 && request.state == .open ? "\(count) \(state.rawValue)" : nil
        }
        closed = counts.isEmpty ? nil : counts.joined(separator: " and ")
        warnings = list.warnings
    }
}
