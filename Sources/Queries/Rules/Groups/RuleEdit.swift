import LogModel

/// A change of one rule that leaves the rest of its group as it is.
///
/// The rule is identified by its ``RuleGroup/revision(of:)``, so the change fails if it has been edited since it was read.
public enum RuleEdit: Sendable {
    /// Both have a group with exactly one rule. Its settings apply to a new group, and its `max_lateness` to a group without other rules.
    case add(RuleGroup)
    case replace(revision: String, RuleGroup)
    case setPaused(revision: String, Bool)
    case remove(revision: String)

    /// Returns nil if the group does not have the revision.
    public func applied(to old: RuleGroup) -> RuleGroup? {
        var group = old
        func position(_ revision: String) -> Int? { old.rules.firstIndex { old.revision(of: $0) == revision } }
        switch self {
        case .add(let definition):
            if old.rules.isEmpty {
                group = definition
                group.name = old.name
            } else {
                group.rules += definition.rules
            }
        case .replace(let revision, let definition):
            guard let index = position(revision) else { return nil }
            group.rules.replaceSubrange(index...index, with: definition.rules)
            // The overview lists `0s` for every group without a duration, and clients send it back.
            if old.rules.count == 1 && definition.maxLateness != old.maxLateness {
                group.lateness = definition.maxLateness > 0 ? definition.lateness : nil
            }
        case .setPaused(let revision, let isPaused):
            guard let index = position(revision) else { return nil }
            group.rules[index].isPaused = isPaused
        case .remove(let revision):
            guard let index = position(revision) else { return nil }
            group.rules.remove(at: index)
        }
        return group
    }

    /// The rule that is added, or that replaces another.
    public var newRule: Rule? {
        switch self {
        case .add(let definition), .replace(_, let definition): definition.rules.first
        case .setPaused, .remove: nil
        }
    }
}

extension RuleGroup {
    /// A hash of the rule and of the group's settings, but not of its other rules.
    public func revision(of rule: Rule) -> String {
        var alone = self
        alone.rules = [rule]
        return AlertNotice.hash([alone.yaml])
    }
}

/// What the web UI stores in a rule. It uses only what Loki's rule format has, so other clients read and preserve it.
extension Rule {
    private static let pausedLabel = Label("sigyn_paused", "true")

    /// As a label, this also changes the rule's identity: its alerts and series end as those of a removed rule do.
    public var isPaused: Bool {
        get { labels.contains(Self.pausedLabel) }
        set {
            labels.removeAll { $0.name == Self.pausedLabel.name }
            if newValue { labels = (labels + [Self.pausedLabel]).sorted() }
        }
    }
}
