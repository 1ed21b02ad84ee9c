import LogModel
import LokiAPI

/// The stored form (docs/format/series.md). It refers to the labels of its result instead of
/// repeating their values, so that erasing a result leaves no copy of them.
extension ResultSource {
    public init(_ json: JSONValue, relativeTo labels: Labels) throws(FormatError) {
        parts = []
        for part in try json.required("parts", \.array) {
            parts.append(try Part(part, relativeTo: labels))
        }
        age = try json.required("age", \.integer)
        isChecked = json["unchecked"] != .boolean(true)
    }

    public func json(relativeTo labels: Labels) -> JSONValue {
        var members: [(name: String, value: JSONValue)] = [
            ("parts", .array(parts.map { $0.json(relativeTo: labels) })),
            ("age", .number("\(age)")),
        ]
        if !isChecked { members.append(("unchecked", .boolean(true))) }
        return .members(members)
    }
}

extension ResultSource.Part {
    fileprivate init(_ json: JSONValue, relativeTo labels: Labels) throws(FormatError) {
        matchers = try json.required("matchers", \.matchers)
        if let names = try json.optional("without", \.names) {
            shared = .allBut(names)
        } else {
            shared = .only(try json.required("by", \.names))
        }
        let differing = try json.optional("labels", \.stringPairs) ?? []
        values = shared.filter(Labels(labels.pairs + differing))
        unconfirmed = try json.optional("unconfirmed", \.names) ?? []
    }

    fileprivate func json(relativeTo labels: Labels) -> JSONValue {
        var part = self
        // The value of a field is text of a line, which must not be copied.
        part.forget(names(differingFrom: labels).filter(unconfirmed.contains))
        var members: [(name: String, value: JSONValue)] = [("matchers", JSONValue(matchers))]
        switch part.shared {
        case .only(let names): members.append(("by", JSONValue(names)))
        case .allBut(let names): members.append(("without", JSONValue(names)))
        }
        let differing = part.names(differingFrom: labels).map {
            (name: $0, value: JSONValue.text(part.values[$0] ?? ""))
        }
        if !differing.isEmpty { members.append(("labels", .members(differing))) }
        if !part.unconfirmed.isEmpty {
            members.append(("unconfirmed", JSONValue(part.unconfirmed)))
        }
        return .members(members)
    }
}

extension JSONValue {
    /// Writes each matcher as `["env","!=","prod"]`.
    init(_ matchers: [Matcher]) {
        let triples = matchers.map { [$0.name, $0.operation.rawValue, $0.value] }
        self = .array(triples.map { JSONValue.array($0.map(JSONValue.text)) })
    }

    var matchers: [Matcher]? {
        let matchers = array?.compactMap { triple -> Matcher? in
            guard let name = triple[0]?.string, let value = triple[2]?.string,
                let operation = triple[1]?.string.flatMap(Matcher.Operation.init(rawValue:))
            else { return nil }
            return Matcher(name, operation, value)
        }
        return matchers?.count == array?.count ? matchers : nil
    }

    fileprivate init(_ names: Set<String>) { self = .array(names.sorted().map(JSONValue.text)) }

    fileprivate var names: Set<String>? {
        let names = array?.compactMap(\.string)
        return names?.count == array?.count ? names.map(Set.init) : nil
    }

    /// Returns the `source` of a stored alert or notice. Releases up to 0.7.0 have stored none.
    func resultSource(relativeTo labels: Labels) throws(FormatError) -> ResultSource? {
        guard let stored = self["source"] else { return nil }
        return try ResultSource(stored, relativeTo: labels)
    }
}

extension JSONObject {
    mutating func resultSource(_ source: ResultSource?, relativeTo labels: Labels) {
        if let source { raw("source", Array(source.json(relativeTo: labels).text.utf8)) }
    }
}
