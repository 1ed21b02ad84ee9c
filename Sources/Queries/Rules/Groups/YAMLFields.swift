import LogModel
import Yams

/// The keys of one YAML mapping while it is read, with `<<` resolved; what nobody asks for is left over.
struct YAMLFields {
    /// Merged mappings may name each other again and again.
    private static let keysMax = 10_000

    private(set) var fields: [String: (value: Node, line: Int?)] = [:]
    let line: Int?

    /// - Parameter what: the thing that the mapping is, for the mistake.
    init(_ node: Node, _ what: String) throws(RuleMistake) {
        guard case .mapping(let mapping) = node else {
            throw .undecodable("\(what) must be a mapping, such as `name: orders`", line: node.mark?.line)
        }
        line = node.mark?.line
        guard mapping.count < Self.keysMax else { throw .undecodable("a mapping has more than \(Self.keysMax) keys", line: line) }
        for (key, value) in mapping {
            guard case .scalar(let name) = key else { throw .undecodable("a key must be a string", line: key.mark?.line) }
            if name.string == "<<", name.style == .plain { throw .undecodable("`<<` expects a mapping", line: value.mark?.line) }
            guard fields.updateValue((value, key.mark?.line), forKey: name.string) == nil else {
                throw .undecodable("duplicate key `\(name.string)`", line: key.mark?.line)
            }
        }
    }

    /// Keys that nobody has asked for, by their lines.
    var unread: [(key: String, line: Int?)] { fields.map { ($0.key, $0.value.line) }.sorted { ($0.1 ?? 0, $0.0) < ($1.1 ?? 0, $1.0) } }

    /// Nil where the key is missing, or has no value.
    mutating func take(_ key: String) -> (value: Node, line: Int?)? {
        guard let field = fields.removeValue(forKey: key) else { return nil }
        if case .scalar(let scalar) = field.value, scalar.style == .plain, ["", "~", "null", "Null", "NULL"].contains(scalar.string) {
            return nil
        }
        return field
    }

    /// Returns whether the key has this value, and leaves any other unread.
    mutating func take(_ key: String, ifEqualTo word: String) -> Bool { fields[key]?.value.scalar?.string == word && take(key) != nil }

    mutating func text(_ key: String) throws(RuleMistake) -> String? {
        guard let (value, line) = take(key) else { return nil }
        guard case .scalar(let scalar) = value else { throw .undecodable("\(key) expects a string", line: line) }
        return scalar.string
    }

    /// A list of strings, or one string with commas.
    mutating func names(_ key: String) throws(RuleMistake) -> [String] {
        guard let (value, line) = take(key) else { return [] }
        let nodes = value.sequence.map(Array.init) ?? [value]
        let texts = nodes.compactMap { $0.scalar?.string }
        guard texts.count == nodes.count else { throw .undecodable("\(key) expects a list of names", line: line) }
        return texts.flatMap { $0.split { $0 == "," || $0.isWhitespace } }.map(String.init)
    }

    mutating func flag(_ key: String) throws(RuleMistake) -> Bool {
        guard let (value, line) = take(key) else { return false }
        let quoted = value.scalar.flatMap { Bool($0.string) }
        guard let flag = value.bool ?? quoted else { throw .undecodable("\(key) expects true or false", line: line) }
        return flag
    }

    mutating func duration(_ key: String) throws(RuleMistake) -> Int64 { try optionalDuration(key) ?? 0 }

    mutating func optionalDuration(_ key: String) throws(RuleMistake) -> Int64? {
        let line = fields[key]?.line
        guard let text = try text(key) else { return nil }
        guard let value = try? DurationText.parsePrometheus(text) else {
            throw .undecodable("\(key) expects a duration without fractions, such as 1m30s, not `\(text)`", line: line)
        }
        return value
    }

    mutating func number(_ key: String) throws(RuleMistake) -> Int {
        let line = fields[key]?.line
        guard let text = try text(key) else { return 0 }
        guard let value = Int(text) else { throw .undecodable("\(key) expects an integer, not `\(text)`", line: line) }
        return value
    }

    /// Names with texts, sorted. Numbers and booleans are the text that was written.
    mutating func pairs(_ key: String) throws(RuleMistake) -> [Label] {
        guard let (value, line) = take(key) else { return [] }
        var inner = try YAMLFields(value, key)
        var pairs: [Label] = []
        for name in inner.fields.keys {
            let place = inner.fields[name]?.line ?? line
            guard let (value, _) = inner.take(name) else {
                pairs.append(Label(name, ""))
                continue
            }
            guard case .scalar(let scalar) = value else { throw .undecodable("\(key): \(name) expects a string", line: place) }
            pairs.append(Label(name, scalar.string))
        }
        return pairs.sorted()
    }
}
