/// What is wrong with a rule group, where, and what to do: Loki's sentence first, as its clients know it.
///
///     unable to decoded rule group: interval wants a duration such as 1m30s, not `1.5m` (line 2)
///     invalid label name: a-b (group "orders", rule 2 "OrderErrors", line 14)
public struct RuleMistake: Error, Equatable, Sendable, CustomStringConvertible {
    public var sentence: String
    /// Name of the group, where it is known.
    public var group: String?
    /// Number, from 1, and name of the rule.
    public var rule: (number: Int, name: String)?
    /// From 1.
    public var line: Int?

    public init(_ sentence: String, group: String? = nil, rule: (number: Int, name: String)? = nil, line: Int? = nil) {
        self.sentence = sentence
        self.group = group
        self.rule = rule
        self.line = line
    }

    /// Of what is no rule group at all, in Loki's words.
    static func undecodable(_ reason: String, line: Int?) -> RuleMistake {
        RuleMistake("unable to decoded rule group: \(reason)", line: line)
    }

    public var description: String {
        var places: [String] = []
        if let group { places.append("group \"\(group)\"") }
        if let rule { places.append("rule \(rule.number)" + (rule.name.isEmpty ? "" : " \"\(rule.name)\"")) }
        if let line { places.append("line \(line)") }
        return places.isEmpty ? sentence : "\(sentence) (\(places.joined(separator: ", ")))"
    }

    public static func == (a: RuleMistake, b: RuleMistake) -> Bool { a.description == b.description }
}
