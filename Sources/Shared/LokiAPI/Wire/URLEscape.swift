import LogModel

/// Percent escapes of URLs and forms; in both, `+` stands for a space.
public enum URLEscape {
    /// - Throws: 400 `invalid URL escape "%ZZ"`, quoting the escape. Bytes that are no UTF-8 become U+FFFD.
    /// - Parameter plusIsSpace: so it is in queries and forms; in a path a `+` is a `+`.
    public static func unescaped(_ bytes: Slice<UnsafeRawBufferPointer>, plusIsSpace: Bool = true) throws(APIError) -> String {
        var out: [UInt8] = []
        out.reserveCapacity(bytes.count)
        if let invalid = PercentEncoding.decode(UnsafeRawBufferPointer(rebasing: bytes), plusIsSpace: plusIsSpace, to: &out) {
            throw APIError(400, "invalid URL escape \"\(String(decoding: invalid, as: UTF8.self))\"")
        }
        return String(decoding: out, as: UTF8.self)
    }

    /// One part of a path.
    public static func unescaped(path part: Substring) throws(APIError) -> String {
        try Array(part.utf8).withBytes { (bytes) throws(APIError) in try unescaped(bytes[...], plusIsSpace: false) }
    }

    /// Escapes all but letters, digits and `-_.~`, so that the result may stand in a path or a query.
    public static func escaped(_ text: String) -> String { PercentEncoding.encode(text) }
}
