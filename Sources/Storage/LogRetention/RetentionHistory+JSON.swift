import LogCatalog
import LogModel

extension RetentionHistory {
    public var text: String {
        var json = JSONMembers()
        json.set("time", time)
        if let jump { json.set("jump", [.number("\(jump.since)"), .number("\(jump.offset)")]) }
        json.set("policies", entries.map(\.json))
        return json.value.text
    }

    public init?(text: String) {
        let json: JSONValue
        do { json = try JSONValue(parsing: text) } catch { return nil }
        guard let time = json["time"]?.integer, let jump = json.list("jump", \.integer), let entries = json.list("policies", { Entry($0) })
        else { return nil }
        self.init(time: time, jump: jump.count == 2 ? Jump(since: jump[0], offset: jump[1]) : nil, entries: entries)
    }
}

extension RetentionHistory.Entry {
    fileprivate var json: JSONValue {
        var json = JSONMembers()
        json.set("nodes", nodes.sorted().map { .number("\($0)") })
        if let ended { json.set("ended", ended) }
        json.set("grace", grace)
        json.set("size_max", policy.bytesMax)
        json.set("default", policy.others.json)
        let tenants = policy.tenants.map { ($0.key, $0.value.json) } + policy.tenantSizes.members
        json.set("tenants", .members(tenants.sorted { $0.0 < $1.0 }))
        return json.value
    }

    fileprivate init?(_ json: JSONValue) {
        guard let nodes = json.list("nodes", \.unsigned), let bytesMax = json["size_max"]?.integer,
            let others = json["default"].flatMap({ RetentionRules($0) }), let members = json["tenants"]?.object
        else { return nil }
        var tenants: [String: RetentionRules] = [:]
        var sizes: [String: Int] = [:]
        for (tenant, value) in members {
            guard let rules = RetentionRules(value) else { return nil }
            if tenant.hasPrefix(TenantSizeLimits.memberPrefix) {
                guard let limit = rules.rules.first?.priority, limit >= 0 else { return nil }
                sizes[String(tenant.dropFirst(TenantSizeLimits.memberPrefix.count))] = limit
            } else {
                tenants[tenant] = rules
            }
        }
        let otherSizes = sizes.removeValue(forKey: "") ?? 0
        let policy = RetentionPolicy(
            tenants: tenants, others: others, bytesMax: Int(bytesMax), tenantSizes: TenantSizeLimits(tenants: sizes, others: otherSizes))
        self.init(policy: policy, nodes: Set(nodes), ended: json["ended"]?.integer, grace: json["grace"]?.integer ?? 0)
    }
}

/// A size limit is stored as the rule priority of a tenant that cannot exist, because earlier releases drop unknown members when they
/// rewrite the history.
extension TenantSizeLimits {
    fileprivate static let memberPrefix = "@size/"

    fileprivate var members: [(String, JSONValue)] {
        let limits = tenants.map { ($0.key, $0.value) } + (others > 0 ? [("", others)] : [])
        return limits.map { tenant, bytesMax in
            var rule = JSONMembers()
            rule.set("match", [.array([.text("size_max"), .text("="), .text("")])])
            rule.set("priority", bytesMax)
            rule.set("period", 0)
            var rules = JSONMembers()
            rules.set("period", 0)
            rules.set("streams", [rule.value])
            return (Self.memberPrefix + tenant, rules.value)
        }
    }
}

extension RetentionRules {
    fileprivate var json: JSONValue {
        var json = JSONMembers()
        json.set("period", period)
        json.set("streams", rules.map(\.json))
        return json.value
    }

    fileprivate init?(_ json: JSONValue) {
        guard let period = json["period"]?.integer, let rules = json.list("streams", { Rule($0) }) else { return nil }
        self.init(period: period, rules: rules)
    }
}

extension RetentionRules.Rule {
    fileprivate var json: JSONValue {
        var json = JSONMembers()
        json.set("match", matching.matchers.map { .array([.text($0.name), .text($0.operation.rawValue), .text($0.value)]) })
        json.set("priority", priority)
        json.set("period", period)
        return json.value
    }

    fileprivate init?(_ json: JSONValue) {
        let matchers = json.list("match") { parts -> Matcher? in
            guard let name = parts[0]?.string, let operation = parts[1]?.string.flatMap(Matcher.Operation.init),
                let value = parts[2]?.string
            else { return nil }
            return Matcher(name, operation, value)
        }
        guard let matchers, let priority = json["priority"]?.integer, let period = json["period"]?.integer else { return nil }
        do { self.init(matching: try LabelMatching(matchers), priority: Int(priority), period: period) } catch { return nil }
    }
}
