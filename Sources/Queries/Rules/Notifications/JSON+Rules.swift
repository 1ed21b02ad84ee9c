import LogModel

extension JSONValue {
    func required<T>(_ name: String, _ read: (JSONValue) -> T?) throws(FormatError) -> T {
        guard let value = self[name].flatMap(read) else { throw FormatError(.invalid("\"\(name)\" is missing or invalid"), at: 0) }
        return value
    }

    func pairs(_ name: String) throws(FormatError) -> [Label] { try required(name, \.object).map { Label($0.name, $0.value.string ?? "") } }
}
