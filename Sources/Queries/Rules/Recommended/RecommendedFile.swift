import LogModel

/// A file of config/rules, which the unedited rules of its copies follow (decision 0118).
public struct RecommendedFile: Sendable {
    /// A group as it is evaluated.
    public struct Followed: Equatable, Sendable {
        public var group: RuleGroup
        /// The dropped rules whose firing alerts no rule of ``group`` would continue.
        public var retired: [Rule] = []

        public init(_ group: RuleGroup) { self.group = group }
    }

    /// Today's groups.
    public let groups: [RuleGroup]
    private let texts: [ShippedText]

    /// - Parameter name: the file's name without its ending.
    public init(_ name: String, groups: [RuleGroup]) {
        self.init(groups: groups, texts: ShippedText.all[name] ?? [])
    }

    init(groups: [RuleGroup], texts: [ShippedText]) {
        self.groups = groups
        self.texts = texts
    }

    /// Returns a group of a copy with today's rules in the place of its unedited ones.
    ///
    /// - Parameter groupNames: those of the copy's namespace.
    public func followed(_ written: RuleGroup, among groupNames: [String]) -> Followed {
        guard let shipped = release(of: written) else { return Followed(written) }
        var result = Followed(settings(of: written, shipped))
        result.group.rules = []
        for rule in written.rules {
            var successor = successor(of: rule, in: written, shipped)
            successor?.isPaused = rule.isPaused
            if let successor { result.group.rules.append(successor) }
            let isContinued = successor?.labels == rule.labels
            if !isContinued && rule.kind == .alert && !rule.isPaused { result.retired.append(rule) }
        }
        for group in groups {
            let isHome =
                groupNames.contains(group.name)
                ? group.name == written.name : result.group.standsIn(for: group, shipped)
            for var rule in group.rules where isAdded(rule, to: written, shipped, isHome: isHome) {
                let namesakes = written.rules.filter { $0.name == rule.name }
                rule.isPaused = !namesakes.isEmpty && namesakes.allSatisfy(\.isPaused)
                result.group.rules.append(rule)
            }
        }
        return result
    }

    /// Returns today's version of an edited rule, as the only rule of its group.
    public func replacement(for rule: Rule, in group: RuleGroup) -> RuleGroup? {
        let namesakes = group.rules.filter { $0.name == rule.name }
        let present = namesakes.map(\.textHash)
        let missing = rules(named: rule.name).filter { !present.contains($0.textHash) }
        let edited = namesakes.filter { !isUnedited($0) }
        guard var current = zip(edited, missing).first(where: { $0.0 == rule })?.1 else {
            return nil
        }
        current.isPaused = rule.isPaused
        var replacement = group
        replacement.rules = [current]
        return replacement
    }

    private func rules(named name: String) -> [Rule] {
        groups.flatMap(\.rules).filter { $0.name == name }
    }

    private func isUnedited(_ rule: Rule) -> Bool { texts.has(rule.textHash) }

    /// Returns the texts of the release from which a group was copied: the latest that has the most
    /// of its rules. Without an unedited rule, nothing shows that the group is a copy.
    private func release(of group: RuleGroup) -> [ShippedText]? {
        let hashes = group.rules.map(\.textHash)
        let unedited = texts.filter { hashes.contains($0.hash) }
        let firsts = hashes.compactMap { hash in
            unedited.filter { $0.hash == hash }.map(\.releases.lowerBound).min()
        }
        guard let earliest = firsts.max(), texts.contains(where: { $0.group == group.name })
        else { return nil }
        let ranks = (earliest...ShippedText.today).map { release in
            (matches: unedited.count { $0.releases.contains(release) }, release: release)
        }
        let best = ranks.max { ($0.matches, $0.release) < ($1.matches, $1.release) }
        return best.map { best in texts.filter { $0.releases.contains(best.release) } }
    }

    /// Unedited settings follow too, unless a rule has moved to a group with other ones.
    private func settings(of written: RuleGroup, _ shipped: [ShippedText]) -> RuleGroup {
        let elsewhere = groups.filter { $0.name != written.name }.flatMap(\.rules).map(\.name)
        let hasMoved = written.rules.contains { elsewhere.contains($0.name) }
        guard shipped.has(written.settingsHash), !hasMoved,
            var current = groups.first(where: { $0.name == written.name })
        else { return written }
        current.rules = written.rules
        return current
    }

    /// Returns the texts of one name that only the copy's release has, and those that only today's
    /// has. They replace each other in their order.
    private func changes(of name: String, _ shipped: [ShippedText]) -> (old: [String], new: [Rule])
    {
        let current = rules(named: name)
        let currentHashes = current.map(\.textHash)
        let old = shipped.filter { $0.name == name && !currentHashes.contains($0.hash) }
        return (old.map(\.hash), current.filter { !shipped.has($0.textHash) })
    }

    /// Returns nil for a rule that is dropped.
    private func successor(of rule: Rule, in written: RuleGroup, _ shipped: [ShippedText]) -> Rule?
    {
        let current = rules(named: rule.name)
        if !isUnedited(rule) || current.map(\.textHash).contains(rule.textHash) { return rule }
        let (old, new) = changes(of: rule.name, shipped)
        if old.contains(rule.textHash) { return zip(old, new).first { $0.0 == rule.textHash }?.1 }
        // The text is older than the rest of its group.
        return written.rules.count { $0.name == rule.name } == 1 ? current.first : nil
    }

    /// Whether the copy's release lacked the rule, so that nobody can have deleted it.
    private func isAdded(
        _ rule: Rule, to written: RuleGroup, _ shipped: [ShippedText], isHome: Bool
    ) -> Bool {
        let (old, new) = changes(of: rule.name, shipped)
        guard new.dropFirst(old.count).contains(rule) else { return false }
        let namesakes = written.rules.filter { $0.name == rule.name }
        let isNameNew = !shipped.contains { $0.name == rule.name }
        return isNameNew ? isHome && namesakes.isEmpty : namesakes.contains(where: isUnedited)
    }
}

extension RuleGroup {
    /// Whether it takes the new rules of a group that its namespace lacks: it has rules of that
    /// group, or it is the first group of a release that had no such group.
    fileprivate func standsIn(for missing: RuleGroup, _ shipped: [ShippedText]) -> Bool {
        let ofMissing = shipped.filter { $0.group == missing.name }
        if ofMissing.isEmpty { return name == shipped.first?.group && lateness == missing.lateness }
        return rules.contains { ofMissing.has($0.textHash) }
    }
}

extension [ShippedText] {
    fileprivate func has(_ hash: String) -> Bool { contains { $0.hash == hash } }
}
