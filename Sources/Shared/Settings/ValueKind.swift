/// Why a text is not a value of its kind. The reader adds the key and the place.
public enum InvalidValue: Error, Equatable {
    case unexpected(String, expected: String)
    /// The rest of a sentence that begins with the key.
    case other(String)
}

/// Parses and prints the values of one type of setting. Values travel as items: a list has any number, all others have one.
public struct ValueKind<Value>: Sendable {
    /// The type in the reference.
    public let name: String
    public var isList = false
    /// Whether printed items need quotes in YAML.
    public var isQuoted = false
    public let parse: @Sendable ([String]) throws(InvalidValue) -> Value
    public let items: @Sendable (Value) -> [String]
}

extension ValueKind {
    /// A single value. Where `parse` returns nil, the error says what is `expected`.
    public init(
        _ name: String, expected: String = "", isQuoted: Bool = false,
        parse: @escaping @Sendable (String) throws(InvalidValue) -> Value?, text: @escaping @Sendable (Value) -> String = { "\($0)" }
    ) {
        self.name = name
        self.isQuoted = isQuoted
        self.parse = { items throws(InvalidValue) in
            guard let value = try parse(items.joined()) else { throw .unexpected(items.joined(), expected: expected) }
            return value
        }
        items = { [text($0)] }
    }

    public var list: ValueKind<[Value]> {
        ValueKind<[Value]>(
            name: "list of \(name)s", isList: true, isQuoted: isQuoted,
            parse: { items throws(InvalidValue) in try items.map { item throws(InvalidValue) in try parse([item]) } },
            items: { $0.flatMap(items) })
    }

    /// The same spellings for a value that is stored in another type or unit. Where `back` returns nil, nothing is printed.
    public func map<Stored>(
        _ convert: @escaping @Sendable (Value) -> Stored, back: @escaping @Sendable (Stored) -> Value?
    ) -> ValueKind<Stored> {
        ValueKind<Stored>(
            name: name, isList: isList, isQuoted: isQuoted, parse: { items throws(InvalidValue) in convert(try parse(items)) },
            items: { back($0).map(items) ?? [] })
    }

    /// Rejects the values for which `problem` returns an error. It also gets the text as it was written.
    public func validated(_ problem: @escaping @Sendable (Value, String) -> InvalidValue?) -> ValueKind {
        ValueKind(
            name: name, isList: isList, isQuoted: isQuoted,
            parse: { items throws(InvalidValue) in
                let value = try parse(items)
                if let problem = problem(value, items.joined(separator: ",")) { throw problem }
                return value
            }, items: items)
    }
}
