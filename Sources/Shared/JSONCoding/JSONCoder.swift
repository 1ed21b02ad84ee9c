import FoundationEssentials

/// Codes catalog records and Sigyn's own responses.
public enum JSONCoder {
    /// How the name of a property becomes the name of a member.
    public enum Keys: Sendable {
        /// For records: `lastUse` is the member `last_use`.
        case snakeCase
        /// For responses.
        case verbatim
    }

    /// Members are sorted, so equal values have equal bytes.
    public static func encode(_ value: some Encodable, keys: Keys = .snakeCase) throws -> [UInt8] {
        let encoder = JSONEncoder()
        if keys == .snakeCase { encoder.keyEncodingStrategy = .convertToSnakeCase }
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        return Array(try encoder.encode(value))
    }

    public static func decode<Value: Decodable>(
        _ type: Value.Type, from bytes: [UInt8], keys: Keys = .snakeCase
    ) throws -> Value {
        let decoder = JSONDecoder()
        if keys == .snakeCase { decoder.keyDecodingStrategy = .convertFromSnakeCase }
        return try decoder.decode(type, from: Data(bytes))
    }
}
