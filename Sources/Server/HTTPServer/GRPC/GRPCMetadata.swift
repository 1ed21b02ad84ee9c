import GRPCWire
import HTTPTypes
import LokiAPI

/// The headers of a gRPC call, and the HTTP request that they stand for.
struct GRPCMetadata {
    /// HTTP/2 counts this much for each header, besides its name and value.
    private static let headerOverhead = 32

    private(set) var bytes = 0
    private var method = ""
    private var path = ""
    private var authority: String?
    private var contentType = ""
    private var encoding = "identity"
    private var fields = HTTPFields()

    /// Beyond `bytesMax`, headers are only counted.
    mutating func add(name: UnsafeRawBufferPointer, value: UnsafeRawBufferPointer, bytesMax: Int) {
        bytes += name.count + value.count + Self.headerOverhead
        if bytes > bytesMax { return }
        let name = String(decoding: name, as: UTF8.self)
        let value = String(decoding: value, as: UTF8.self)
        switch name {
        case ":method": method = value
        case ":path": path = value
        case ":authority", "host": authority = authority ?? value
        case "content-type": contentType = value
        case "grpc-encoding": encoding = value
        // The message's prefix decides these.
        case "content-length", "content-encoding": break
        default: if let name = HTTPField.Name(name) { fields.append(HTTPField(name: name, value: value)) }
        }
    }

    /// Returns the path of the route that serves the call.
    ///
    /// - Parameter routes: the path of a route for each gRPC method.
    func route(among routes: [String: String]) throws(APIError) -> String {
        guard ["application/grpc", "application/grpc+proto"].contains(contentType.prefix { $0 != ";" }.lowercased()) else {
            throw APIError(415, "invalid content type `\(contentType)`: expected application/grpc")
        }
        guard method == "POST" else { throw APIError(405, "invalid method `\(method)`: expected POST") }
        guard let route = routes[path] else {
            throw APIError(501, "unknown method `\(path)`: expected \(routes.keys.sorted().joined(separator: " or "))")
        }
        return route
    }

    /// Returns the request that posts the message to a route.
    func request(to route: String, prefix: GRPCFraming.Prefix) throws(APIError) -> HTTPRequest {
        var fields = fields
        fields[.contentType] = "application/x-protobuf"
        fields[.contentLength] = "\(prefix.length)"
        if prefix.isCompressed {
            guard GRPCResponse.encodings.contains(encoding) else {
                let expected = GRPCResponse.encodings.joined(separator: " or ")
                throw APIError(501, "invalid grpc-encoding `\(encoding)` for a compressed message: expected \(expected)")
            }
            fields[.contentEncoding] = encoding
        }
        return HTTPRequest(method: .post, scheme: nil, authority: authority, path: route, headerFields: fields)
    }
}
