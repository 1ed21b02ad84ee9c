/// The keys of a group that Loki's API lacks. The only such key of a rule is `keep_firing_for`.
enum ExtraGroupKey: String, CaseIterable, Sendable {
    case queryOffset = "query_offset"
    case maxLateness = "max_lateness"
    case remoteWriteOnly = "remote_write_only"
    case labels
}

extension RuleGroup {
    /// The group with only the keys that Loki lists. Grafana rejects a listing with an unknown key.
    public var withLokiKeys: RuleGroup {
        var group = RuleGroup(name: name)
        group.interval = interval
        group.limit = limit
        group.rules = rules.map { rule in
            var listed = Rule(rule.kind, rule.name, rule.expression)
            listed.pendingTime = rule.pendingTime
            listed.labels = rule.labels
            listed.annotations = rule.annotations
            return listed
        }
        return group
    }

    /// The extra keys that do not have their default values.
    var extraKeys: [ExtraGroupKey] { extraKeys(differingFrom: RuleGroup(name: name)) }

    func extraKeys(differingFrom other: RuleGroup) -> [ExtraGroupKey] {
        ExtraGroupKey.allCases.filter { key in
            var changed = self
            changed.copy(key, from: other)
            return changed != self
        }
    }

    mutating func copy(_ key: ExtraGroupKey, from other: RuleGroup) {
        switch key {
        case .queryOffset: queryOffset = other.queryOffset
        case .maxLateness: lateness = other.lateness
        case .remoteWriteOnly: isRemoteWriteOnly = other.isRemoteWriteOnly
        case .labels: labels = other.labels
        }
    }
}
