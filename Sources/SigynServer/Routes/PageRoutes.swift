import HTTPTypes

/// The page for browsers. Nothing in its files is secret: whoever may read logs is asked when the page asks for them.
enum PageRoutes {
    static let all = [
        Route("/", [.get, .head], .status, .always) { await file("index.html", $0) },
        Route("/ui/*", [.get, .head], .status, .always) { await file($0.name, $0) },
    ]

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
