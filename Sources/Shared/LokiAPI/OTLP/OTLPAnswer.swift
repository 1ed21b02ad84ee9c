import LogModel

/// What OTLP/HTTP answers (OTLP specification 1.x, "OTLP/HTTP Response").
public enum OTLPAnswer {
    /// The message `ExportLogsServiceResponse`, which is empty when everything is stored.
    public static func stored(_ encoding: OTLPEncoding) -> [UInt8] {
        switch encoding {
        case .protobuf: []
        case .json: JSONObject().closed
        }
    }

    /// The same for a request of which some records are refused: exporters do not send it again, and tell their operators why.
    ///
    ///     {"partialSuccess":{"rejectedLogRecords":"2","errorMessage":"entry for stream … has timestamp too old: …"}}
    public static func partlyStored(_ encoding: OTLPEncoding, rejected: Int, reason: APIError) -> [UInt8] {
        switch encoding {
        case .protobuf: return field(1, field(1, number: rejected) + field(2, Array(reason.message.utf8)))
        case .json:
            var object = JSONObject()
            object.object("partialSuccess") { partial in
                // protobuf's JSON writes numbers of 64 bits as strings.
                partial.string("rejectedLogRecords", "\(rejected)")
                partial.string("errorMessage", reason.message)
            }
            return object.closed
        }
    }

    /// The message `google.rpc.Status` of a refused request.
    public static func refused(_ encoding: OTLPEncoding, _ error: APIError) -> [UInt8] {
        switch encoding {
        case .protobuf: return field(1, number: code(error)) + field(2, Array(error.message.utf8))
        case .json:
            var object = JSONObject()
            object.int("code", code(error))
            object.string("message", error.message)
            return object.closed
        }
    }

    /// Exporters try again after 503, not after 500.
    public static func httpStatus(_ error: APIError) -> Int { error.status == 500 ? 503 : error.status }

    /// The `google.rpc.Code` that belongs to a status of HTTP (google/rpc/code.proto).
    ///
    /// A push that is too large is INVALID_ARGUMENT, because some exporters retry every RESOURCE_EXHAUSTED.
    package static func code(_ error: APIError) -> Int {
        switch httpStatus(error) {
        case 401: 16  // UNAUTHENTICATED
        case 403: 7  // PERMISSION_DENIED
        case 404: 5  // NOT_FOUND
        case 429: 8  // RESOURCE_EXHAUSTED
        case 499: 1  // CANCELLED
        case 501: 12  // UNIMPLEMENTED
        case 502, 503: 14  // UNAVAILABLE
        case 408, 504: 4  // DEADLINE_EXCEEDED
        case 400..<500: 3  // INVALID_ARGUMENT
        default: 2  // UNKNOWN
        }
    }

    package static func field(_ number: UInt64, number value: Int) -> [UInt8] {
        var out: [UInt8] = []
        Varint.append(number << 3, to: &out)
        Varint.append(UInt64(value), to: &out)
        return out
    }

    package static func field(_ number: UInt64, _ bytes: [UInt8]) -> [UInt8] {
        var out: [UInt8] = []
        Varint.append(number << 3 | 2, to: &out)
        Varint.append(UInt64(bytes.count), to: &out)
        return out + bytes
    }
}
