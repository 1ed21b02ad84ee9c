import LogModel
import LogShipping
import Yams

/// Converts `relabel_configs`.
enum PromtailRelabel {
    /// A rule that is left out may be one that keeps or drops, or feed one, so it needs a decision.
    static func rules(_ nodes: [Node], _ path: String, _ report: inout ConversionReport) -> [Node] {
        nodes.enumerated().compactMap { index, node in
            var (rule, tree) = (PromtailSection(node, "\(path)[\(index)]"), YAMLTree())
            tree.set("source_labels", rule.node("source_labels"))
            tree.set("separator", rule.node("separator"))
            let regex = rule.node("regex")
            tree.set("regex", regex)
            for key in ["target_label", "replacement"] {
                tree.set(
                    key,
                    rule.node(key).map { $0.scalar.map { YAMLTree.text(escapingGroups($0.string, of: regex?.scalar?.string ?? "")) } ?? $0 }
                )
            }
            tree.set("modulus", rule.text("modulus"))
            tree.set("action", rule.text("action")?.lowercased())
            report.block(rest: rule)
            guard
                let problem = PromtailSection.problem(
                    tree.node, rule.path, read: { (section) throws(ConfigError) in try StageSettings.checkRelabelRule(section) })
            else { return tree.node }
            report.unresolved.append(problem)
            return nil
        }
    }

    /// `${name}` is a variable to logship, unless it is escaped.
    static func escapingGroups(_ text: String, of regex: String) -> String {
        regex.split(separator: "<").dropFirst().reduce(text) { text, part in
            let reference = "${\(part.prefix { $0 != ">" })}"
            return text.contains("$" + reference) ? text : text.replacing(reference, with: "$" + reference)
        }
    }
}
