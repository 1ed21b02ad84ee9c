/// The two forms of OTLP/HTTP's messages. An answer has that of its request.
public enum OTLPEncoding: Sendable, CaseIterable {
    case protobuf, json

    /// - Throws: 400 for a content type that is none of OTLP's.
    public init(contentType: String?) throws(APIError) {
        switch MediaType.parse(contentType ?? "") {
        case .success("application/json"): self = .json
        case .success("application/x-protobuf"): self = .protobuf
        case .success(let media):
            throw APIError(400, "content type: \(media) is not supported; send application/x-protobuf or application/json")
        case .failure(let problem): throw APIError(400, problem.message)
        }
    }

    public var contentType: String {
        switch self {
        case .protobuf: "application/x-protobuf"
        case .json: "application/json"
        }
    }
}
