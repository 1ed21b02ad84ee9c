/// A type with an empty value: 0, false, or no elements.
public protocol Emptiable: Codable, Equatable {
    init()
}

extension Int: Emptiable {}
extension Bool: Emptiable {}
extension Array: Emptiable where Element: Codable & Equatable {}

/// A member that is omitted if it is empty, and read as empty if it is missing.
@propertyWrapper
public struct OmitEmpty<Value: Emptiable & Sendable>: Codable, Sendable {
    public var wrappedValue: Value

    public init(wrappedValue: Value) { self.wrappedValue = wrappedValue }
}

// Synthesized conformances call these overloads instead of the wrapper's own coding.
extension KeyedEncodingContainer {
    mutating func encode<Value>(_ member: OmitEmpty<Value>, forKey key: Key) throws {
        if member.wrappedValue != Value() { try encode(member.wrappedValue, forKey: key) }
    }
}

extension KeyedDecodingContainer {
    func decode<Value>(_: OmitEmpty<Value>.Type, forKey key: Key) throws -> OmitEmpty<Value> {
        OmitEmpty(wrappedValue: try decodeIfPresent(Value.self, forKey: key) ?? Value())
    }
}
