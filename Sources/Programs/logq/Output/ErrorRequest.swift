import APIClient
import ArgumentParser
import LogModel
import LogqLines
import LokiAPI
import SigynAPI

/// Selects groups of errors, for `logq errors` and the tool of that name.
struct ErrorRequest {
    enum State: String, CaseIterable, ExpressibleByArgument {
        case open, returned, new, known, resolved, muted, all
    }

    enum Order: String, CaseIterable, ExpressibleByArgument { case priority, last, first, count }

    static let limitMax = 1000

    var query: String
    var range: TimeRange
    var state = State.all
    /// Nil is the server's default.
    var order: Order?

    func page(offset: Int, limit: Int, client: LokiClient) throws -> ErrorList {
        let form = FormValues(
            query, in: range,
            [
                "state": state.rawValue, "sort": order?.rawValue, "offset": "\(offset)",
                "limit": "\(limit)",
            ])
        guard
            let list: ErrorList = try client.decode(
                unless: [404], client.post("/sigyn/api/v1/errors", form))
        else { throw CommandFailure(sentence: "cannot list errors: it needs a Sigyn server") }
        return list
    }
}
