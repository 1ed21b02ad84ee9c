import LogModel
import LokiAPI

/// The outcome of a unary gRPC call.
public enum GRPCResponse: Sendable {
    case message([UInt8])
    /// The error's HTTP status selects the gRPC status.
    case failure(APIError, retryAfterSeconds: Int? = nil)

    /// The values of `grpc-encoding` that a request may have, besides `identity`.
    public static let encodings = ["gzip", "zstd"]

    private static let headers: [HTTP2Session.Header] = [
        ("content-type", "application/grpc"), ("grpc-accept-encoding", encodings.joined(separator: ",")),
    ]
    /// Errors of requests that are not gRPC. Their clients would take 200 for success.
    private static let httpStatuses = [405, 415]
    /// Clients drop trailers of more than 8 KiB, and with them the status. The text is sent twice, and encoded.
    private static let textBytesMax = 1000
    private static let retryInfoType = "type.googleapis.com/google.rpc.RetryInfo"

    public func send(on stream: Int32, of session: HTTP2Session) {
        switch self {
        case .message(let message):
            session.respond(
                on: stream, headers: [(":status", "200")] + Self.headers, body: GRPCFraming.framed(message),
                trailers: [("grpc-status", "0")])
        case .failure(let error, let seconds):
            let status = Self.httpStatuses.contains(error.status) ? error.status : 200
            session.respond(on: stream, headers: [(":status", "\(status)")] + Self.headers + Self.trailers(error, retryAfter: seconds))
        }
    }

    private static func trailers(_ error: APIError, retryAfter seconds: Int?) -> [HTTP2Session.Header] {
        let error = APIError(error.status, shortened(error.message))
        let trailers: [HTTP2Session.Header] = [
            ("grpc-status", "\(OTLPAnswer.code(error))"), ("grpc-message", PercentEncoding.encode(error.message)),
        ]
        guard let seconds else { return trailers }
        // google.rpc.RetryInfo holds a Duration, and is one of the details of a google.rpc.Status.
        let retryInfo = OTLPAnswer.field(1, OTLPAnswer.field(1, number: max(0, seconds)))
        let detail = OTLPAnswer.field(1, Array(retryInfoType.utf8)) + OTLPAnswer.field(2, retryInfo)
        let status = OTLPAnswer.refused(.protobuf, error) + OTLPAnswer.field(3, detail)
        // Python's exporter reads only the second.
        return trailers + [("grpc-status-details-bin", Base64.encoded(status)), ("google.rpc.retryinfo-bin", Base64.encoded(retryInfo))]
    }

    /// Removes a final newline. A character that is cut becomes U+FFFD.
    private static func shortened(_ text: String) -> String {
        let bytes = text.utf8.dropLast(text.utf8.last == UInt8(ascii: "\n") ? 1 : 0)
        return String(decoding: bytes.prefix(textBytesMax), as: UTF8.self) + (bytes.count > textBytesMax ? "..." : "")
    }
}
