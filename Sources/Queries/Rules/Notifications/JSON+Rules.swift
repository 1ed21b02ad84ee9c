import LogModel

extension JSONValue {
    func required<T>(_ name: String, _ read: (JSONValue) -> T?) throws(FormatError) -> T {
        guard let value = self[name].flatMap(read) else {
            throw FormatError(.invalid("\"\(name)\" is missing or invalid"), at: 0)
        }
        return value
    }

    /// Returns nil if the member is missing. An invalid one is an error.
    func optional<T>(_ name: String, _ read: (JSONValue) -> T?) throws(FormatError) -> T? {
        guard self[name] != nil else { return nil }
        return try required(name, read)
    }

    /// Returns the elements of an array that is left out when it is empty.
    func elements(_ name: String) throws(FormatError) -> [JSONValue] {
        try optional(name, \.array) ?? []
    }

    func pairs(_ name: String) throws(FormatError) -> [Label] { try required(name, \.stringPairs) }

    /// Nil unless this is an object of strings.
    var stringPairs: [Label]? {
        let pairs = object?.compactMap { name, value in value.string.map { Label(name, $0) } }
        return pairs?.count == object?.count ? pairs : nil
    }
}
