import LogModel
import LogShipping
import Yams

/// A YAML document that is put together, its keys in the order in which they come.
struct YAMLTree {
    private(set) var pairs: [(Node, Node)] = []

    init() {}

    /// Leaves out keys whose value is nil.
    init(_ values: [(String, String?)]) { for (key, value) in values { set(key, value) } }

    /// `name: settings`
    static func stage(_ name: String, _ settings: Node) -> Node { .mapping(Node.Mapping([(text(name), settings)])) }

    mutating func append(_ other: YAMLTree) { pairs += other.pairs }

    var isEmpty: Bool { pairs.isEmpty }

    mutating func set(_ key: String, _ value: Node?) {
        guard let value else { return }
        pairs.append((Self.text(key), value))
    }

    mutating func set(_ key: String, _ value: String?) { set(key, value.map(Self.text)) }

    mutating func set(_ key: String, _ tree: YAMLTree) { if !tree.isEmpty { set(key, tree.node) } }

    mutating func set(_ key: String, _ list: [Node]) { if !list.isEmpty { set(key, Self.list(list)) } }

    var node: Node { .mapping(Node.Mapping(pairs)) }

    static func list(_ nodes: [Node]) -> Node { .sequence(Node.Sequence(nodes)) }

    /// In quotes where it could be taken for something else.
    static func text(_ text: String) -> Node {
        let isPlain =
            !text.isEmpty && text.utf8.allSatisfy { $0 > 0x20 && $0 < 0x7F && !"\"'`#{}[],&*!|>%@:?\\".utf8.contains($0) }
            && text.utf8.first != UInt8(ascii: "-")
            && !["null", "~", "true", "false", "yes", "no", "on", "off"].contains(text.lowercased())
        return .scalar(Node.Scalar(text, Tag(.str), isPlain ? .plain : text.contains("\n") ? .doubleQuoted : .singleQuoted))
    }

    func yaml() throws(ConfigError) -> String {
        do { return try Yams.serialize(node: node, width: -1, allowUnicode: true) } catch {
            throw ConfigError("cannot write YAML: \(error)")
        }
    }
}
