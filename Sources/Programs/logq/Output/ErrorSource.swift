import APIClient
import LogModel
import LogqLines
import PlainSearch
import SigynAPI

/// Where `logq errors` finds its groups.
enum ErrorSource {
    case server(LokiClient)
    case files(LocalData, LocalInput)

    init(_ input: LocalInput, query: String) throws(CommandFailure) {
        self = .files(try LocalData(Self.local(query, input), keepsOnlyErrors: true), input)
    }

    func groups(_ request: ErrorRequest, offset: Int, limit: Int) throws -> ErrorList {
        switch self {
        case .server(let client): try request.page(offset: offset, limit: limit, client: client)
        case .files(let data, let input):
            try data.errors(
                of: Self.local(request.query, input), state: request.state.rawValue,
                order: request.order?.rawValue, page: offset..<offset + limit)
        }
    }

    func report(_ term: String, in range: TimeRange) throws -> ErrorReport? {
        switch self {
        case .server(let client): try ErrorReport.read(term, in: range, client: client)
        case .files(let data, _):
            try ErrorTerm(parsing: term).flatMap(data.report).map {
                ErrorReport(details: $0.details, trace: $0.trace)
            }
        }
    }

    /// Why the groups may be incomplete.
    var failure: CommandFailure? {
        if case .files(let data, _) = self { data.failure } else { nil }
    }

    private static func local(_ text: String, _ input: LocalInput) throws(CommandFailure)
        -> LocalQuery
    {
        try LocalQuery(QueryText.localLogQL(text, fields: []), input: input)
    }
}
