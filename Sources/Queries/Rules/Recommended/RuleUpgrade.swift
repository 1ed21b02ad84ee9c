import LogModel

/// Brings the recommended groups of one namespace from an earlier release to this one.
///
/// Rules are compared by name. Whatever a user has added, deleted, paused or set stays so.
public struct RuleUpgrade: Sendable {
    public enum Action: String, Sendable {
        case add, replace, remove
        /// The stored rule is that of neither release, so the user decides.
        case edited
        /// The user's own rule in a recommended group.
        case keep
    }

    public struct Change: Equatable, Sendable {
        public let name: String
        public let action: Action
    }

    public let namespace: String
    /// The stored groups that have the name of a recommended one.
    private let stored: [RuleGroup]
    private let released: [RuleGroup]
    private let current: [RuleGroup]
    public private(set) var changes: [Change] = []
    /// Whether the stored groups are those of an earlier release, edited or not.
    public private(set) var isOffered = false

    public init(
        namespace: String, stored: [RuleGroup], released: [RuleGroup], current: [RuleGroup]
    ) {
        let groupNames = Set((released + current).map(\.name))
        self.namespace = namespace
        self.stored = stored.filter { groupNames.contains($0.name) }
        self.released = released
        self.current = current
        let names = (current + self.stored).flatMap(\.rules).map(\.name).withoutRepeats
        changes = names.compactMap { name in
            action(for: name).map { Change(name: name, action: $0) }
        }
        isOffered =
            changes.contains { [.replace, .remove].contains($0.action) }
            || self.stored.contains(where: predatesIncidents)
        if !isOffered { changes.removeAll { $0.action != .edited } }
    }

    /// Changes with every edit of the stored groups.
    public static func revision(of upgrades: [RuleUpgrade]) -> String {
        AlertNotice.hash(upgrades.flatMap { [$0.namespace] + $0.stored.map(\.yaml) })
    }

    private func action(for name: String) -> Action? {
        let own = stored.rules(named: name)
        let old = released.rules(named: name)
        let new = current.rules(named: name)
        if own.isEmpty {
            return old.isEmpty && !new.allSatisfy { isDeleted($0.group) } ? .add : nil
        }
        let isRevised = !(old.areAmong(new) && new.areAmong(old))
        if own.areAmong(old) && isRevised { return new.isEmpty ? .remove : .replace }
        if own.areAmong(new) { return nil }
        return isRevised && !new.isEmpty ? .edited : .keep
    }

    private func isDeleted(_ group: String) -> Bool {
        released[group] != nil && stored[group] == nil
    }

    /// No earlier release could store `incidents`, so this also holds if every rule was edited.
    private func predatesIncidents(_ group: RuleGroup) -> Bool {
        guard current[group.name]?.formsIncidents == true, !group.formsIncidents else {
            return false
        }
        let known = group.rules.filter { !released.rules(named: $0.name).isEmpty }
        let hasNewRule = group.rules.contains { current.has($0) && !released.has($0) }
        return !known.isEmpty && !hasNewRule
    }

    /// Whether the upgrade would make a group, which therefore must not be added beside the old ones.
    public func creates(_ group: String) -> Bool {
        isOffered && stored[group] == nil && released[group] == nil
    }

    /// Whether the alerts of a rule that stays begin to share incidents with other rules.
    public func joinsIncidents(_ name: String) -> Bool {
        groups(replacingEdited: false).contains { group in
            group.formsIncidents && stored[group.name]?.formsIncidents == false
                && group.rules.contains { $0.name == name && $0.kind == .alert }
        }
    }

    /// Returns the groups that change. One without rules is to be deleted.
    public func groups(replacingEdited: Bool) -> [RuleGroup] {
        let actions: [Action] = [.add, .replace, .remove] + (replacingEdited ? [.edited] : [])
        let replaced = names(with: actions)
        return (current + stored).map(\.name).withoutRepeats.compactMap { name in
            var group = settings(of: name)
            group.rules = rules(of: name, replacing: replaced)
            let isSame = stored[name].map { $0 == group } ?? group.rules.isEmpty
            return isSame ? nil : group
        }
    }

    /// The active rules that differ, before and after an upgrade that replaces edited ones too.
    public var compared: (installed: [RuleGroup], recommended: [RuleGroup]) {
        let names = names(with: [.add, .replace, .remove, .edited])
        func differing(in groups: [RuleGroup]) -> [RuleGroup] {
            groups.compactMap { group in
                var group = group
                group.rules.removeAll { !names.contains($0.name) || $0.isPaused }
                return group.rules.isEmpty ? nil : group
            }
        }
        return (differing(in: stored), differing(in: groups(replacingEdited: true)))
    }

    private func names(with actions: [Action]) -> Set<String> {
        Set(changes.filter { actions.contains($0.action) }.map(\.name))
    }

    /// The recommended rules in their order, and then the others.
    private func rules(of group: String, replacing replaced: Set<String>) -> [Rule] {
        var kept = (stored[group]?.rules ?? []).filter { !replaced.contains($0.name) }
        if replaced.isEmpty { return kept }
        var rules: [Rule] = []
        for var rule in current[group]?.rules ?? [] {
            let namesakes = stored.rules(named: rule.name).map(\.rule)
            if replaced.contains(rule.name) && !(namesakes.isEmpty && isDeleted(group)) {
                rule.isPaused = !namesakes.isEmpty && namesakes.allSatisfy(\.isPaused)
                rules.append(rule)
            } else if let index = kept.firstIndex(where: rule.hasDefinition) {
                rules.append(kept.remove(at: index))
            }
        }
        return rules + kept
    }

    /// Each setting follows the release, unless the user has changed it.
    private func settings(of name: String) -> RuleGroup {
        let defaults = RuleGroup(name: name)
        guard var group = stored[name] else { return current[name] ?? defaults }
        guard isOffered, let new = current[name] else { return group }
        let old = released[name] ?? defaults
        func follow<Value: Equatable>(_ setting: WritableKeyPath<RuleGroup, Value>) {
            if group[keyPath: setting] == old[keyPath: setting] {
                group[keyPath: setting] = new[keyPath: setting]
            }
        }
        follow(\.interval)
        follow(\.limit)
        follow(\.queryOffset)
        follow(\.labels)
        follow(\.formsIncidents)
        follow(\.lateness)
        return group
    }
}

private typealias PlacedRule = (group: String, rule: Rule)

extension [RuleGroup] {
    fileprivate subscript(name: String) -> RuleGroup? { first { $0.name == name } }

    fileprivate func rules(named name: String) -> [PlacedRule] {
        flatMap { group in group.rules.filter { $0.name == name }.map { (group.name, $0) } }
    }

    /// Whether a group has the rule, paused or not.
    public func has(_ rule: Rule) -> Bool { flatMap(\.rules).contains(where: rule.hasDefinition) }
}

extension [PlacedRule] {
    fileprivate func areAmong(_ others: [PlacedRule]) -> Bool {
        allSatisfy { own in
            others.contains { $0.group == own.group && $0.rule.hasDefinition(of: own.rule) }
        }
    }
}

extension Rule {
    /// Ignores a pause, and how each release has compiled a search.
    fileprivate func hasDefinition(of other: Rule) -> Bool {
        guard name == other.name else { return false }
        var own = self
        own.isPaused = other.isPaused
        let isSameSearch = searchCondition.map { $0 == other.searchCondition } ?? false
        if isSameSearch || expression.withoutOuterSpace == other.expression.withoutOuterSpace {
            own.expression = other.expression
        }
        return own == other
    }
}

extension [String] {
    fileprivate var withoutRepeats: [String] {
        var seen = Set<String>()
        return filter { seen.insert($0).inserted }
    }
}
