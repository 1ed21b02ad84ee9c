import JSONCoding

/// The body of one of Sigyn's own routes (docs/reference/http-api.md). Each property is a member of
/// the same name, unless ``keys`` says otherwise.
///
/// Decoding ignores default values, so a new member must be optional or ``OmitEmpty``: logq also
/// reads the previous release.
public protocol APIResponse: Codable, Sendable {
    static var keys: JSONCoder.Keys { get }
}

extension APIResponse {
    public static var keys: JSONCoder.Keys { .verbatim }

    /// Replaces invalid UTF-8, which the decoder rejects.
    public init(json: [UInt8]) throws {
        let text = String(decoding: json, as: UTF8.self)
        self = try JSONCoder.decode(Self.self, from: Array(text.utf8), keys: Self.keys)
    }

    public func json() throws -> [UInt8] { try JSONCoder.encode(self, keys: Self.keys) }
}
