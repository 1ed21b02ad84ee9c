import LogModel
import LokiAPI
import YAMLInput
import Yams

/// `otlp_config` of a tenant, from YAML and back.
struct OTLPConfigNode: ConfigNodeReader {
    /// Of the file, for messages.
    let name: String

    /// - Throws: ``ConfigError`` with the line.
    func config(_ node: Node, ignored: inout Set<String>) throws(ConfigError) -> OTLPConfig {
        var config = OTLPConfig()
        for (keyNode, value) in try mapping(
            node, "otlp_config must be a mapping of resource_attributes, scope_attributes and log_attributes")
        {
            switch keyNode.string {
            case "resource_attributes":
                for (inner, value) in try mapping(value, "resource_attributes must be a mapping of ignore_defaults and attributes_config") {
                    switch inner.string {
                    case "ignore_defaults":
                        guard let flag = SettingText.flag(value.string ?? "") else {
                            throw error(value, "invalid ignore_defaults: expected true or false")
                        }
                        config.ignoresDefaults = flag
                    case "attributes_config": config.resource = try rules(value)
                    default: throw unknown(inner, "ignore_defaults and attributes_config")
                    }
                }
            case "scope_attributes": config.scope = withoutLabels(try rules(value), &ignored)
            case "log_attributes": config.log = withoutLabels(try rules(value), &ignored)
            case "severity_text_as_label", "conversion_strategy": ignored.insert("otlp_config." + (keyNode.string ?? ""))
            default: throw unknown(keyNode, "resource_attributes, scope_attributes and log_attributes")
            }
        }
        return config
    }

    /// Only resource attributes become labels here; others stay metadata.
    private func withoutLabels(_ rules: [OTLPConfig.Rule], _ ignored: inout Set<String>) -> [OTLPConfig.Rule] {
        var rules = rules
        for index in rules.indices where rules[index].action == .indexLabel {
            rules[index].action = .structuredMetadata
            ignored.insert("otlp_config.index_label_outside_resource_attributes")
        }
        return rules
    }

    private func rules(_ node: Node) throws(ConfigError) -> [OTLPConfig.Rule] {
        guard case .sequence(let sequence) = node else {
            throw error(node, "attribute rules must be a list of {action, attributes, regex}")
        }
        var rules: [OTLPConfig.Rule] = []
        for item in sequence { rules.append(try rule(item)) }
        return rules
    }

    private func rule(_ node: Node) throws(ConfigError) -> OTLPConfig.Rule {
        var action: OTLPConfig.Action?
        var rule = OTLPConfig.Rule(.structuredMetadata)
        for (keyNode, value) in try mapping(node, "an attribute rule must be {action, attributes, regex}") {
            switch keyNode.string {
            case "action":
                action = OTLPConfig.Action(rawValue: value.string ?? "")
                if action == nil {
                    throw error(
                        value, "invalid action: expected one of \(OTLPConfig.Action.allCases.map(\.rawValue).joined(separator: ", "))")
                }
            case "attributes":
                guard case .sequence(let names) = value else { throw error(value, "invalid attributes: expected a list of names") }
                for name in names {
                    guard case .scalar(let name) = name else { throw error(value, "invalid attributes: expected a list of names") }
                    rule.attributes.append(name.string)
                }
            case "regex": rule.regex = value.string ?? ""
            default: throw unknown(keyNode, "action, attributes and regex")
            }
        }
        guard let action else { throw error(node, "an attribute rule needs an action") }
        if rule.attributes.isEmpty && rule.regex.isEmpty { throw error(node, "an attribute rule needs attributes or a regex") }
        rule.action = action
        return rule
    }

    private func unknown(_ node: Node, _ known: String) -> ConfigError {
        error(node, "unknown key `\(node.string ?? "")`; valid keys: \(known)")
    }
}
