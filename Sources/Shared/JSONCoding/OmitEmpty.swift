/// A member that is left out when it is empty, 0 or false, and has that value when absent.
@propertyWrapper
public struct OmitEmpty<Value: Emptiable>: Codable {
    public var wrappedValue: Value

    public init(wrappedValue: Value) { self.wrappedValue = wrappedValue }
}

extension OmitEmpty: Equatable where Value: Equatable {}
extension OmitEmpty: Sendable where Value: Sendable {}

/// A type whose `init()` creates the value that ``OmitEmpty`` leaves out.
public protocol Emptiable: Codable {
    init()
    var isOmitted: Bool { get }
}

extension Emptiable where Self: Collection {
    public var isOmitted: Bool { isEmpty }
}

extension String: Emptiable {}
extension Array: Emptiable where Element: Codable {}
extension Dictionary: Emptiable where Key == String, Value: Codable {}

extension Bool: Emptiable {
    public var isOmitted: Bool { !self }
}

extension Int: Emptiable {
    public var isOmitted: Bool { self == 0 }
}

// Synthesized code prefers these overloads, in every file that imports this module.

extension KeyedDecodingContainer {
    public func decode<Value>(_ type: OmitEmpty<Value>.Type, forKey key: Key) throws
        -> OmitEmpty<Value>
    {
        OmitEmpty(wrappedValue: try decodeIfPresent(Value.self, forKey: key) ?? Value())
    }
}

extension KeyedEncodingContainer {
    public mutating func encode<Value>(_ member: OmitEmpty<Value>, forKey key: Key) throws {
        if !member.wrappedValue.isOmitted { try encode(member.wrappedValue, forKey: key) }
    }
}
