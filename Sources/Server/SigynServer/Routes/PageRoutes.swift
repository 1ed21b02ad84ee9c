import HTTPServer
import HTTPTypes
import LogModel
import LokiAPI
import ServerConfig
import ServerSupport
import WorkScheduling

/// The page for browsers. Nothing in its files is secret: whoever may read logs is asked when the page asks for them.
enum PageRoutes {
    static let all = [
        Route("/", [.get, .head], .status, .always) { await file("index.html", $0) },
        Route("/ui/*", [.get, .head], .status, .always) { await file($0.name, $0) },
        Route("/ui/*/*", [.get, .head], .status, .always) { await file($0.names.joined(separator: "/"), $0) },
        Route("/explore", [.get, .head], .status, .always) { try explore($0) },
    ]

    /// Alerts link to Grafana's Explore page below `ruler.external_url`, as Loki's do. Where that address is this server's, the web UI shows the
    /// query.
    private static func explore(_ call: Call) throws -> Reply {
        guard call.server.loaded.config.server.page else { return .notFound }
        let state = Result { try JSONValue(parsing: call.form()["left"] ?? "") }
        guard case .success(let left) = state, let query = left["queries"]?[0]?["expr"]?.string else {
            return Reply(.found, headers: [.location: "./"])
        }
        return Reply(.found, headers: [.location: "./#/search?q=" + URLEscape.escaped(query)])
    }

    /// Whatever a log line says, the page runs no script but its own, and speaks with nobody but this server.
    private static let policy = [
        "default-src 'none'", "script-src 'self'", "style-src 'self'", "img-src 'self'", "connect-src 'self'", "base-uri 'none'",
        "form-action 'none'", "frame-ancestors 'none'", "require-trusted-types-for 'script'", "trusted-types 'none'",
    ].joined(separator: "; ")

    private static func file(_ name: String, _ call: Call) async -> Reply {
        guard call.server.loaded.config.server.page, let file = await call.server.page.file(name) else { return .notFound }
        var headers: HTTPFields = [
            .cacheControl: "no-cache", .eTag: file.tag, .contentSecurityPolicy: policy, .xContentTypeOptions: "nosniff",
        ]
        headers[HTTPField.Name("Referrer-Policy")!] = "no-referrer"
        if call.request.headers[.ifNoneMatch]?.contains(file.tag) == true { return Reply(.notModified, headers: headers) }
        headers[.vary] = "Accept-Encoding"
        guard Compression.accepts(call.request.headers[.acceptEncoding]) else {
            return Reply(.ok, contentType: file.type, headers: headers, body: .bytes(file.bytes))
        }
        headers[.contentEncoding] = "gzip"
        return Reply(.ok, contentType: file.type, headers: headers, body: .bytes(file.packed))
    }
}
