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

    static let timeAdvice =
        "a search cannot compare times: set the time range, with --since or --from in `logq`"

    /// Expressions for whole atoms, and what to write instead.
    private static let spellings = ForeignSpellings([
        (#"\*:[A-Za-z"*].*"#, "WORD"), (#"\?[A-Z"][^=]*"#, "A OR B"),
        (#"[A-Za-z"][\w"]*(?:~\d*|\^[\d.]+)|\w+"[~^]\d+"#, "WORD` or `WO*D"),
        (#"%.+%|/.*(?:[\[|+\\]|\.\*).*/"#, "| filter @message like /REGEX/"),
        (#"[\w.@-]+:/.*(?:[\[|+]|\.\*|\\[dws]).*/"#, "NAME=~REGEX"),
        (#"[\w.@-]+:[\w*-]*\?[\w?*-]*"#, "NAME:A*B"),
        (#"[\w.@-]+:.*\w\\"#, #"NAME:"A B""#),
        (#"[\w.@-]+:\{[^"]*"#, "PARENT.NAME:VALUE"),
        (#"[\w.@-]+\\?\*[\w.]*:.*"#, "NAME:VALUE OR OTHER:VALUE"),
        (#"[\w.@-]+:\[[^\]]*"#, "NAME:[1 TO 9]"),
        (#"\$\.[A-Za-z].*"#, "{ $.NAME = VALUE }"), (#"_missing_:.+"#, "-NAME:*"),
        (#"@message|(?i:ispresent|strcontains)\(.*"#, "| filter CONDITION"),
    ])
    /// The same for whole searches.
    private static let searches = ForeignSpellings([
        (
            #"\[(?:[^\]]*,)?\s*(?:\.\.\.|\w+\s*[!=<>].*|\w+,\s*\w+,.*)[^\]]*\]"#,
            #"extract:"<ip> <_> <user> " user=ann"#
        ),
        (#"(?:fields|display) [\w.]+(?:, ?[\w.]+)+"#, "| fields A, B"),
        (#"fields [\w.]+\s*\|\s*sort .*"#, "| fields A"),
        (#"filter \(*[\w.@]+ [-+*/] [\w.@]+\)* [=<>].*"#, "filter NAME > NUMBER"),
        (#"message: [^\s"(]+ [\w*]+"#, #"message:"A B""#),
        (#"limit \d+"#, "| limit N"), (#"sort [\w.]+ (?:asc|desc)"#, "| sort FIELD"),
        (#"stats count(?: by .*)?"#, "| stats count()"),
        (#"(?:SOURCE ["'l]|pattern @|dedup @|FROM \S+\s*\|).*"#, "service=NAME | filter CONDITION"),
        (#"".*" - ".*""#, #""A" -"B""#),
        (#"[\w.@]+: ?\d{3}(?: \d{3})+"#, "NAME:(A OR B)"),
        (#"(?:[a-z_]+\.){2,}[a-z_]+: ?\w+(?: [a-z]+)+"#, #"NAME:"A B""#),
    ])
    private static let times = ForeignSpellings([
        (
            #"@timestamp\s*:?\s*[<>\[].*|[\w.@-]+\s*:?[<>\[]=?\s*"?(?:now\b|\d{4}-\d\d).*"#,
            timeAdvice
        )
    ])

    /// Nil unless the whole search is of another language, although its terms are words.
    static func warning(forSearch text: String) -> String? {
        searches.remedy(for: text).map { warning("the search", meant: $0) }
    }

    private static func warning(_ subject: String, meant: String) -> String {
        "\(subject) is taken literally: write `\(meant)` if you mean that, or else use quotes"
    }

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
        for atom: TermScanner.Atom, isCombined: Bool, next: Unicode.Scalar?
    ) -> String? {
        if atom.text.hasPrefix("extract:") {
            return #"`extract:` needs quotes and a name, as in extract:"duration: <took> ms""#
        }
        if atom.text == "|" && next?.properties.isLowercase == true {
            return "`|` is taken literally, since no stage follows it: remove it, or use quotes"
        }
        // Most searches need not compile the expressions.
        let hasSigns =
            atom.text.contains(where: "*?~^%/\\{[($@".contains) || atom.text.hasPrefix("_")
        let mayHaveTime =
            hasSigns
            || atom.comparison?.operation?.isOrdering == true
                && atom.text.contains(where: "-w".contains)
        if mayHaveTime, let advice = times.remedy(for: atom.text) { return advice }
        if atom.isQuoted || atom.range != nil || atom.requiredValues != nil { return nil }
        let isKeyword = atom.text == "in" && next == "(" || atom.text == "like" && next == "/"
        let keyword = keywords[isKeyword ? atom.text.uppercased() : atom.text]
        let meant =
            keyword ?? misplacedOperator(in: atom, isCombined: isCombined)
            ?? respelledOperator(atom.text) ?? (hasSigns ? spellings.remedy(for: atom.text) : nil)
        return meant.map { warning("`\(atom.text)`", meant: $0) }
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
        let isNegated = hasSign && value.count > 1 && Quantity(value) == nil
        return isNegated || value == "and" || value == "not" || value == "&&"
    }

    private static func respelledOperator(_ term: String) -> String? {
        if let keyword = operators[term] { return keyword }
        // Phones and word processors replace `-` by a dash.
        if let sign = term.first, "!–—−".contains(sign), let next = term.dropFirst().first,
            next.isLetter || next.isNumber || "\"/".contains(next)
        {
            return "-" + String(term.dropFirst())
        }
        // A long list must not cost a regular expression for each of its terms.
        guard term.contains(where: "+!<>,|".contains) || term.contains("..") || term.contains(":=")
        else { return nil }
        if let match = term.wholeMatch(of: /([+!])([^\W\d].*+)/) {
            return (match.1 == "!" ? "-" : "") + String(match.2)
        }
        let comparison = /([\w.@-]++)(:=|:!=?|<>|!==?|[:=])(.++)/
        guard let (_, key, sign, value) = term.wholeMatch(of: comparison)?.output else {
            return nil
        }
        if sign == "=", let bound = value.wholeMatch(of: /([<>])(\d.*+)/) {
            return "\(key)\(bound.1)=\(bound.2)"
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

/// Regular expressions, each with a remedy. They are compiled once, and run in linear time.
private struct ForeignSpellings: Sendable {
    private let patterns: LabelMatching
    private let remedies: [String]

    init(_ rows: [(pattern: String, remedy: String)]) {
        remedies = rows.map(\.remedy)
        let matchers = rows.map { Matcher("text", .matches, "(?s)(?:\($0.pattern))") }
        do { patterns = try LabelMatching(matchers) } catch {
            preconditionFailure("invalid pattern of a spelling: \(error)")
        }
    }

    func remedy(for text: String) -> String? {
        remedies.indices.first { patterns.holds($0, text) }.map { remedies[$0] }
    }
}
