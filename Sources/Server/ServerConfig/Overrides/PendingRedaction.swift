import LogModel
import Yams

/// The tenants for which an invalid overrides file has a redaction rule that is not in effect. In doubt, a tenant is one of them.
struct PendingRedaction: Equatable, Sendable {
    private struct Rule: Equatable {
        /// Nil: of all tenants.
        var tenant: String?
        var key: Node
        var value: Node
    }

    private(set) var affectsAll = false
    private(set) var tenants: Set<String> = []

    init() {}

    /// - Parameter loaded: the file that is in effect.
    init(in text: String, loaded: String) {
        guard let rules = Self.rules(in: text) else {
            affectsAll = IngestRuleReader.mentionsRedaction(text: text)
            return
        }
        let inEffect = Self.rules(in: loaded) ?? []
        for rule in rules where !inEffect.contains(rule) {
            if let tenant = rule.tenant { tenants.insert(tenant) } else { affectsAll = true }
        }
    }

    var isEmpty: Bool { !affectsAll && tenants.isEmpty }

    /// Returns everything that mentions redaction, or nil if the text is not a YAML mapping.
    private static func rules(in text: String) -> [Rule]? {
        let root: Node.Mapping?
        do throws(ConfigError) { root = try ConfigNode(parsing: text, file: "", example: "").yaml.mapping } catch { return nil }
        var rules: [Rule] = []
        for (key, value) in root ?? Node.Mapping([]) {
            guard key.string == "overrides", let tenants = value.mapping else {
                rules += self.rules(key, value, of: nil)
                continue
            }
            // Rules that are indented like a tenant belong to no known one.
            for (tenant, limits) in tenants { rules += self.rules(tenant, limits, of: limits.mapping == nil ? nil : tenant.string) }
        }
        return rules
    }

    private static func rules(_ key: Node, _ limits: Node, of tenant: String?) -> [Rule] {
        let entries = limits.mapping?.map { (key: $0.key, value: $0.value) } ?? [(key, limits)]
        return entries.flatMap { key, value in
            let items = value.sequence.map(Array.init) ?? [value]
            return items.filter { IngestRuleReader.mentionsRedaction(key) || IngestRuleReader.mentionsRedaction($0) }
                .map { Rule(tenant: tenant, key: key, value: $0) }
        }
    }
}
