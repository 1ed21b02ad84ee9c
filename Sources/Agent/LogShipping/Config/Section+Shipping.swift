import LogModel
import LogParsing
import YAMLInput
import Yams

extension Section {
    /// Labels with fixed values; a name without one is left out.
    package func labels(_ key: String) throws(ConfigError) -> [Label] {
        var labels: [Label] = []
        for (name, value) in try pairs(key) ?? [] {
            guard LabelName.isValid(name) else {
                throw error("\(key).\(name)", "is not a valid label name: expected letters, digits and `_`")
            }
            if let value { labels.append(Label(name, value)) }
        }
        return labels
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
            guard let name = name.scalar?.string, value.scalar != nil else {
                throw Self.error(value, join(key), "must be a mapping of names and sources")
            }
            guard LabelName.isValid(name) else {
                throw Self.error(value, "\(join(key)).\(name)", "is not a valid label name: expected letters, digits and `_`")
            }
            let text = value.isNull ? "" : try self.text(value, "\(join(key)).\(name)")
            // `level: ''` is what templates and writers of YAML make of `level:`.
            mapping.append((name, text.isEmpty && standsForItself ? name : text))
        }
        return mapping
    }

    /// `key`, or the first line of the file that `key_file` names.
    func secret(_ key: String) throws(ConfigError) -> (text: String, path: String?)? {
        let text = try string(key)
        guard let path = try string("\(key)_file") else { return text.map { ($0, nil) } }
        if text != nil { throw error(key, "and \(key)_file are mutually exclusive") }
        guard let bytes = surroundings.file(path) else { throw error("\(key)_file", "cannot be read: \(path)") }
        return (CredentialFile.secret(in: bytes), path)
    }
}
