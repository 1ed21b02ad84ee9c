import AlloySyntax
import LogModel
import LogParsing
import LogShipping
import Yams

/// The components of an Alloy configuration, and their arguments as YAML in Promtail's terms.
final class AlloyFile {
    let components: [AlloyBlock]
    var report = ConversionReport()
    /// The identifiers of the components that a converted source depends on.
    private(set) var used: Set<String> = []
    private let byIdentifier: [String: AlloyBlock]
    private var referencesLeft = AlloyFile.referencesMax

    /// References can form cycles, or multiply exponentially.
    static let referencesMax = 10_000
    static let chainMax = 32
    /// Secrets that logship can read from a file itself.
    private static let fileSecrets: Set = ["password", "bearer_token", "credentials"]

    init(_ file: AlloyBlock) throws(ConfigError) {
        components = file.blocks
        var byIdentifier: [String: AlloyBlock] = [:]
        for block in file.blocks where byIdentifier.updateValue(block, forKey: block.identifier) != nil {
            throw ConfigError("the component \(block.identifier) is declared twice")
        }
        self.byIdentifier = byIdentifier
        report.unresolved += file.attributes.map { "\($0.name): an attribute outside a component is not converted" }
    }

    var hasExceededReferences: Bool { referencesLeft < 0 }

    /// The component whose export an expression names.
    func component(_ expression: AlloyExpression) -> (block: AlloyBlock, export: String)? {
        referencesLeft -= 1
        guard referencesLeft >= 0, case .reference(let name) = expression, let dot = name.lastIndex(of: "."),
            let block = byIdentifier[String(name[..<dot])]
        else { return nil }
        used.insert(block.identifier)
        return (block, String(name[name.index(after: dot)...]))
    }

    func unresolved(_ path: String, _ reason: String) { report.unresolved.append("\(path): \(reason)") }

    func note(_ path: String, _ reason: String) { report.notes.append("\(path): \(reason)") }

    /// Reports the attributes and blocks that are not among the converted ones.
    ///
    /// - Parameter ignored: those that cannot change which lines are shipped.
    func reportRest(of block: AlloyBlock, _ path: String, converted: Set<String>, ignored: Set<String> = []) {
        for name in block.attributes.map(\.name) + block.blocks.map(\.name) where !converted.contains(name) {
            if ignored.contains(name) {
                note("\(path).\(name)", "no effect")
            } else {
                unresolved("\(path).\(name)", "unknown or unsupported key")
            }
        }
    }

    /// A block as a mapping. An empty string is the default of an argument, so it is left out.
    ///
    /// - Parameters:
    ///   - renamed: Promtail's keys by Alloy's.
    ///   - lists: the blocks that may be repeated.
    ///   - keepsEmpty: arguments whose default is not the empty string.
    func tree(
        _ block: AlloyBlock, _ path: String, renamed: [String: String] = [:], lists: Set<String> = [], except: Set<String> = [],
        keepsEmpty: Set<String> = []
    ) -> YAMLTree {
        var tree = YAMLTree()
        for attribute in block.attributes where !except.contains(attribute.name) {
            if attribute.value == .string("") && !keepsEmpty.contains(attribute.name) { continue }
            if Self.fileSecrets.contains(attribute.name), let file = secretFile(attribute.value) {
                tree.set(attribute.name + "_file", file)
            } else {
                tree.set(renamed[attribute.name] ?? attribute.name, node(attribute.value, "\(path).\(attribute.name)"))
            }
        }
        var seen = except
        for inner in block.blocks where seen.insert(inner.name).inserted {
            let all = block.blocks.filter { $0.name == inner.name }.map { self.tree($0, "\(path).\(inner.name)").node }
            if all.count > 1 && !lists.contains(inner.name) { unresolved("\(path).\(inner.name)", "only the first block is converted") }
            tree.set(renamed[inner.name] ?? inner.name, lists.contains(inner.name) ? YAMLTree.list(all) : all[0])
        }
        return tree
    }

    func node(_ name: String, of block: AlloyBlock) -> Node? { block[name].flatMap { node($0, "\(block.identifier).\(name)") } }

    /// Returns nil, and reports it, for an expression that logship's configuration cannot express.
    func node(_ expression: AlloyExpression, _ path: String) -> Node? {
        switch expression {
        case .null: return .scalar(Node.Scalar("null", Tag(.null), .plain))
        case .array(let elements): return YAMLTree.list(elements.compactMap { node($0, path) })
        case .object(let fields):
            var tree = YAMLTree()
            for field in fields { tree.set(field.name, node(field.value, "\(path).\(field.name)")) }
            return tree.node
        default:
            if let text = text(expression) { return YAMLTree.text(text) }
            unresolved(path, "cannot convert \(Self.describe(expression)); write its value")
            return nil
        }
    }

    static func describe(_ expression: AlloyExpression) -> String {
        switch expression {
        case .reference(let name): "the reference `\(name)`"
        case .call(let name, _): "the function `\(name)`"
        default: "the expression"
        }
    }

    /// The elements of an array, or of concatenated arrays. Any other expression is its own element.
    static func elements(_ expression: AlloyExpression?) -> [AlloyExpression] {
        switch expression {
        case nil: []
        case .array(let parts)?, .call("array.concat", let parts)?, .call("concat", let parts)?: parts.flatMap(elements)
        case let other?: [other]
        }
    }

    /// A string in which `${…}` is an environment variable.
    private func text(_ expression: AlloyExpression) -> String? {
        if let name = Self.variable(expression) { return "${\(name):-}" }
        switch expression {
        case .string(let text): return text.replacing("${", with: "$${")
        case .literal(let text): return text
        case .reference("constants.hostname"): return "${HOSTNAME}"
        case .call("convert.nonsensitive", let arguments), .call("nonsensitive", let arguments): return arguments.first.flatMap(text)
        case .call("coalesce", let arguments):
            if arguments.map(Self.variable) == ["HOSTNAME", nil] && arguments[1] == .reference("constants.hostname") {
                return "${HOSTNAME}"
            }
            guard arguments.count == 2, let name = Self.variable(arguments[0]), case .string(let fallback) = arguments[1],
                !fallback.contains("}")
            else { return nil }
            return "${\(name):-\(fallback)}"
        case .sum(let operands):
            let parts = operands.compactMap { operand -> String? in if case .literal = operand { nil } else { text(operand) } }
            return parts.count == operands.count ? parts.joined() : nil
        default: return nil
        }
    }

    private static func variable(_ expression: AlloyExpression) -> String? {
        guard case .call(let function, let arguments) = expression, function == "sys.env" || function == "env",
            case .string(let name)? = arguments.first, LabelName.isValid(name)
        else { return nil }
        return name
    }

    private func secretFile(_ expression: AlloyExpression) -> Node? {
        guard let (block, export) = component(expression), block.name == "local.file", export == "content" else { return nil }
        return node("filename", of: block)
    }

    /// The `rule` blocks of `discovery.relabel` or `loki.relabel`.
    func rules(of block: AlloyBlock) -> [Node] {
        let nodes = block.blocks.filter { $0.name == "rule" }.enumerated().map { index, rule in
            tree(rule, "\(block.identifier).rule[\(index)]", keepsEmpty: ["separator", "regex", "replacement"]).node
        }
        return PromtailRelabel.rules(nodes, "\(block.identifier).rule", &report)
    }
}
