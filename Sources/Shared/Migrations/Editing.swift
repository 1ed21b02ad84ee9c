import LogModel

/// Edits for migrations. They leave a value of another type as it is, for its decoder to reject.
extension JSONValue {
    typealias Members = [(name: String, value: JSONValue)]

    /// Replaces a member of an object in its place, or appends it.
    ///
    /// - Parameter value: nil removes the member.
    func setting(_ name: String, to value: JSONValue?) -> JSONValue {
        guard var members = object else { return self }
        let place = members.firstIndex { $0.name == name }
        members.removeAll { $0.name == name }
        if let value { members.insert((name, value), at: place ?? members.count) }
        return .members(members)
    }

    /// Converts each element of a member, and removes those that become nil.
    func converting(_ name: String, _ convert: (JSONValue) -> JSONValue?) -> JSONValue {
        guard let elements = self[name]?.array else { return self }
        return setting(name, to: .array(elements.compactMap(convert)))
    }
}

extension String {
    /// Compares bytes, because a combining character may follow the prefix.
    func rest(after prefix: String) -> String? {
        guard utf8.starts(with: prefix.utf8) else { return nil }
        return String(decoding: utf8.dropFirst(prefix.utf8.count), as: UTF8.self)
    }
}
