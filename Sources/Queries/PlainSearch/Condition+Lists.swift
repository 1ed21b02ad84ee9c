import LogModel

extension [Condition] {
    /// Shorter lists stay as they were typed.
    static var joinedCountMin: Int { 5 }

    /// Returns equivalent alternatives, in which many words, or many values of one name, are one
    /// regular expression. Storage then reads a column once, and not once for each value.
    func joiningLists() -> [Condition] {
        let members = map(ListMember.init)
        let lists = Dictionary(grouping: members.compactMap(\.self), by: \.list)
        var written = Set<ListMember.List>()
        var result: [Condition] = []
        for (condition, member) in zip(self, members) {
            guard let member, let all = lists[member.list], all.count >= Self.joinedCountMin else {
                result.append(condition)
                continue
            }
            guard written.insert(member.list).inserted else { continue }
            result.append(
                member.list.condition(matching: all.map(\.pattern).joined(separator: "|")))
        }
        return result
    }
}

/// A condition that means the same as a branch of a regular expression.
private struct ListMember {
    enum List: Hashable {
        case words
        case values(name: String, readsFields: Bool)

        func condition(matching pattern: String) -> Condition {
            switch self {
            case .words: Condition(test: .text("(?i)" + pattern))
            case .values(let name, let readsFields):
                Condition(test: .value(Matcher(name, .matches, pattern)), readsFields: readsFields)
            }
        }
    }

    let list: List
    let pattern: String

    init?(_ condition: Condition) {
        if condition.isNegated { return nil }
        switch condition.test {
        case .value(let matcher) where matcher.operation == .equal:
            list = .values(name: matcher.name, readsFields: condition.readsFields)
            pattern = LogQLText.escaped(matcher.value)
        case .text(let text) where text.hasPrefix("(?i)"):
            list = .words
            pattern = String(text.dropFirst("(?i)".count))
            // A backslash in one word would change how the escapes of a line are read for all.
            if pattern.contains(#"\\"#) || pattern.isEmpty { return nil }
        default:
            return nil
        }
    }
}
