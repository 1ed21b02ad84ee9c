import LogModel
import Yams

/// A group from a client that has seen only ``RuleGroup/withLokiKeys``, such as Grafana. The other
/// keys keep their stored values, unless the client has sent them.
///
/// Grafana saves a whole group for every change. It renames or moves a group, or moves a rule, by
/// saving it in the new place and then deleting it in the old one.
public struct PartialRuleGroup: Sendable {
    public typealias Listing = [(name: String, groups: [RuleGroup])]

    private let group: RuleGroup
    private let sentKeys: [ExtraGroupKey]
    /// The indexes of the rules that have a key that is never listed, and so are complete.
    private let completeRules: Set<Int>

    public var name: String { group.name }
    private var hasOnlyLokiKeys: Bool { sentKeys.isEmpty && completeRules.isEmpty }

    /// - Parameter yaml: the text from which the group was read.
    public init(_ group: RuleGroup, yaml: [UInt8]) throws(RuleMistake) {
        let root = try RuleGroupReader.root(yaml)?.mapping
        let rules = root?["rules"]?.sequence.map(Array.init) ?? []
        self.group = group
        sentKeys = ExtraGroupKey.allCases.filter { root?[$0.rawValue] != nil }
        completeRules = Set(
            rules.indices.filter { index in
                ["keep_firing_for", "search", "measure"].contains {
                    rules[index].mapping?[$0] != nil
                }
            })
    }

    /// Returns the group with the settings that the client could not see.
    ///
    /// - Throws: ``RuleMistake`` if a setting would be lost, or its value is ambiguous.
    public func completed(in namespace: String, from listing: Listing) throws(RuleMistake)
        -> RuleGroup
    {
        let stored = listing.first { $0.name == namespace }?.groups.first { $0.name == name }
        var previous = group.rules.predecessors(in: stored?.rules ?? [])
        let added = previous.indices.filter { previous[$0] == nil }
        var original = stored
        if hasOnlyLokiKeys && (stored == nil || !added.isEmpty) {
            let rules = added.map { group.rules[$0] }
            if let source = try source(of: rules, in: namespace, listing) {
                if let stored { try source.checkMove(to: stored) }
                original = stored ?? source.group
                for (index, rule) in zip(added, source.rules) { previous[index] = rule }
            }
        }
        var result = group
        for key in ExtraGroupKey.allCases where !sentKeys.contains(key) {
            result.copy(key, from: original ?? group)
        }
        for case (let index, let old?) in previous.enumerated() where !completeRules.contains(index)
        {
            try checkUnusualIsKept(at: index, old)
            result.rules[index].keepFiringTime = old.keepFiringTime
        }
        return result
    }

    /// LogQL cannot express `unusual`, so an expression without the comment would lose it.
    private func checkUnusualIsKept(at index: Int, _ old: Rule) throws(RuleMistake) {
        let rule = group.rules[index]
        guard old.condition?.isUnusual == true && rule.condition == nil,
            rule.name == old.name
                || rule.expression.trimmingSpaces() == old.bareExpression.trimmingSpaces()
        else { return }
        throw RuleMistake(
            "cannot remove the comment `# sigyn-search`: the rule would lose `unusual`. "
                + "First save the comment with \"unusual\":false",
            group: name, rule: (index + 1, rule.name))
    }

    /// Finds the group from which all of the rules were moved or copied.
    private func source(of rules: [Rule], in namespace: String, _ listing: Listing)
        throws(RuleMistake) -> Source?
    {
        var found: [(source: Source, rank: Int)] = []
        for (otherNamespace, groups) in listing {
            for other in groups where otherNamespace != namespace || other.name != name {
                let isWhole = other.rules.count == rules.count
                guard isWhole || !rules.isEmpty && rules.count < other.rules.count,
                    let originals = rules.originals(in: other.rules)
                else { continue }
                // A renamed group keeps its namespace, and a moved one its name.
                let isNear = otherNamespace == namespace || other.name == name
                let source = Source(namespace: otherNamespace, group: other, rules: originals)
                found.append((source, (isWhole ? 2 : 0) + (isNear ? 1 : 0)))
            }
        }
        guard let (best, rank) = found.max(by: { $0.rank < $1.rank }) else { return nil }
        guard let rival = found.first(where: { $0.rank == rank && !$0.source.agrees(with: best) })
        else { return best }
        throw RuleMistake(
            "cannot tell whose settings to keep: \(best.path) and \(rival.source.path) have these "
                + "rules, and differ in keys that only /loki/api/v1/rules lists. Save the group there",
            group: name)
    }
}

/// Another group that has the rules that a client is adding.
private struct Source {
    let namespace: String
    let group: RuleGroup
    /// Its versions of the added rules, in their order.
    let rules: [Rule]

    var path: String { GoQuote.quoted(namespace + "/" + group.name) }

    func agrees(with other: Source) -> Bool {
        group.extraKeys(differingFrom: other.group).isEmpty
            && rules.map(\.keepFiringTime) == other.rules.map(\.keepFiringTime)
    }

    func checkMove(to target: RuleGroup) throws(RuleMistake) {
        let lost = group.extraKeys(differingFrom: target).filter(group.extraKeys.contains)
        if lost.isEmpty { return }
        let keys = lost.map { "`\($0.rawValue)`" }.joined(separator: ", ")
        throw RuleMistake(
            "cannot add a rule of \(path): it would lose that group's \(keys). "
                + "Move it to a new group, or save this one at /loki/api/v1/rules",
            group: target.name)
    }
}
