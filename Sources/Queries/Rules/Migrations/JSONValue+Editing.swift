import LogModel

/// Edits for migrations. They leave a value of another type as it is, for its decoder to reject.
extension JSONValue {
    /// - Parameter value: nil removes the member.
    func withMember(_ name: String, _ value: JSONValue?) -> JSONValue {
        guard let members = object else { return self }
        let others = members.filter { $0.name != name }
        return .members(others + (value.map { [(name: name, value: $0)] } ?? []))
    }

    func withElements(of name: String, _ convert: (JSONValue) -> JSONValue?) -> JSONValue {
        guard let elements = self[name]?.array else { return self }
        return withMember(name, .array(elements.compactMap(convert)))
    }
}
