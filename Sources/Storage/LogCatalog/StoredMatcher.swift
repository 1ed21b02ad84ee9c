import LogModel

/// A matcher in a record: the array of its name, operator and value.
public struct StoredMatcher: Codable {
    public let matcher: Matcher

    public init(_ matcher: Matcher) { self.matcher = matcher }

    public init(from decoder: any Decoder) throws {
        let parts = try [String](from: decoder)
        guard parts.count >= 3, let operation = Matcher.Operation(rawValue: parts[1]) else {
            throw FormatError(.invalid("expected a matcher's name, operator and value"), at: 0)
        }
        matcher = Matcher(parts[0], operation, parts[2])
    }

    public func encode(to encoder: any Encoder) throws {
        try [matcher.name, matcher.operation.rawValue, matcher.value].encode(to: encoder)
    }
}
