import LogModel

/// Terms of other search languages, which plain search reads as text or as a value.
enum ForeignTerm {
    private static let operators = ["and": "AND", "&&": "AND", "or": "OR", "||": "OR", "not": "NOT", "IN": "="]

    /// Returns what such a term probably means; nil for other terms.
    static func respelled(_ term: String) -> String? {
        if let keyword = operators[term] { return keyword }
        if let match = term.wholeMatch(of: /([+!])(\w.*+)/) { return (match.1 == "!" ? "-" : "") + String(match.2) }
        if let match = term.wholeMatch(of: /([\w.@-]++)[:=](\d++)\.\.(\d++)/) { return "\(match.1):[\(match.2) TO \(match.3)]" }
        if let match = term.wholeMatch(of: /([\w.@-]++):=(.++)/) { return "\(match.1)=\(match.2)" }
        if let match = term.wholeMatch(of: /\/(.+)\//) { return "|~ " + GoQuote.quoted("(?i)\(match.1)") }
        return term.wholeMatch(of: /\w++(?:\?\w*+)++/) == nil ? nil : term.replacing("?", with: "*")
    }
}
