import LogModel
import LogParsing
import YAMLInput
import Yams

/// What the YAML file refers to: variables of the environment, and files with secrets.
struct ConfigSurroundings {
    var variable: (String) -> String?
    var file: (String) -> [UInt8]?
    /// False during a conversion, which may run on another machine.
    var readsFiles = true
}

/// A mapping of the YAML file while it is read: every key must be asked for, so that a misspelled one is an error with its line.
final class Section {
    /// `sources[0].tls`
    let path: String
    private let node: Node
    private var left: [String: Node] = [:]
    private var validKeys: [String] = []
    private let surroundings: ConfigSurroundings

    init(_ node: Node, path: String, _ surroundings: ConfigSurroundings) throws(ConfigError) {
        guard let mapping = node.mapping else { throw Self.error(node, path, "must be a mapping of names and values") }
        self.path = path
        self.node = node
        self.surroundings = surroundings
        for (key, value) in mapping {
            guard let name = key.scalar?.string else { throw Self.error(key, path, "a key must be a string") }
            left[name] = value
        }
    }

    static func error(_ node: Node, _ path: String, _ reason: String) -> ConfigError {
        ConfigError("\(node.mark.map { "line \($0.line): " } ?? "")\(path.isEmpty ? "the file" : path) \(reason)")
    }

    func error(_ key: String, _ reason: String) -> ConfigError { Self.error(node, join(key), reason) }

    /// An environment variable, unless it is empty.
    func variable(_ name: String) -> String? { surroundings.variable(name).flatMap { $0.isEmpty ? nil : $0 } }

    func join(_ key: String) -> String { path.isEmpty || key.isEmpty ? path + key : "\(path).\(key)" }

    /// Keys that nobody has asked for.
    var names: [String] { left.keys.sorted() }

    /// Takes a key's value; nil when it is not there, or null.
    func take(_ key: String) -> Node? {
        validKeys.append(key)
        return left.removeValue(forKey: key).flatMap { $0.isNull ? nil : $0 }
    }

    func string(_ key: String) throws(ConfigError) -> String? {
        guard let value = take(key) else { return nil }
        return try text(value, join(key))
    }

    func required(_ key: String) throws(ConfigError) -> String {
        guard let text = try string(key) else { throw error(key, "is missing") }
        return text
    }

    func bool(_ key: String) throws(ConfigError) -> Bool? {
        guard let text = try string(key) else { return nil }
        guard let flag = SettingText.flag(text) else { throw error(key, "must be true or false, not `\(text)`") }
        return flag
    }

    func integer(_ key: String) throws(ConfigError) -> Int? {
        guard let text = try string(key) else { return nil }
        guard let number = Int(text), number >= 0 else { throw error(key, "must be an integer, not `\(text)`") }
        return number
    }

    func double(_ key: String) throws(ConfigError) -> Double? {
        guard let text = try string(key) else { return nil }
        guard let number = Double(text), number.isFinite, number >= 0 else { throw error(key, "must be a number, not `\(text)`") }
        return number
    }

    /// `500ms`, `3s`, `2m`, `1h`, `7d`: seconds.
    func seconds(_ key: String) throws(ConfigError) -> Double? {
        guard let text = try string(key) else { return nil }
        guard let nanoseconds = SettingText.duration(text) else {
            throw error(key, "must be a duration such as 500ms, 3s, 2m, 1h or 7d, not `\(text)`")
        }
        // Times plus a century still fit 64 bits.
        return min(Double(nanoseconds) / 1e9, 100 * 365 * 86_400)
    }

    /// `262144`, `256KiB`, `1MB`, `1GiB`.
    func bytes(_ key: String) throws(ConfigError) -> Int? {
        guard let text = try string(key) else { return nil }
        guard let bytes = SettingText.size(text), bytes > 0, bytes < 1 << 50 else {
            throw error(key, "must be a size such as 256KiB, 1MB or 1GiB, not `\(text)`")
        }
        return bytes
    }

    /// `key`, or the first line of the file that `key_file` names.
    func secret(_ key: String) throws(ConfigError) -> (text: String, path: String?)? {
        let text = try string(key)
        guard let path = try string("\(key)_file") else { return text.map { ($0, nil) } }
        if text != nil { throw error(key, "and \(key)_file are mutually exclusive") }
        guard let bytes = surroundings.file(path) else { throw error("\(key)_file", "cannot be read: \(path)") }
        return (CredentialFile.secret(in: bytes), path)
    }

    /// The content of the file that a required key names; nil during a conversion.
    func file(_ key: String) throws(ConfigError) -> [UInt8]? {
        let path = try required(key)
        guard surroundings.readsFiles else { return nil }
        guard let bytes = surroundings.file(path) else { throw error(key, "cannot be read: \(path)") }
        return bytes
    }

    /// Labels with fixed values; a name without one is left out.
    func labels(_ key: String) throws(ConfigError) -> [Label] {
        var labels: [Label] = []
        for (name, value) in try pairs(key) ?? [] {
            guard LabelName.isValid(name) else {
                throw error("\(key).\(name)", "is not a valid label name: expected letters, digits and `_`")
            }
            if let value { labels.append(Label(name, value)) }
        }
        return labels
    }

    /// A list of texts, or one text.
    func strings(_ key: String) throws(ConfigError) -> [String]? {
        guard let value = take(key) else { return nil }
        guard let list = value.sequence else { return [try text(value, join(key))] }
        var texts: [String] = []
        for (index, node) in list.enumerated() { texts.append(try text(node, "\(join(key))[\(index)]")) }
        return texts
    }

    /// Names and texts in the order of the file; a null value is nil.
    func pairs(_ key: String) throws(ConfigError) -> [(name: String, value: String?)]? {
        guard let value = take(key) else { return nil }
        guard let mapping = value.mapping else { throw Self.error(value, join(key), "must be a mapping of names and values") }
        var pairs: [(String, String?)] = []
        for (name, node) in mapping {
            let name = try text(name, join(key))
            pairs.append((name, node.isNull ? nil : try text(node, "\(join(key)).\(name)")))
        }
        return pairs
    }

    func section(_ key: String) throws(ConfigError) -> Section? {
        guard let value = take(key) else { return nil }
        return try Section(value, path: join(key), surroundings)
    }

    /// A list of mappings.
    func sections(_ key: String) throws(ConfigError) -> [Section] {
        guard let value = take(key) else { return [] }
        guard let list = value.sequence else { throw Self.error(value, join(key), "must be a list") }
        var sections: [Section] = []
        for (index, node) in list.enumerated() {
            sections.append(try Section(node, path: "\(join(key))[\(index)]", surroundings))
        }
        return sections
    }

    /// The only key of a mapping and what it holds, as stages are written: `- json: {…}`.
    func only() throws(ConfigError) -> (key: String, value: Node) {
        guard left.count == 1, let (key, value) = left.first else {
            throw Self.error(node, path, "must have exactly one key, the stage's name")
        }
        left = [:]
        return (key, value)
    }

    /// Names, and where their values come from; a name without one stands for itself.
    ///
    /// - Parameter standsForItself: else a name without a value has an empty one.
    func mapping(
        _ node: Node, _ key: String, standsForItself: Bool = true
    ) throws(ConfigError) -> [(name: String, source: String)] {
        guard let pairs = node.mapping else { throw Self.error(node, join(key), "must be a mapping of names and sources") }
        var mapping: [(String, String)] = []
        for (name, value) in pairs {
            guard let name = name.scalar?.string, let scalar = value.scalar else {
                throw Self.error(value, join(key), "must be a mapping of names and sources")
            }
            guard LabelName.isValid(name) else {
                throw Self.error(value, "\(join(key)).\(name)", "is not a valid label name: expected letters, digits and `_`")
            }
            let text = value.isNull ? "" : try expanded(scalar.string, value, "\(join(key)).\(name)")
            // `level: ''` is what templates and writers of YAML make of `level:`.
            mapping.append((name, text.isEmpty && standsForItself ? name : text))
        }
        return mapping
    }

    func inner(_ node: Node, _ key: String) throws(ConfigError) -> Section {
        try Section(node, path: join(key), surroundings)
    }

    /// - Throws: when the file has a key that nobody asked for.
    func finish() throws(ConfigError) {
        guard let (key, value) = left.min(by: { $0.key < $1.key }) else { return }
        let hint = SettingText.nearest(to: key, in: validKeys).map { "did you mean `\($0)`?" }
        throw Self.error(value, join(key), "is an unknown key; " + (hint ?? "valid keys here: \(validKeys.joined(separator: ", "))"))
    }

    private func text(_ node: Node, _ path: String) throws(ConfigError) -> String {
        guard let scalar = node.scalar else { throw Self.error(node, path, "must be a single value") }
        return try expanded(scalar.string, node, path)
    }

    /// `${NAME}` and `${NAME:-default}` of the environment; `$${` stands for `${`.
    private func expanded(_ text: String, _ node: Node, _ path: String) throws(ConfigError) -> String {
        guard text.contains("${") else { return text }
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
