import LogModel
import YAMLInput
import Yams

/// What the YAML file refers to: variables of the environment, and files with secrets.
public struct ConfigSurroundings {
    let variable: (String) -> String?
    public let file: (String) -> [UInt8]?
    /// False during a conversion, which may run on another machine.
    let readsFiles: Bool
    /// Whether `${NAME}` refers to a variable.
    public var expandsVariables = true

    public init(variable: @escaping (String) -> String?, file: @escaping (String) -> [UInt8]?, readsFiles: Bool = true) {
        self.variable = variable
        self.file = file
        self.readsFiles = readsFiles
    }
}

/// A mapping of the YAML file while it is read: every key must be asked for, so that a misspelled one is an error with its line.
public final class Section {
    /// `sources[0].tls`
    public let path: String
    private let node: Node
    private var left: [String: Node] = [:]
    private var validKeys: [String] = []
    public let surroundings: ConfigSurroundings

    public init(_ node: Node, path: String, _ surroundings: ConfigSurroundings) throws(ConfigError) {
        guard let mapping = node.mapping else { throw Self.error(node, path, "must be a mapping of names and values") }
        self.path = path
        self.node = node
        self.surroundings = surroundings
        for (key, value) in mapping {
            guard let name = key.scalar?.string else { throw Self.error(key, path, "a key must be a string") }
            left[name] = value
        }
    }

    public static func error(_ node: Node, _ path: String, _ reason: String) -> ConfigError {
        ConfigError(node.mark.map { "line \($0.line)" } ?? "", "\(path.isEmpty ? "the file" : path) \(reason)")
    }

    public func error(_ key: String, _ reason: String) -> ConfigError { Self.error(node, join(key), reason) }

    func error(_ key: String, invalid: InvalidValue) -> ConfigError {
        switch invalid {
        case .unexpected(let text, let expected): error(key, "must be \(expected), not `\(text)`")
        case .other(let reason): error(key, reason)
        }
    }

    /// An environment variable, unless it is empty.
    public func variable(_ name: String) -> String? { surroundings.variable(name).flatMap { $0.isEmpty ? nil : $0 } }

    public func join(_ key: String) -> String { path.isEmpty || key.isEmpty ? path + key : "\(path).\(key)" }

    /// Keys that nobody has asked for.
    public var names: [String] { left.keys.sorted() }

    /// Takes a key's value; nil when it is not there, or null.
    public func take(_ key: String) -> Node? {
        validKeys.append(key)
        return left.removeValue(forKey: key).flatMap { $0.isNull ? nil : $0 }
    }

    public func string(_ key: String) throws(ConfigError) -> String? {
        guard let value = take(key) else { return nil }
        return try text(value, join(key))
    }

    public func required(_ key: String) throws(ConfigError) -> String {
        guard let text = try string(key) else { throw error(key, "is missing") }
        return text
    }

    public func value<Value>(_ key: String, _ kind: ValueKind<Value>) throws(ConfigError) -> Value? {
        guard let items = try items(key, isList: kind.isList) else { return nil }
        do throws(InvalidValue) { return try kind.parse(items) } catch { throw self.error(key, invalid: error) }
    }

    /// The content of the file that a required key names; nil during a conversion.
    public func file(_ key: String) throws(ConfigError) -> [UInt8]? {
        let path = try required(key)
        guard surroundings.readsFiles else { return nil }
        guard let bytes = surroundings.file(path) else { throw error(key, "cannot be read: \(path)") }
        return bytes
    }

    /// A list of texts, or one text.
    public func strings(_ key: String) throws(ConfigError) -> [String]? {
        guard let value = take(key) else { return nil }
        guard let list = value.sequence else { return [try text(value, join(key))] }
        var texts: [String] = []
        for (index, node) in list.enumerated() { texts.append(try text(node, "\(join(key))[\(index)]")) }
        return texts
    }

    func items(_ key: String, isList: Bool) throws(ConfigError) -> [String]? { isList ? try strings(key) : try string(key).map { [$0] } }

    /// Names and texts in the order of the file; a null value is nil.
    public func pairs(_ key: String) throws(ConfigError) -> [(name: String, value: String?)]? {
        guard let value = take(key) else { return nil }
        guard let mapping = value.mapping else { throw Self.error(value, join(key), "must be a mapping of names and values") }
        var pairs: [(String, String?)] = []
        for (name, node) in mapping {
            let name = try text(name, join(key))
            pairs.append((name, node.isNull ? nil : try text(node, "\(join(key)).\(name)")))
        }
        return pairs
    }

    public func section(_ key: String) throws(ConfigError) -> Section? {
        guard let value = take(key) else { return nil }
        return try Section(value, path: join(key), surroundings)
    }

    /// A list of mappings.
    public func sections(_ key: String) throws(ConfigError) -> [Section] {
        guard let value = take(key) else { return [] }
        guard let list = value.sequence else { throw Self.error(value, join(key), "must be a list") }
        var sections: [Section] = []
        for (index, node) in list.enumerated() {
            sections.append(try Section(node, path: "\(join(key))[\(index)]", surroundings))
        }
        return sections
    }

    /// The only key of a mapping and what it holds, as stages are written: `- json: {…}`.
    public func only() throws(ConfigError) -> (key: String, value: Node) {
        guard left.count == 1, let (key, value) = left.first else {
            throw Self.error(node, path, "must have exactly one key, the stage's name")
        }
        left = [:]
        return (key, value)
    }

    public func inner(_ node: Node, _ key: String) throws(ConfigError) -> Section {
        try Section(node, path: join(key), surroundings)
    }

    /// - Throws: when the file has a key that nobody asked for.
    public func finish() throws(ConfigError) {
        guard let (key, value) = left.min(by: { $0.key < $1.key }) else { return }
        let hint = SettingText.nearest(to: key, in: validKeys).map { "did you mean `\($0)`?" }
        throw Self.error(value, join(key), "is an unknown key; " + (hint ?? "valid keys here: \(validKeys.joined(separator: ", "))"))
    }

    public func text(_ node: Node, _ path: String) throws(ConfigError) -> String {
        guard let scalar = node.scalar else { throw Self.error(node, path, "must be a single value") }
        return try expanded(scalar.string, node, path)
    }

    /// `${NAME}` and `${NAME:-default}` of the environment; `$${` stands for `${`.
    private func expanded(_ text: String, _ node: Node, _ path: String) throws(ConfigError) -> String {
        guard surroundings.expandsVariables, text.contains("${") else { return text }
        var out = ""
        var rest = text[...]
        while let open = rest.firstRange(of: "${") {
            let before = rest[..<open.lowerBound]
            if before.hasSuffix("$") {
                out += before.dropLast() + "${"
                rest = rest[open.upperBound...]
                continue
            }
            guard let close = rest[open.upperBound...].firstIndex(of: "}") else { break }
            let inside = rest[open.upperBound..<close]
            let name = inside.firstRange(of: ":-").map { inside[..<$0.lowerBound] } ?? inside
            // `${1}` is a group of a pattern.
            if name.first?.isNumber ?? true {
                out += rest[...close]
                rest = rest[rest.index(after: close)...]
                continue
            }
            let standard = inside.firstRange(of: ":-").map { inside[$0.upperBound...] }
            guard let value = surroundings.variable(String(name)) ?? standard.map(String.init) else {
                throw Self.error(node, path, "needs the environment variable \(name)")
            }
            out += before + value
            rest = rest[rest.index(after: close)...]
        }
        return out + rest
    }
}
