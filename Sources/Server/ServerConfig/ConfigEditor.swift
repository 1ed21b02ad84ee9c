import LogModel
import ServerSupport
import Yams

/// Changes settings in the text of a configuration file, and keeps its comments and layout.
public struct ConfigEditor {
    public private(set) var text: String
    private let name: String

    public init(_ text: String, name: String) {
        self.text = text
        self.name = name
    }

    /// - Throws: unless the result has this value, and all other settings as before.
    public mutating func set(_ key: String, to value: String) throws(ConfigError) {
        var expected = try settings(in: text)
        if expected.updateValue(value, forKey: key) == value { return }
        let root = try ConfigNode(parsing: text, file: name, example: "auth_enabled: true")
        let scalar = Self.scalar(value)
        let candidates = edits(of: root, key: key, scalar: scalar)
        guard let edited = candidates.first(where: { (try? settings(in: $0)) == expected }) else {
            throw ConfigError(
                name, "cannot change \(key) in this file: set it to \(scalar) yourself")
        }
        text = edited
    }

    /// Returns a string as YAML, in quotes if it needs them.
    public static func scalar(_ value: String) -> String {
        let isPlain = value.wholeMatch(of: #/[\w/][\w/.:-]*\w/#) != nil
        return isPlain ? value : JSONValue.text(value).text
    }

    private func settings(in text: String) throws(ConfigError) -> [String: String] {
        Dictionary(try ConfigFile(yaml: text, name: name).entries.map { ($0.setting, $0.value) }) {
            $1
        }
    }

    /// Returns the texts that may have the new value, the most natural first.
    private func edits(of root: ConfigNode, key: String, scalar: String) -> [String] {
        let leaf = String(key.drop { $0 != "." }.dropFirst())
        let section = root[String(key.prefix { $0 != "." })]
        let existing = [root[key], section?[leaf]].compactMap(\.self)
        if !existing.isEmpty { return existing.map { replacing($0, with: scalar) } }
        if let section { return [inserting("\(leaf): \(scalar)", into: section)] }
        // A dotted key leaves the section free for the snippets that users append.
        let separator = text.last?.isNewline == false ? "\n" : ""
        let entry = "\(key): \(scalar)"
        return [text + separator + entry + "\n", inserting(entry, into: root)]
    }

    private func replacing(_ node: ConfigNode, with scalar: String) -> String {
        let (before, rest) = split(at: node)
        let quotes = rest.first == "\"" || rest.first == "'" ? 2 : 0
        let length = (node.string ?? "").count + quotes
        return "\(before)\(length == 0 ? " " : "")\(scalar)\(rest.dropFirst(length))"
    }

    private func inserting(_ entry: String, into mapping: ConfigNode) -> String {
        let (before, rest) = split(at: mapping)
        if rest.first == "{" { return "\(before){\(entry), \(rest.dropFirst())" }
        let line = rest.prefix { !$0.isNewline }
        if mapping.isNull { return "\(before)\(line)\n  \(entry)\(rest[line.endIndex...])" }
        // Above the comments of the first key.
        var lines = before.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
        let indentation = lines.removeLast()
        let header = lines.last { $0.prefixMatch(of: /\s*[^\s#]/) != nil }
        let end = header?.endIndex ?? text.startIndex
        return "\(text[..<end])\n\(indentation)\(entry)\(text[end...])"
    }

    private func split(at node: ConfigNode) -> (before: Substring, rest: Substring) {
        let lines = text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
        guard let mark = node.yaml.mark, lines.indices.contains(mark.line - 1) else {
            return (text[...], text[text.endIndex...])
        }
        let start = lines[mark.line - 1].unicodeScalars.dropFirst(mark.column - 1).startIndex
        return (text[..<start], text[start...])
    }
}
