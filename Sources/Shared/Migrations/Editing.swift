import LogModel

extension JSONValue {
    typealias Members = [(name: String, value: JSONValue)]

    /// Replaces a member of an object in its place, or appends it.
    func setting(_ name: String, to value: JSONValue) -> JSONValue {
        guard var members = object else { return self }
        if let place = members.firstIndex(where: { $0.name == name }) {
            members[place].value = value
        } else {
            members.append((name, value))
        }
        return .members(members)
    }
}

extension String {
    /// Compares bytes, because a combining character may follow the prefix.
    func rest(after prefix: String) -> String? {
        guard utf8.starts(with: prefix.utf8) else { return nil }
        return String(decoding: utf8.dropFirst(prefix.utf8.count), as: UTF8.self)
    }
}
