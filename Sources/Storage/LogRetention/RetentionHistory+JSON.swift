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
        json.set("tenants", .byTenant(policy.tenants.mapValues(\.json)))
        var sizes = policy.tenantSizes.tenants
        if policy.tenantSizes.others > 0 { sizes[""] = policy.tenantSizes.others }
        if !sizes.isEmpty { json.set("tenant_size_max", .byTenant(sizes.mapValues { .number("\($0)") })) }
        let ageRules = policy.ageFingerprints.mapValues { JSONValue.array($0.map { .text($0) }) }
        if !ageRules.isEmpty { json.set("age_rules", .byTenant(ageRules)) }
        return json.value
    }

    fileprivate init?(_ json: JSONValue) {
        guard let nodes = json.list("nodes", \.unsigned), let bytesMax = json["size_max"]?.integer,
            let others = json["default"].flatMap({ RetentionRules($0) }), let tenants = json["tenants"]?.values({ RetentionRules($0) }),
            var sizes = (json["tenant_size_max"] ?? .members([])).values({ $0.unsigned.flatMap { Int(exactly: $0) } }),
            let ageRules = (json["age_rules"] ?? .members([])).values({ $0.array?.compactMap(\.string) })
        else { return nil }
        let otherSizes = sizes.removeValue(forKey: "") ?? 0
        let policy = RetentionPolicy(
            tenants: tenants, others: others, bytesMax: Int(bytesMax), tenantSizes: TenantSizeLimits(tenants: sizes, others: otherSizes),
            ageFingerprints: ageRules)
        self.init(policy: policy, nodes: Set(nodes), ended: json["ended"]?.integer, grace: json["grace"]?.integer ?? 0)
    }
}

extension JSONValue {
    fileprivate static func byTenant(_ values: [String: JSONValue]) -> JSONValue {
        .members(values.sorted { $0.key < $1.key }.map { ($0.key, $0.value) })
    }

    /// Returns nil unless this is an object whose values are all valid.
    fileprivate func values<T>(_ decode: (JSONValue) -> T?) -> [String: T]? {
        guard let object else { return nil }
        var values: [String: T] = [:]
        for (name, json) in object {
            guard let value = decode(json) else { return nil }
            values[name] = value
        }
        return values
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
