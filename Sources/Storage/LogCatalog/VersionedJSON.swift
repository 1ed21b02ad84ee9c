import JSONCoding
import LogModel

/// A JSON object whose first member, `v`, is the version of the others.
public enum VersionedJSON {
    private struct Header: Codable {
        let version: Int

        private enum CodingKeys: String, CodingKey { case version = "v" }
    }

    public static func encode(_ record: some Encodable, version: Int) -> JSONValue {
        JSONValue(record: Header(version: version), record)
    }

    /// - Throws: ``FormatError`` for another version, and `DecodingError` for invalid members.
    public static func decode<Record: Decodable>(
        _ type: Record.Type, version: Int, from bytes: [UInt8]
    ) throws -> Record {
        let stored = try JSONCoder.decode(Header.self, from: bytes).version
        guard stored == version else { throw FormatError(.unknownVersion(stored), at: 0) }
        return try JSONCoder.decode(type, from: bytes)
    }
}

/// Versioned records with a checksum.
extension ChecksummedJSON {
    public static func encode(_ record: some Encodable, version: Int) -> [UInt8] {
        encode(VersionedJSON.encode(record, version: version))
    }

    public static func decode<Record: Decodable>(
        _ type: Record.Type, version: Int, from bytes: [UInt8]
    ) throws -> Record {
        guard isIntact(bytes) else { throw FormatError(.invalid("checksum mismatch"), at: 0) }
        return try VersionedJSON.decode(type, version: version, from: bytes)
    }
}
