import LogModel
import LogQL

/// Rewrites selectors that released versions accepted, although they are not LogQL: with missing or trailing commas, keywords as
/// label names, or line breaks and unknown escapes in strings.
///
///     {json="a" b=~"\d",}   →   {_json="a", _b=~"\\d"}
enum LegacySelector {
    /// Makes any name an identifier. It is removed after parsing.
    private static let namePrefix = "_"
    private static let goEscape = try? Regex2(#"^(?:[abfnrtv\\"]|[0-3][0-7]{2}|x[[:xdigit:]]{2}|u[[:xdigit:]]{4}|U[[:xdigit:]]{8})"#)
    /// The length of `U0001F600`.
    private static let escapeLengthMax = 9
    /// The letters that only RE2 accepts after a backslash.
    private static let regexEscapes = "dDsSwWpPABzQE"

    static func parse(_ text: String) -> LogQuery? {
        guard var query = try? LogQuery(parsingFilter: rewritten(text)) else { return nil }
        query.matchers = query.matchers.map { Matcher(String($0.name.dropFirst(namePrefix.count)), $0.operation, $0.value) }
        return query
    }

    private static func rewritten(_ text: String) -> String {
        var out = ""
        var rest = text[...]
        var separator = ""
        var isInBraces = true
        while let character = rest.popFirst() {
            switch character {
            case "\"": out += quoted(&rest, isRegex: out.last(where: { $0 != " " }) == "~")
            case "`":
                let content = rest.prefix { $0 != "`" }
                out += "`\(content)\(rest[content.endIndex...].prefix(1))"
                rest = rest[content.endIndex...].dropFirst()
            case "," where isInBraces: break
            case _ where isInBraces && isInName(character):
                let tail = rest.prefix(while: isInName)
                out += "\(separator)\(namePrefix)\(character)\(tail)"
                rest = rest[tail.endIndex...]
                separator = ","
            default:
                if character == "}" { isInBraces = false }
                out.append(character.isWhitespace ? " " : character)
            }
        }
        return out
    }

    private static func isInName(_ character: Character) -> Bool { character.asciiValue.map(Bytes.isNameByte) ?? false }

    /// Consumes a string after its opening quote. An unknown escape loses its backslash, unless it has a meaning in a regular expression.
    private static func quoted(_ rest: inout Substring, isRegex: Bool) -> String {
        var out = "\""
        while let character = rest.popFirst() {
            if character == "\"" { return out + "\"" }
            if character == "\n" || character == "\r\n" {
                out += character == "\n" ? #"\n"# : #"\r\n"#
            } else if character != "\\" {
                out.append(character)
            } else if goEscape?.matches(String(rest.prefix(escapeLengthMax))) == true {
                out += "\\\(rest.removeFirst())"
            } else if isRegex, let next = rest.first, regexEscapes.contains(next) || next.isASCII && !isInName(next) {
                out += #"\\"#
            }
        }
        return out
    }
}
