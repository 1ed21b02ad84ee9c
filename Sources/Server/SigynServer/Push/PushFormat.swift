import HTTPServer
import HTTPTypes
import LogModel
import LokiAPI
import ServerConfig

/// What a push body is, by the route it comes on.
enum PushFormat: Sendable {
    /// Protobuf, or either form of JSON.
    case loki
    case otlp
    /// Elasticsearch's, with the index of the URL.
    case bulk(index: String?)
    /// One document of Elasticsearch, with the index and ID of the URL.
    case document(index: String, identifier: String?)
    /// Text or JSON lines.
    case lines

    func decode(
        _ body: UnsafeRawBufferPointer, of request: RouteRequest, limits: TenantLimits, options: PushDecodeOptions, now: Timestamp,
        zones: LocalZones, tenant: String
    ) throws(APIError) -> DecodedPush {
        var options = options
        options.repairs = limits.validator.limits.repairEntries
        options.marksRepairs = limits.validator.limits.allowStructuredMetadata
        var push = try read(body, of: request, limits: limits, options: options, now: now)
        zones.apply(to: &push, tenant: tenant, limits: limits.validator.limits, now: now)
        return push
    }

    private func read(
        _ body: UnsafeRawBufferPointer, of request: RouteRequest, limits: TenantLimits, options: PushDecodeOptions, now: Timestamp
    ) throws(APIError) -> DecodedPush {
        let contentType = request.headers[.contentType]
        let encoding = request.headers[.contentEncoding]
        func lineRequest() throws(APIError) -> LineRequest {
            try LineRequest(query: request.query, contentEncoding: encoding, limits: limits.validator.limits, options: options, now: now)
        }
        switch self {
        case .loki: return try PushRequest.decode(body: body, contentType: contentType, contentEncoding: encoding, options: options)
        case .otlp:
            return try OTLPRequest.decode(
                body: body, contentType: contentType, contentEncoding: encoding, attributes: limits.attributes, now: now, options: options)
        case .bulk(let index): return try BulkRequest.decode(try lineRequest(), body: body, index: index)
        case .document(let index, let identifier):
            return try BulkRequest.decode(try lineRequest(), document: body, index: index, identifier: identifier)
        case .lines: return try lineRequest().decodeLines(body: body, contentType: contentType)
        }
    }
}
