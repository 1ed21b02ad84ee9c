import JSONCoding
import LogModel

/// `Codable` records within a document that is coded by hand, such as a journal entry.
extension JSONValue {
    /// Creates one object with the members of all parts, in the order of the parts.
    public init(record parts: any Encodable...) {
        self = .members(parts.flatMap { Self.encodedMembers(of: $0) })
    }

    public func record<Record: Decodable>(_ type: Record.Type) throws -> Record {
        try JSONCoder.decode(type, from: text)
    }

    private static func encodedMembers(of part: some Encodable) -> [(
        name: String, value: JSONValue
    )] {
        do { return try JSONValue(parsing: JSONCoder.text(of: part)).object ?? [] } catch {
            preconditionFailure("cannot parse an encoded \(type(of: part)): \(error)")
        }
    }
}
