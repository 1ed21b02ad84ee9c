import LogModel
import LogQL

/// Reads the words and signs of what follows `| stats`, and of the commands of Logs Insights.
struct StatsScanner {
    /// It never starts with a space or a comment.
    private(set) var rest: Substring
    /// Its name, for errors.
    private let stage: String

    init(_ text: Substring, stage: String = "stats") {
        self.stage = stage
        rest = text.drop(while: \.isWhitespace)
        while rest.first == "#" { rest = rest.drop { !$0.isNewline }.drop(while: \.isWhitespace) }
    }

    var isAtStageEnd: Bool { rest.isEmpty || rest.first == "|" }

    /// The name or keyword that comes next; empty if none does.
    var word: Substring {
        guard rest.trimmingPrefix("@").first?.isWordCharacter == true else { return "" }
        return rest.prefix { $0.isWordCharacter || ".@-".contains($0) }
    }

    /// Whether a parenthesis follows the next word.
    var isAtCall: Bool { rest.dropFirst(word.count).first { !$0.isWhitespace } == "(" }

    /// What has been consumed since an earlier state.
    func text(since earlier: StatsScanner) -> String { String(slice(since: earlier)) }

    func slice(since earlier: StatsScanner) -> Substring {
        var text = earlier.rest[..<rest.startIndex]
        while text.last?.isWhitespace == true { text = text.dropLast() }
        return text
    }

    mutating func skip(_ text: some StringProtocol) {
        self = StatsScanner(rest.dropFirst(text.count), stage: stage)
    }

    /// Consumes a sign, or a keyword in any case, if it comes next.
    mutating func take(_ text: String) -> Bool {
        let isNext = text.first?.isLetter == true ? word.lowercased() == text : rest.hasPrefix(text)
        if isNext { skip(text) }
        return isNext
    }

    mutating func require(_ sign: String) throws(SyntaxError) {
        guard take(sign) else { throw expected("`\(sign)`") }
    }

    mutating func name(_ what: String) throws(SyntaxError) -> String {
        if let quoted = enclosed(by: "`"), !quoted.isEmpty { return quoted }
        let name = word
        guard !name.isEmpty else { throw expected(what) }
        skip(name)
        return String(name)
    }

    /// Consumes text between two of the same of these signs, and returns it with its escapes.
    mutating func enclosed(by signs: String) -> String? {
        guard let sign = rest.first, signs.contains(sign) else { return nil }
        var ahead = rest.dropFirst()
        while let next = ahead.first, next != sign { ahead = ahead.dropFirst(next == "\\" ? 2 : 1) }
        if ahead.isEmpty { return nil }
        let text = rest[..<ahead.startIndex].dropFirst()
        self = StatsScanner(ahead.dropFirst(), stage: stage)
        return String(text)
    }

    /// Consumes text in quotes.
    mutating func string() -> String? {
        guard let text = enclosed(by: "\"'") else { return nil }
        return text.contains("\\") ? text.replacing(/\\(["'\\])/) { $0.1 } : text
    }

    /// Consumes `5`, `2%`, `250ms` or `1MiB`, and returns it as a fraction, in seconds or in bytes.
    mutating func quantity() -> (value: Double, unit: StatsUnit)? {
        guard rest.first?.isNumber == true || rest.first == "." else { return nil }
        let text = String(rest.prefix { $0.isWordCharacter || $0 == "." })
        guard let quantity = Quantity(text) else { return nil }
        skip(text)
        guard quantity.unit == .number && take("%") else { return (quantity.amount, quantity.unit) }
        return Quantity(text + "e-2").map { ($0.amount, .ratio) }
    }

    /// Consumes a duration of whole milliseconds.
    mutating func duration(
        _ what: String, atMost maximum: Int64 = .max
    ) throws(SyntaxError) -> Int64 {
        let millisecond: Int64 = 1_000_000
        guard let length = DurationText.parse(String(word)),
            (millisecond...maximum).contains(length),
            length % millisecond == 0
        else { throw expected(what) }
        skip(word)
        return length
    }

    /// Consumes the text up to a sign that is outside of quotes and parentheses, or up to the end.
    mutating func text(upTo end: Character) -> String {
        let start = self
        var depth = 0
        var previous: Character = " "
        while let next = rest.first, next != end || depth > 0 {
            if next == "(" { depth += 1 }
            if next == ")" { depth -= 1 }
            rest = rest.dropFirst()
            if next == "\\" { rest = rest.dropFirst() }
            if next == "\"" || next == "'" && !previous.isWordCharacter { skipQuoted(upTo: next) }
            previous = next
        }
        return text(since: start)
    }

    private mutating func skipQuoted(upTo quote: Character) {
        while let next = rest.popFirst(), next != quote {
            if next == "\\" && quote == "\"" { rest = rest.dropFirst() }
        }
    }

    func expected(_ what: String) -> SyntaxError {
        let token = rest.prefix(40).prefix { !$0.isWhitespace && !"(),|".contains($0) }
        let place =
            rest.isEmpty
            ? "its end" : GoQuote.quoted(String(token.isEmpty ? rest.prefix(1) : token))
        return SyntaxError(.query, "invalid `\(stage)` at \(place): expected \(what)")
    }
}

extension Character {
    fileprivate var isWordCharacter: Bool { isLetter || isNumber || self == "_" }
}
