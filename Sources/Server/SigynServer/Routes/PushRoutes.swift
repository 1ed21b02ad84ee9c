import HTTPServer
import HTTPTypes
import LogModel
import LokiAPI
import TenantData
import WorkScheduling

/// Where lines come in.
enum PushRoutes {
    static let all =
        [
            Route("/loki/api/v1/push", [.post], .push) { try await push($0, .loki) }.reportingErrors { error, _ in rejection(error) },
            Route("/api/prom/push", [.post], .push) { try await push($0, .loki) }.reportingErrors { error, _ in rejection(error) },
            Route("/otlp/v1/logs", [.post], .push) { try await otlp($0) }.reportingErrors { otlpRejection($0, $1) },
            Route("/sigyn/api/v1/push", [.post], .push) { try await push($0, .lines) }.reportingErrors { error, _ in rejection(error) },
        ] + ElasticsearchRoutes.all

    private typealias QuotaExceeded = IngestionLedger.QuotaExceeded

    private static let quotaHeader = HTTPField.Name("X-Sigyn-Quota")!
    private static let briefBytesMax = 4 << 10

    /// Whether a push is decoded in some microseconds. A body with a content encoding may be a thousand times larger than it looks.
    static func isBrief(_ request: RouteRequest, bodyBytes: Int) -> Bool {
        bodyBytes <= briefBytesMax && request.headers[.contentEncoding] == nil
    }

    /// Passes a request through the intake.
    ///
    /// - Parameter form: the protocol's response to an exceeded quota.
    static func store(
        _ call: Call, _ format: PushFormat, rejection form: (APIError) -> Reply, respond: (PushOutcome) throws -> Reply
    ) async throws -> Reply {
        let intake = try call.ready().intake
        let tenant = try call.tenant()
        do {
            return try respond(await intake.push(call.request, body: call.body, tenant: tenant, by: call.scope.identity, format: format))
        } catch let quota as QuotaExceeded {
            return try rejection(quota, call, as: form)
        }
    }

    /// 204 only when everything is durable.
    private static func push(_ call: Call, _ format: PushFormat) async throws -> Reply {
        try await store(call, format, rejection: rejection) { try $0.partialRefusal().map { rejection($0.error) } ?? Reply(.noContent) }
    }

    /// A retry before the quota resets is in vain, unless the operator raises it.
    private static func rejection(_ quota: QuotaExceeded, _ call: Call, as form: (APIError) -> Reply) throws -> Reply {
        let message =
            "daily ingestion quota exceeded for tenant `\(quota.tenant)`: \(quota.usedBytes) of \(quota.quota) bytes used "
            + "(limits.daily_ingestion_quota); it resets at \(RFC3339.text(quota.resets))"
        var reply = form(APIError(429, message))
        let seconds = max(0, quota.resets - (try call.ready().clock.now())) / .nanosecondsPerSecond + 1
        reply.headers[.retryAfter] = "\(seconds)"
        reply.headers[quotaHeader] = "daily"
        return reply
    }

    /// Errors of pushes end with a newline, those of queries do not: so Loki's clients know them.
    private static func rejection(_ error: APIError) -> Reply {
        Reply(error.message.hasSuffix("\n") ? error : APIError(error.status, error.message + "\n"))
    }

    private static func otlp(_ call: Call) async throws -> Reply {
        let encoding = encoding(of: call.request)
        let rejection = { otlpRejection($0, call.request) }
        return try await store(call, .otlp, rejection: rejection) { outcome in
            let body = try outcome.partialRefusal().map { OTLPAnswer.partlyStored(encoding, rejected: $0.entries, reason: $0.error) }
            return Reply(.ok, contentType: encoding.contentType, body: .bytes(body ?? OTLPAnswer.stored(encoding)))
        }
    }

    /// Exporters read errors in the encoding of their request.
    private static func otlpRejection(_ error: APIError, _ request: RouteRequest) -> Reply {
        var reply = Reply(APIError(OTLPAnswer.httpStatus(error), error.message))
        reply.contentType = encoding(of: request).contentType
        reply.body = .bytes(OTLPAnswer.refused(encoding(of: request), error))
        return reply
    }

    private static func encoding(of request: RouteRequest) -> OTLPEncoding {
        (try? OTLPEncoding(contentType: request.headers[.contentType])) ?? .protobuf
    }
}
