import LogModel

/// The paths of the fields of JSON objects: for each field, the keys that lead to its value.
public struct KeyPaths: Sendable {
    /// Each key is followed by a zero byte.
    public let encoded: ByteTexts

    public init(encoded: ByteTexts) {
        self.encoded = encoded
    }

    public var count: Int { encoded.count }

    public subscript(field: Int) -> [[UInt8]] {
        encoded.bytes[encoded.range(field)].split(separator: 0, omittingEmptySubsequences: false).dropLast().map { Array($0) }
    }
}

/// How a query uses the value at a path, ordered by how much of the line it needs.
public enum KeyUse: Comparable, Sendable {
    case unread, read
    /// The keys alone do not determine the result, so the whole line is needed.
    case unknown
}
