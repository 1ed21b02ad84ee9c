import HTTPTypes
import LogModel
import LokiAPI

/// The work that has produced a reply.
public protocol ReplyWork: AnyObject, Sendable {
    var budget: Budget { get }
    var executor: (any TaskExecutor)? { get }
}

/// What a route answers.
public struct Reply: Sendable {
    public enum Body: Sendable {
        case empty
        case bytes([UInt8])
        /// Written piece by piece; each write waits until the client has taken enough of what came before.
        case stream(@Sendable (inout ReplyStream) async throws -> Void)
        /// The connection goes on as a websocket, until the function returns.
        case webSocket(WebSocketHandshake, @Sendable (WebSocketConnection) async -> Void)
    }

    public var status: HTTPResponse.Status
    public var contentType: String?
    public var headers: HTTPFields = [:]
    public var body: Body
    /// Keeps the memory of the response reserved until it is sent; long responses are encoded on its threads.
    public var work: (any ReplyWork)?
    /// The error that it reports, whatever the form of its body.
    private(set) var error: APIError?

    public init(_ status: HTTPResponse.Status, contentType: String? = nil, headers: HTTPFields = [:], body: Body = .empty) {
        self.status = status
        self.contentType = contentType
        self.headers = headers
        self.body = body
    }

    public static let json = "application/json; charset=UTF-8"
    static let plainText = "text/plain; charset=utf-8"

    /// Text for people: errors above all. Browsers must not guess another type, hence nosniff.
    public static func text(_ text: String, _ status: HTTPResponse.Status = .ok) -> Reply {
        Reply(status, contentType: plainText, headers: [.xContentTypeOptions: "nosniff"], body: .bytes(Array(text.utf8)))
    }

    public static func json(_ bytes: [UInt8], _ status: HTTPResponse.Status = .ok) -> Reply {
        Reply(status, contentType: json, body: .bytes(bytes))
    }

    /// Short answers in one piece with their length, long ones piece by piece as the client takes them.
    public static func pieces(_ response: some IteratorProtocol<[UInt8]> & Sendable) -> Reply {
        var pieces = response
        let first = pieces.next() ?? []
        guard let second = pieces.next() else { return .json(first) }
        let rest = pieces
        return Reply(
            .ok, contentType: QueryResponse.contentType,
            body: .stream { body in
                try await body.write(first)
                try await body.write(second)
                var rest = rest
                while let piece = rest.next() { try await body.write(piece) }
            })
    }

    /// What Go's mux says, and what Grafana looks for to see that a route is not there.
    public static let notFound = text("404 page not found\n", .notFound)
    public static let methodNotAllowed = Reply(.methodNotAllowed)

    /// The reply to a refused request. Clients that may try again learn when.
    public init(_ error: APIError) {
        self = .text(error.message, HTTPResponse.Status(code: error.status))
        if error.status == 429 || error.status == 503 { headers[.retryAfter] = "1" }
        if error.status == 405 { self = .methodNotAllowed }
        self.error = error
    }
}
