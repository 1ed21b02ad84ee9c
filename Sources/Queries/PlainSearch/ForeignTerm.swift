import LogModel

/// Terms of other search languages, which plain search reads as text or as a value.
enum ForeignTerm {
    private static let operators = [
        "and": "AND", "&": "AND", "or": "OR", "Or": "OR", "not": "NOT", "!": "NOT", "IN": "=",
    ]
    /// The operators of SQL that have another form here.
    private static let keywords = [
        "IN": "NAME=(A,B)` or `NAME!=(A,B)", "XOR": "(A OR B) NOT (A AND B)", "LIKE": "NAME=A*",
        "BETWEEN": "NAME:[A TO B]",
    ]

    /// Returns what such a term probably means; nil for other terms.
    static func respelled(_ term: String) -> String? {
        if let respelled = respelledOperator(term) { return respelled }
        if let match = term.wholeMatch(of: /\/(.+)\//) {
            return "|~ " + GoQuote.quoted("(?i)\(match.1)")
        }
        return term.wholeMatch(of: /\w++(?:\?\w*+)++/) == nil ? nil : term.replacing("?", with: "*")
    }

    /// Nil unless the atom looks like an operator, or has one in its value.
    ///
    /// - Parameter isCombined: with a negation or other operators, which can hide that it matches
    ///   nothing.
    static func warning(
        for atom: TermScanner.Atom, isCombined: Bool, precedesGroup: Bool
    ) -> String? {
        if atom.text.hasPrefix("extract:") {
            return #"`extract:` needs quotes and a name, as in extract:"duration: <took> ms""#
        }
        if atom.isQuoted { return nil }
        let keyword = keywords[precedesGroup && atom.text == "in" ? "IN" : atom.text]
        let meant =
            keyword ?? misplacedOperator(in: atom, isCombined: isCombined)
            ?? respelledOperator(atom.text)
        return meant.map {
            "`\(atom.text)` is taken literally: write `\($0)` if you mean that, or else use quotes"
        }
    }

    /// Returns the form that an operator needs where it stands apart from its terms, or within one.
    private static func misplacedOperator(in atom: TermScanner.Atom, isCombined: Bool) -> String? {
        let text = atom.text
        if text == ":" { return "NAME:VALUE" }
        if text == "-" && isCombined { return "NOT" }
        if let key = atom.comparison?.key {
            if text.hasSuffix(",") { return "\(key)=(A,B)` or `\(key)!=(A,B)" }
            if atom.values.count > 1 && atom.values.contains(where: isOperatorInList) {
                return "\(key)=A AND NOT \(key)=B"
            }
        }
        if text.hasSuffix(":"), let key = text.wholeMatch(of: /([\w.@-]++):/)?.1 {
            return isCombined || Alternative.conditionKeys.contains(String(key))
                ? "\(key):VALUE" : nil
        }
        guard text.contains(where: "&|\"".contains), atom.values.count == 1 else { return nil }
        let spaced = text.replacing(/&&|\|\||(^|")(AND|OR|NOT)(?=")/) {
            "\($0.1 ?? "") \($0.2 ?? $0.0) "
        }
        let words = spaced.split(separator: " ").joined(separator: " ")
        return words == text ? nil : words
    }

    private static func isOperatorInList(_ value: String) -> Bool {
        let hasSign = value.first == "-" || value.first == "!"
        let isNegated = hasSign && value.dropFirst().first?.isLetter == true
        return isNegated || value == "and" || value == "not" || value == "&&"
    }

    private static func respelledOperator(_ term: String) -> String? {
        if let keyword = operators[term] { return keyword }
        // A long list must not cost a regular expression for each of its terms.
        guard term.contains(where: "+!<,|".contains) || term.contains("..") || term.contains(":=")
        else { return nil }
        if let match = term.wholeMatch(of: /([+!])([^\W\d].*+)/) {
            return (match.1 == "!" ? "-" : "") + String(match.2)
        }
        let comparison = /([\w.@-]++)(:=|:!=?|<>|!==?|[:=])(.++)/
        guard let (_, key, sign, value) = term.wholeMatch(of: comparison)?.output else {
            return nil
        }
        if sign == ":=" { return "\(key)=\(value)" }
        if [":!", ":!=", "<>", "!=="].contains(sign) { return "\(key)!=\(value)" }
        if let bounds = value.wholeMatch(of: /(\d++)\.\.(\d++)/), sign != "!=" {
            return "\(key):[\(bounds.1) TO \(bounds.2)]"
        }
        let isList =
            key.first?.isNumber == false
            && value.wholeMatch(of: /[\w.\/-]++(?:[,|][\w.\/-]++)++/) != nil
        return isList ? "\(key)\(sign)(\(value.replacing("|", with: ",")))" : nil
    }
}
