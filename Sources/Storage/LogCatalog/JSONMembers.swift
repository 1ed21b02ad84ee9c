import LogModel

/// Members of a JSON object, one after the other.
public struct JSONMembers {
    private var members: [(name: String, value: JSONValue)] = []

    public init() {}

    public var value: JSONValue { .members(members) }

    public mutating func set(_ name: String, _ value: JSONValue) { members.append((name, value)) }
    public mutating func set(_ name: String, _ number: some BinaryInteger) { set(name, .number("\(number)")) }
    /// An empty list is left out.
    public mutating func set(_ name: String, _ values: [JSONValue]) { if !values.isEmpty { set(name, .array(values)) } }
}

extension JSONValue {
    public var unsigned: UInt64? { if case .number(let text) = self { UInt64(text) } else { nil } }

    /// The elements of a member; none where it is not there, nil where one is not what it should be.
    public func list<T>(_ name: String, _ element: (JSONValue) -> T?) -> [T]? {
        let values = self[name]?.array ?? []
        let read = values.compactMap(element)
        return read.count == values.count ? read : nil
    }
}

/// A JSON object whose last member, `crc`, is the CRC-32C of all bytes before that member's comma.
public enum ChecksummedJSON {
    /// - Parameter object: has at least one member.
    public static func encode(_ object: JSONValue) -> [UInt8] {
        let body = Array(object.text.utf8.dropLast())
        return body + suffix(for: body)
    }

    public static func isIntact(_ text: [UInt8]) -> Bool {
        let count = suffix(for: []).count
        return !Safeguard.checksums.isEnabled || text.suffix(count).elementsEqual(suffix(for: Array(text.dropLast(count))))
    }

    private static func suffix(for body: [UInt8]) -> [UInt8] {
        let digits = String(CRC32C.checksum(body), radix: 16)
        return Array((",\"crc\":\"" + String(repeating: "0", count: 8 - digits.count) + digits + "\"}").utf8)
    }
}
