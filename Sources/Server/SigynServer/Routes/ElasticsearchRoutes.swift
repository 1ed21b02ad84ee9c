import HTTPServer
import HTTPTypes
import LogModel
import LokiAPI
import WorkScheduling

/// Elasticsearch's `_bulk` and `_doc`, and the requests that its clients make before they send anything.
///
/// Indices, templates, policies and pipelines do not exist here. Each is reported as present, so that no client tries to set it up.
enum ElasticsearchRoutes {
    static let all = bulkRoutes + documentRoutes + setupRoutes

    private static let prefix = "/elasticsearch"
    /// Clients of 8.x and 9.x accept it, and no longer send mapping types.
    private static let version = "8.19.0"
    private static let product = HTTPField.Name("X-Elastic-Product")!

    /// Fluent Bit adds a slash if it names a pipeline, and older clients put a mapping type after the index.
    private static let bulkRoutes = ["/_bulk", "/_bulk/", "/*/_bulk", "/*/_bulk/", "/*/*/_bulk"].map { path in
        Route(prefix + path, [.post, .put], .push) { try await bulk($0) }.reportingErrors { error, _ in rejection(error) }
    }

    private static let documentRoutes = ["/*/_doc", "/*/_doc/", "/*/_doc/*", "/*/_create/*"].map { path in
        Route(prefix + path, [.post, .put], .push) { try await document($0) }.reportingErrors { error, _ in rejection(error) }
    }

    /// Last, because the first route that matches is used.
    private static let setupRoutes = ["", "/", "/*", "/*/*", "/*/*/*"].map { path in
        Route(prefix + path, [.get, .head, .put, .post], .status, .open) { setup($0.request.method, $0.names) }
    }

    private static let root =
        #"{"name":"sigyn","cluster_name":"sigyn","cluster_uuid":"sigyn","#
        + #""version":{"number":"\#(version)","build_flavor":"default"},"tagline":"You Know, for Search"}"#

    private static let facts = [
        "": root,
        "_license": #"{"license":{"uid":"sigyn","type":"basic","mode":"basic","status":"active"}}"#,
        "_xpack": #"{"license":{"type":"basic","status":"active"},"features":{"ilm":{"available":false,"enabled":false}}}"#,
        "_cluster/health": #"{"cluster_name":"sigyn","status":"green","timed_out":false}"#,
    ]

    private static let definitions: Set = [
        "_ilm/policy", "_index_template", "_component_template", "_template", "_data_stream", "_ingest/pipeline", "_alias",
    ]

    static let unsupported = APIError(404, "this request of Elasticsearch's API is not supported: send documents to \(prefix)/_bulk")

    /// Whether a request that got 404 may have carried documents, also if its sender lacks the prefix.
    static func mayCarryDocuments(_ request: RouteRequest) -> Bool {
        guard request.method == .post || request.method == .put else { return false }
        return request.path.hasPrefix(prefix) || request.path.split(separator: "/").contains { $0 == "_bulk" || $0 == "_doc" }
    }

    /// Acknowledges a definition without storing it. Any other request is rejected, because it may carry a document.
    private static func setup(_ method: HTTPRequest.Method, _ names: [String]) -> Reply {
        let isRead = method == .get || method == .head
        if isRead, let fact = facts[names.joined(separator: "/")] { return reply(Array(fact.utf8)) }
        let isIndex = names.count == 1 && !names[0].hasPrefix("_") && method != .post
        guard isIndex || definitions.contains(names.dropLast().joined(separator: "/")) else {
            return rejection(unsupported)
        }
        return reply(Array((isRead ? "{}" : #"{"acknowledged":true}"#).utf8))
    }

    /// 200 with a status for each item; 201 means durable.
    private static func bulk(_ call: Call) async throws -> Reply {
        let start = ContinuousClock.now
        let now = try call.ready().clock.now()
        return try await PushRoutes.store(call, .bulk(index: call.names.first), rejection: rejection) { outcome in
            let milliseconds = Int((ContinuousClock.now - start) / .milliseconds(1))
            let items = outcome.items ?? PushItems()
            let isFluentBit = call.request.headers[.userAgent]?.lowercased().hasPrefix("fluent-bit") == true
            let body = BulkResponse.items(
                items, rejections: outcome.rejections, milliseconds: milliseconds, firstIdentifier: now, isBrief: isFluentBit)
            return reply(body)
        }
    }

    /// The status is that of the one item.
    private static func document(_ call: Call) async throws -> Reply {
        let now = try call.ready().clock.now()
        let format = PushFormat.document(index: call.names[0], identifier: call.names.dropFirst().first)
        return try await PushRoutes.store(call, format, rejection: rejection) { outcome in
            guard let items = outcome.items else { preconditionFailure("a document has no item") }
            let (status, body) = BulkResponse.document(items, rejections: outcome.rejections, identifier: now)
            return reply(body, status: HTTPResponse.Status(code: status))
        }
    }

    private static func reply(_ json: [UInt8], status: HTTPResponse.Status = .ok) -> Reply {
        Reply(status, contentType: "application/json", headers: [product: "Elasticsearch"], body: .bytes(json))
    }

    private static func rejection(_ error: APIError) -> Reply {
        var reply = Reply(error)
        reply.contentType = "application/json"
        reply.headers[product] = "Elasticsearch"
        reply.body = .bytes(BulkResponse.error(error))
        return reply
    }
}
