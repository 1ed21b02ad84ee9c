extension JSONCoder {
    /// Encodes a record. It has no floating-point numbers, so its encoding cannot fail.
    public static func text(of record: some Encodable) -> String {
        do { return String(decoding: try encode(record), as: UTF8.self) } catch {
            preconditionFailure("cannot encode \(type(of: record)): \(error)")
        }
    }

    public static func decode<Value: Decodable>(_ type: Value.Type, from text: String) throws
        -> Value
    {
        try decode(type, from: Array(text.utf8))
    }
}
