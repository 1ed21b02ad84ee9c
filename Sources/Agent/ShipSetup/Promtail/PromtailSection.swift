import LogModel
import LogShipping
import YAMLInput
import Yams

/// What a conversion could not carry over.
struct ConversionReport {
    /// Differences that cannot ship more data, or unmasked data.
    var notes: [String] = []
    /// The others. The result does not run until a person has decided.
    var unresolved: [String] = []

    /// Reports the keys that were not taken.
    mutating func note(rest section: PromtailSection, _ reason: String) {
        if !section.names.isEmpty { notes.append("\(section.names.map(section.join).joined(separator: ", ")): \(reason)") }
    }

    mutating func block(rest section: PromtailSection, _ reason: String = "unknown or unsupported key") {
        unresolved += section.names.map { "\(section.join($0)): \(reason)" }
    }
}

/// A mapping of Promtail's file. Keys are removed as they are converted, so that the rest can be reported.
struct PromtailSection {
    let path: String
    private var left: [(key: String, value: Node)]

    /// - Parameter ignoresCase: as in the settings of stages.
    init(_ node: Node, _ path: String, ignoresCase: Bool = false) {
        self.path = path
        // A value of another type must not vanish.
        guard let mapping = node.mapping else {
            left = node.isNull ? [] : [("(not a mapping)", node)]
            return
        }
        left = mapping.map { (($0.key.scalar?.string).map { ignoresCase ? $0.lowercased() : $0 } ?? "?", $0.value) }
    }

    /// The keys that are left and have a value.
    var names: [String] { left.filter { !$0.value.isNull }.map(\.key) }

    func join(_ key: String) -> String { path.isEmpty ? key : "\(path).\(key)" }

    /// Leaves the key in place if its value has the wrong type.
    private mutating func take<Value>(_ key: String, _ read: (Node) -> Value?) -> Value? {
        guard let index = left.firstIndex(where: { $0.key == key }), !left[index].value.isNull, let value = read(left[index].value) else {
            return nil
        }
        left.remove(at: index)
        return value
    }

    mutating func node(_ key: String) -> Node? { take(key) { $0 } }

    /// Nil if it is empty, too.
    mutating func text(_ key: String) -> String? { take(key) { $0.scalar?.string }.flatMap { $0.isEmpty ? nil : $0 } }

    mutating func flag(_ key: String) -> Bool? { take(key) { $0.scalar.flatMap { SettingText.flag($0.string) } } }

    mutating func section(_ key: String) -> PromtailSection? { node(key).map { PromtailSection($0, join(key)) } }

    mutating func list(_ key: String) -> [Node] { take(key) { $0.sequence.map(Array.init) } ?? [] }

    mutating func sections(_ key: String) -> [PromtailSection] { list(key).enumerated().map { PromtailSection($1, "\(join(key))[\($0)]") } }

    /// Moves single values to `tree`; each pair is Promtail's key and ours.
    mutating func move(_ keys: KeyValuePairs<String, String>, to tree: inout YAMLTree) {
        for (theirs, ours) in keys { tree.set(ours, text(theirs)) }
    }

    mutating func tls(_ report: inout ConversionReport) -> YAMLTree {
        guard var tls = section("tls_config") else { return YAMLTree() }
        let tree = YAMLTree(["ca_file", "cert_file", "key_file", "insecure_skip_verify"].map { ($0, tls.text($0)) })
        report.note(rest: tls, "unsupported; the certificate must be valid for the host in the URL")
        return tree
    }

    /// Returns the error if logship's own reader rejects `node`. Variables may stand for a number, a duration or a boolean.
    static func problem(_ node: Node, _ path: String, read: (Section) throws(ConfigError) -> Void) -> String? {
        var first: String?
        for value in ["1", "1s", "true"] {
            do throws(ConfigError) {
                try read(try Section(node, path: path, ConfigSurroundings(variable: { _ in value }, file: { _ in nil }, readsFiles: false)))
                return nil
            } catch { first = first ?? error.description }
        }
        return first
    }
}
