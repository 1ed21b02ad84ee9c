import LogModel
import YAMLInput
import Yams

/// A value in one of the server's YAML files, which reports errors with its place and its key.
///
/// A key without a value is present, so that an empty restriction never grants everything.
package struct ConfigNode {
    private(set) var yaml: Node
    private let file: String
    private let hasSecrets: Bool
    /// The nearest enclosing key that the reader knows.
    private var name = "file"

    /// Parses a file that is a mapping, or has only comments.
    ///
    /// - Parameter hasSecrets: errors quote neither values nor keys that may be misplaced values.
    package init(parsing text: String, file: String, example: String, hasSecrets: Bool = false)
        throws(ConfigError)
    {
        self.file = file
        self.hasSecrets = hasSecrets
        do throws(YAMLInput.SyntaxError) {
            yaml = try YAMLInput.settings(text) ?? .mapping(Node.Mapping([]))
        } catch {
            let position = [error.line, error.column].compactMap(\.self).map { ":\($0)" }
            throw ConfigError(file + position.joined(), error.problem)
        }
        if !isMapping { throw error("the file must be a YAML mapping, such as `\(example)`") }
    }

    /// `config/sigyn.yaml:12:9`
    package var place: String { yaml.mark.map { "\(file):\($0.line):\($0.column)" } ?? file }
    package var isNull: Bool { yaml.isNull }
    package var isMapping: Bool { yaml.mapping != nil }
    /// Whether a file has only comments, or keys with nothing below them. `{}` is not blank.
    package var isBlank: Bool {
        guard let mapping = yaml.mapping, !mapping.isEmpty else { return yaml.mark == nil }
        return mapping.values.allSatisfy(\.isNull)
    }
    /// The text as it is written; nil for a list or a mapping.
    package var string: String? { yaml.string }
    /// Nil unless this is a list.
    package var elements: [ConfigNode]? { yaml.sequence?.map { child($0, named: name) } }

    package subscript(key: String) -> ConfigNode? {
        yaml.mapping?.first { $0.key.string == key }.map { child($0.value, named: key) }
    }

    package func error(_ problem: String) -> ConfigError { ConfigError(place, problem) }

    package func invalid(expected: String) -> ConfigError {
        guard !hasSecrets, let string else { return error("invalid \(name): expected \(expected)") }
        return error("invalid \(name) `\(string)`: expected \(expected)")
    }

    /// Returns the entries of a mapping with arbitrary keys, in the order of the file.
    package func entries(expected: String) throws(ConfigError) -> [(ConfigNode, ConfigNode)] {
        guard let mapping = yaml.mapping else { throw invalid(expected: expected) }
        return mapping.map { key, value in
            let valueName = hasSecrets ? nil : key.string
            return (child(key, named: "key"), child(value, named: valueName ?? name))
        }
    }

    /// Checks that this is a mapping with only valid keys, and returns its entries in order.
    @discardableResult
    package func allowKeys(_ valid: [String]) throws(ConfigError) -> [(String, ConfigNode)] {
        let names = valid.joined(separator: ", ")
        var fields: [(String, ConfigNode)] = []
        for (keyNode, value) in try entries(expected: "a mapping with the keys \(names)") {
            let key = try keyNode.text()
            guard valid.contains(key) else {
                let isMisspelled = SettingText.nearest(to: key, in: valid, within: 2) != nil
                let quote = isMisspelled || !hasSecrets ? " `\(key)`" : ""
                throw keyNode.error("unknown key\(quote); valid keys: \(names)")
            }
            fields.append((key, child(value.yaml, named: key)))
        }
        return fields
    }

    package func value<T>(expected: String, _ parse: (String) -> T?) throws(ConfigError) -> T {
        guard let value = string.flatMap(parse) else { throw invalid(expected: expected) }
        return value
    }

    package func text() throws(ConfigError) -> String { try value(expected: "a string") { $0 } }

    package func flag() throws(ConfigError) -> Bool {
        try value(expected: "true or false", SettingText.flag)
    }

    /// Returns nanoseconds.
    package func duration(atLeast minimum: Int64, expected: String) throws(ConfigError) -> Int64 {
        let duration = try value(expected: expected) { DurationText.parse($0) }
        if duration < minimum { throw invalid(expected: expected) }
        return duration
    }

    package func choice<T>(of _: T.Type, ignoresCase: Bool = false) throws(ConfigError) -> T
    where T: RawRepresentable<String> & CaseIterable {
        let names = T.allCases.map(\.rawValue).joined(separator: ", ")
        return try value(expected: "one of \(names)") {
            T(rawValue: ignoresCase ? $0.lowercased() : $0)
        }
    }

    /// A key without a value is an empty list, unless `allowsNull` is false.
    package func list(allowsNull: Bool = true) throws(ConfigError) -> [ConfigNode] {
        if isNull && allowsNull { return [] }
        guard let elements else { throw invalid(expected: "a list") }
        return elements
    }

    /// Returns the elements of a list, or a single value.
    package func items() throws(ConfigError) -> [ConfigNode] {
        yaml.scalar != nil && !isNull ? [self] : try list()
    }

    private func child(_ yaml: Node, named name: String) -> ConfigNode {
        var child = self
        child.yaml = yaml
        child.name = name
        return child
    }
}

extension [ConfigNode] {
    package func texts() throws(ConfigError) -> [String] {
        try map { node throws(ConfigError) in try node.text() }
    }
}
