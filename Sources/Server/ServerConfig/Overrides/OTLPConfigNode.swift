import LogModel
import LokiAPI

/// Reads `otlp_config` of the overrides file.
enum OTLPConfigNode {
    private static let keys = ["resource_attributes", "scope_attributes", "log_attributes"]
    private static let ignoredKeys = ["severity_text_as_label", "conversion_strategy"]

    static func config(
        _ node: ConfigNode, ignored: inout Set<String>
    ) throws(ConfigError) -> OTLPConfig {
        try node.allowKeys(keys + ignoredKeys)
        for key in ignoredKeys where node[key] != nil { ignored.insert("otlp_config." + key) }
        var config = OTLPConfig()
        if let resource = node["resource_attributes"] {
            try resource.allowKeys(["ignore_defaults", "attributes_config"])
            config.ignoresDefaults = try resource["ignore_defaults"]?.flag() ?? false
            config.resource = try rules(resource["attributes_config"])
        }
        config.scope = withoutLabels(try rules(node["scope_attributes"]), &ignored)
        config.log = withoutLabels(try rules(node["log_attributes"]), &ignored)
        return config
    }

    /// Only resource attributes become labels here; others stay metadata.
    private static func withoutLabels(_ rules: [OTLPConfig.Rule], _ ignored: inout Set<String>)
        -> [OTLPConfig.Rule]
    {
        var rules = rules
        for index in rules.indices where rules[index].action == .indexLabel {
            rules[index].action = .structuredMetadata
            ignored.insert("otlp_config.index_label_outside_resource_attributes")
        }
        return rules
    }

    private static func rules(_ node: ConfigNode?) throws(ConfigError) -> [OTLPConfig.Rule] {
        try node?.list(allowsNull: false).map(rule) ?? []
    }

    private static func rule(_ node: ConfigNode) throws(ConfigError) -> OTLPConfig.Rule {
        try node.allowKeys(["action", "attributes", "regex"])
        guard let action = node["action"] else {
            throw node.error("an attribute rule needs an action")
        }
        var rule = OTLPConfig.Rule(try action.choice(of: OTLPConfig.Action.self))
        rule.attributes = try node["attributes"]?.list(allowsNull: false).texts() ?? []
        rule.regex = node["regex"]?.string ?? ""
        if rule.attributes.isEmpty && rule.regex.isEmpty {
            throw node.error("an attribute rule needs attributes or a regex")
        }
        return rule
    }
}
