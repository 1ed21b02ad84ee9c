import HTTPTypes
import NIOHTTP1

extension HTTPRequest {
    /// Nil: the method is no word of HTTP. `Host` is the authority, and none of the fields.
    init?(_ head: HTTPRequestHead) {
        guard let method = Method(head.method.rawValue) else { return nil }
        var fields = HTTPFields()
        fields.reserveCapacity(head.headers.count)
        var authority: String?
        for (name, value) in head.headers {
            if authority == nil && name.lowercased() == "host" {
                authority = value
            } else if let name = HTTPField.Name(name) {
                fields.append(HTTPField(name: name, value: value))
            }
        }
        self.init(method: method, scheme: nil, authority: authority, path: Self.path(head.uri), headerFields: fields)
    }

    /// `http://host/path?query`, as proxies write it, names the path too.
    private static func path(_ target: String) -> String {
        if target.hasPrefix("/") { return target }
        let behind = target.drop { $0 != ":" }
        guard behind.hasPrefix("://") else { return target }
        let path = behind.dropFirst(3).drop { $0 != "/" && $0 != "?" }
        return path.hasPrefix("/") ? String(path) : "/" + path
    }
}

extension HTTPResponseHead {
    init(_ head: HTTPResponse) {
        self.init(
            version: .http1_1, status: HTTPResponseStatus(statusCode: head.status.code, reasonPhrase: head.status.reasonPhrase),
            headers: HTTPHeaders(head.headerFields.map { ($0.name.rawName, $0.value) }))
    }
}
