import LogModel

/// Rules have no IDs, so their earlier versions are found by what has stayed the same.
extension [Rule] {
    /// Returns the version of each rule before its group was edited, or nil for an added rule.
    func predecessors(in old: [Rule]) -> [Rule?] {
        var matching = RuleMatching(self, old)
        matching.pair { $0.listedTexts }
        matching.pair { [$0.name] + $0.labels.texts }
        matching.pair { [$0.name] }
        matching.pair { [$0.expression.trimmingSpaces()] }
        if count == old.count { matching.pairByPosition() }
        return matching.matches
    }

    /// Returns the rules of another group that have the same names and expressions, if all have one.
    func originals(in other: [Rule]) -> [Rule]? {
        guard prefix(1).allSatisfy({ rule in other.contains { $0.name == rule.name } }) else {
            return nil
        }
        var matching = RuleMatching(self, other)
        matching.pair { $0.listedTexts }
        matching.pair { [$0.name, $0.expression.trimmingSpaces()] }
        let found = matching.matches.compactMap(\.self)
        return found.count == count ? found : nil
    }
}

/// Pairs new rules with old ones of the same kind, each at most once.
private struct RuleMatching {
    private let new: [Rule]
    /// Nil once it is paired.
    private var old: [Rule?]
    private(set) var matches: [Rule?]

    init(_ new: [Rule], _ old: [Rule]) {
        self.new = new
        self.old = old
        matches = new.map { _ in nil }
    }

    /// Pairs the remaining rules that have equal keys, in their order.
    mutating func pair(by key: (Rule) -> [String]) {
        var candidates: [[String]: [Int]] = [:]
        for case (let index, let rule?) in old.enumerated().reversed() {
            candidates[[rule.kind.rawValue] + key(rule), default: []].append(index)
        }
        for (index, rule) in new.enumerated() where matches[index] == nil {
            guard let oldIndex = candidates[[rule.kind.rawValue] + key(rule)]?.popLast() else {
                continue
            }
            matches[index] = old[oldIndex]
            old[oldIndex] = nil
        }
    }

    mutating func pairByPosition() {
        for index in new.indices where matches[index] == nil && old[index]?.kind == new[index].kind
        {
            matches[index] = old[index]
            old[index] = nil
        }
    }
}

extension Rule {
    fileprivate var listedTexts: [String] {
        [name, expression.trimmingSpaces(), "\(pendingTime)"] + labels.texts + annotations.texts
    }
}

extension [Label] {
    var texts: [String] { flatMap { [$0.name, $0.value] } }
}
