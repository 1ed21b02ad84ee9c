import HTTPTypes
import LokiAPI
import NIOCore
import NIOHTTP1
import ServerSupport

/// One request as the routes see it.
public struct RouteRequest: Sendable {
    public let method: HTTPRequest.Method
    /// The header `Host`: the address the client used, unless a proxy put another there.
    public let host: String?
    /// As sent, before the `?`, percent-encoded.
    public let path: String
    /// As sent, behind the `?`.
    public let query: String
    public let headers: HTTPFields
    let body: RequestBody

    init(_ request: HTTPRequest, body: RequestBody) {
        let target = request.path ?? "/"
        let mark = target.firstIndex(of: "?") ?? target.endIndex
        path = String(target[..<mark])
        query = mark == target.endIndex ? "" : String(target[target.index(after: mark)...])
        method = request.method
        host = request.authority
        var headers = request.headerFields
        let types = headers[values: .contentType]
        if let first = types.first, types.count > 1 || first.contains(",") { headers[.contentType] = Self.single(first) }
        ProtocolHeaders.unpack(into: &headers)
        self.headers = headers
        self.body = body
    }

    /// Of a type that comes twice the first counts, as in Go's servers; a proxy may have joined the two with a comma.
    private static func single(_ type: String) -> String {
        let parts = type.split(separator: ",")
        let names = Set(parts.map { part in part.prefix { $0 != ";" }.filter { $0 != " " }.lowercased() })
        return names.count == 1 ? String(parts[0]) : type
    }

    /// What stands between the slashes, percent-decoded: `%70ush` is `push`, and `a%2Fb` one part.
    ///
    /// - Throws: ``APIError`` 400 `invalid URL escape "%ZZ"`.
    public func pathParts() throws(APIError) -> [String] {
        var parts: [String] = []
        for part in path.split(separator: "/", omittingEmptySubsequences: false) {
            parts.append(part.utf8.contains(UInt8(ascii: "%")) ? try URLEscape.unescaped(path: part) : String(part))
        }
        return parts
    }

    public func header(_ name: String) -> String? {
        HTTPField.Name(name).flatMap { headers[$0] }
    }

    /// The body as one buffer.
    ///
    /// - Parameters:
    ///   - reserve: told of every byte before it is kept; what it throws ends the reading.
    ///   - setting: what moves the limit, for the refusal.
    /// - Throws: ``APIError`` 413 when it is larger than `limit`, 400 when it is no HTTP, 499 when the client goes away before its end.
    public func collect(
        upTo limit: Int, setting: BoundMetrics.Bound = .formBody, bounds: BoundMetrics? = nil,
        reserve: (Int) throws(APIError) -> Void = { _ in }
    ) async throws -> ByteBuffer {
        let announced = headers[.contentLength].flatMap { UInt64($0) }.map { Int(clamping: $0) }
        if let announced, announced > limit { throw Self.tooLarge(limit, setting, bounds) }
        var collected = ByteBuffer()
        // Reserved as announced, but not on the word of the client alone.
        collected.reserveCapacity(min(announced ?? 0, 8 << 20))
        do {
            for try await var chunk in body {
                try reserve(chunk.readableBytes)
                if collected.readableBytes + chunk.readableBytes > limit { throw Self.tooLarge(limit, setting, bounds) }
                collected.writeBuffer(&chunk)
            }
        } catch let error as APIError {
            throw error
        } catch let error as HTTPParserError where error != .invalidEOFState {
            throw APIError(400, "invalid HTTP request body: \(error)")
        } catch { throw Self.cutOff(collected, announced) }
        // A body that was cut off may end like a whole one.
        if let announced, announced != collected.readableBytes { throw Self.cutOff(collected, announced) }
        return collected
    }

    /// Nobody reads it: it is for the metrics and the log.
    private static func cutOff(_ collected: ByteBuffer, _ announced: Int?) -> APIError {
        let all = announced.map { " of \($0)" } ?? ""
        return APIError(499, "the client disconnected after \(collected.readableBytes)\(all) bytes of the request body")
    }

    private static func tooLarge(_ limit: Int, _ setting: BoundMetrics.Bound, _ bounds: BoundMetrics?) -> APIError {
        bounds?.refused(setting)
        return APIError(413, "request body too large: the limit is \(limit) bytes (\(setting.rawValue)); send smaller ones")
    }

    /// Whether the body holds parameters.
    public var hasForm: Bool { method != .get && FormValues.isForm(contentType: headers[.contentType]) }
}
