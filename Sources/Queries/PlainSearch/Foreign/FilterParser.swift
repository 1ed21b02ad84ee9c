import LogModel
import LogQL

/// Reads a condition of CloudWatch: what follows `filter` in Logs Insights, or a filter pattern
/// such as `{ $.code = 5* }`. Unlike in a plain search, no word stands for itself.
struct FilterParser {
    /// What a field is compared with.
    private struct Literal {
        let text: String
        /// For a number without quotes, a regular expression for its decimal spellings.
        var spellings: String?
    }

    private static let depthMax = 16
    private static let functions = "ispresent, isempty, isblank, strcontains or isIpv4InSubnet"

    var scanner: StatsScanner
    let hasServiceNames: Bool
    private(set) var warnings: [String] = []
    /// A pattern has wildcards, and its `!=` needs the field.
    private var isPattern = false

    init(_ text: Substring, hasServiceNames: Bool) {
        scanner = StatsScanner(text, stage: "filter")
        self.hasServiceNames = hasServiceNames
    }

    /// Whether a filter pattern for JSON starts here.
    static func startsPattern(_ text: some StringProtocol) -> Bool {
        text.hasPrefix("{")
            && text.dropFirst().drop { $0.isWhitespace || $0 == "(" }.hasPrefix("$.")
    }

    mutating func pattern() throws(SyntaxError) -> SearchExpression {
        isPattern = true
        try scanner.require("{")
        let expression = try disjunction()
        try scanner.require("}")
        return expression
    }

    mutating func disjunction(depth: Int = 0) throws(SyntaxError) -> SearchExpression {
        var branches: [SearchExpression] = []
        repeat {
            var parts: [SearchExpression] = []
            repeat {
                parts.append(try operand(depth: depth))
            } while scanner.take("and") || scanner.take("&&")
            branches.append(SearchExpression(allOf: parts))
        } while scanner.take("or") || scanner.take("||")
        return SearchExpression(anyOf: branches)
    }

    mutating func operand(depth: Int = 0) throws(SyntaxError) -> SearchExpression {
        guard depth < Self.depthMax else { throw scanner.expected("fewer nested conditions") }
        if scanner.take("not") || scanner.take("!") { return .not(try operand(depth: depth + 1)) }
        if scanner.take("(") {
            let inner = try disjunction(depth: depth + 1)
            try scanner.require(")")
            return inner
        }
        return scanner.isAtCall ? try call() : try comparison(of: try key())
    }

    private mutating func key() throws(SyntaxError) -> String {
        _ = scanner.take("$.")
        var path = try scanner.name("a field, as in `status >= 500` or `@message like /timeout/`")
        if InsightsName.times.contains(path) { throw SyntaxError(.query, ForeignTerm.timeAdvice) }
        if scanner.rest.first == "[" {
            let rest = scanner.rest.prefix { !$0.isWhitespace && !"=!<>".contains($0) }
            scanner.skip(rest)
            path += rest
        }
        let parts = path.split { ".[]".contains($0) }.filter { $0 != "*" }
        let names = parts.prefix(1) + parts.dropFirst().filter { Int($0) == nil }
        let key = names.joined(separator: ".")
        if key.isEmpty { throw scanner.expected("the name of a field before it") }
        if names.count < parts.count {
            warnings.append("`\(path)` tests every element, whatever its index: write `\(key)`")
        }
        return key
    }

    // MARK: Comparisons

    private mutating func comparison(of key: String) throws(SyntaxError) -> SearchExpression {
        if scanner.take("not") { return .not(try membership(of: key)) }
        if scanner.take("!~") { return .not(try containing(key, try likePattern())) }
        if scanner.take("=~") { return try containing(key, try likePattern()) }
        if scanner.take("is") { return try constant(key) }
        guard let sign = Condition.Operator.allCases.first(where: { scanner.take($0.rawValue) })
        else { return try membership(of: key) }
        if sign.isOrdering {
            let invalid = scanner.expected("a number, a duration or a size")
            let bound = String(try value().trimmingPrefix("+"))
            guard Quantity(bound) != nil else { throw invalid }
            return try test(key, sign, [bound])
        }
        let equality =
            if let regex = scanner.enclosed(by: isPattern ? "%" : "") {
                try containing(key, regex)
            } else {
                try equal(key, [try literal()])
            }
        guard sign == .notEqual else { return equality }
        return isPattern ? .all([try present(key), .not(equality)]) : .not(equality)
    }

    private mutating func membership(of key: String) throws(SyntaxError) -> SearchExpression {
        if scanner.take("like") { return try containing(key, try likePattern()) }
        if scanner.take("exists") { return try present(key) }
        guard scanner.take("in") else {
            throw scanner.expected(
                "a comparison of `\(key)`, such as `= 5`, `like /a/` or `in [1, 2]`")
        }
        try scanner.require("[")
        var values: [Literal] = []
        repeat { values.append(try literal()) } while scanner.take(",")
        try scanner.require("]")
        return try equal(key, values)
    }

    private mutating func constant(_ key: String) throws(SyntaxError) -> SearchExpression {
        guard let value = ["true", "false"].first(where: { scanner.take($0) }) else {
            throw scanner.expected("TRUE or FALSE; for a null or missing field, write `-\(key)=*`")
        }
        return try equal(key, [Literal(text: value)])
    }

    private mutating func literal() throws(SyntaxError) -> Literal {
        if let text = scanner.string() { return Literal(text: text) }
        let word = try value()
        return Literal(text: word, spellings: Quantity.spellings(ofNumber: word))
    }

    private mutating func value() throws(SyntaxError) -> String {
        if let text = scanner.string() { return text }
        let word = scanner.rest.prefix { !$0.isWhitespace && !"()[]{},|&=<>\"'".contains($0) }
        // In Logs Insights, a bare word is another field.
        let isConstant =
            isPattern || ["true", "false"].contains(word) || Quantity(String(word)) != nil
        guard !word.isEmpty && isConstant else {
            throw scanner.expected("a number, or text in quotes")
        }
        scanner.skip(word)
        return String(word)
    }

    private mutating func likePattern() throws(SyntaxError) -> String {
        if let regex = scanner.enclosed(by: "/") {
            return scanner.take("i") ? "(?i)" + regex : regex
        }
        let text = try value()
        if text.hasPrefix("%") || text.hasPrefix("*") || text.hasSuffix("*") {
            warnings.append("`like` takes \(GoQuote.quoted(text)) literally: write `like /a.*b/`")
        }
        return LogQLText.escaped(text)
    }

    // MARK: Functions

    private mutating func call() throws(SyntaxError) -> SearchExpression {
        let unknown = scanner.expected("\(Self.functions); to ignore case, write `like /(?i)text/`")
        let function = try scanner.name("a function").lowercased()
        try scanner.require("(")
        if scanner.isAtCall { throw unknown }
        let key = try key()
        let result: SearchExpression
        switch function {
        case "ispresent": result = try present(key)
        case "isempty": result = .not(try present(key))
        case "isblank": result = .not(try containing(key, #"\S"#))
        case "strcontains":
            try scanner.require(",")
            result = try containing(key, LogQLText.escaped(try value()))
        case "isipv4insubnet", "isipinsubnet", "cidr": result = try subnets(of: key)
        default: throw unknown
        }
        try scanner.require(")")
        guard scanner.take("==") || scanner.take("=") else { return result }
        if scanner.take("0") || scanner.take("false") { return .not(result) }
        guard scanner.take("1") || scanner.take("true") else { throw scanner.expected("0 or 1") }
        return result
    }

    private mutating func subnets(of key: String) throws(SyntaxError) -> SearchExpression {
        let names = try FieldName(checking: key, hasServiceNames: hasServiceNames).testedLabels
        try scanner.require(",")
        let invalid = scanner.expected(
            #"IPv4 networks; for IPv6, write `| \#(names[0]) = ip("…")`"#)
        let texts = scanner.text(upTo: ")").split { $0.isWhitespace || ",\"'".contains($0) }
        let conditions = names.flatMap { name in
            texts.compactMap { Condition(name: name, subnet: String($0)) }
        }
        guard !texts.isEmpty && conditions.count == names.count * texts.count else { throw invalid }
        return .leaf(Alternative(anyOf: conditions))
    }

    // MARK: Meaning

    private func present(_ key: String) throws(SyntaxError) -> SearchExpression {
        key == InsightsName.line ? try containing(key, ".") : try test(key, .equal, ["*"])
    }

    private func equal(_ key: String, _ values: [Literal]) throws(SyntaxError) -> SearchExpression {
        let escaped = values.map { LogQLText.escaped($0.text) }
        let anyValue = "(?:" + escaped.joined(separator: "|") + ")"
        if key == InsightsName.line { return try containing(key, "^\(anyValue)$") }
        // Logs Insights reads a Boolean as a number.
        let booleans = isPattern ? [] : values.compactMap { ["0": "false", "1": "true"][$0.text] }
        let texts = values.filter { $0.spellings == nil }.map(\.text) + booleans
        let numbers = values.compactMap(\.spellings)
        var parts: [SearchExpression] = []
        if !texts.isEmpty {
            let hasWildcard = isPattern && texts[0].contains("*")
            parts.append(try test(key, hasWildcard ? .equal : .exact, texts))
        }
        if !numbers.isEmpty {
            parts.append(try test(key, .matches, [numbers.joined(separator: "|")]))
        }
        if key == "@type" {
            parts.append(try containing(InsightsName.line, "^\(anyValue) RequestId: "))
        }
        return SearchExpression(anyOf: parts)
    }

    private func containing(_ key: String, _ regex: String) throws(SyntaxError) -> SearchExpression
    {
        guard key == InsightsName.line else {
            return try test(key, .matches, [LogQLText.containing(regex)])
        }
        return .leaf(Alternative(anyOf: [Condition(test: .text(regex))]))
    }

    private func test(
        _ key: String, _ sign: Condition.Operator, _ values: [String]
    ) throws(SyntaxError) -> SearchExpression {
        // In CloudWatch, `service` can only be a field.
        let names = key == "service" ? [key, "@service"] : [key]
        var parts: [SearchExpression] = []
        for name in names {
            for value in values {
                let atom = TermScanner.Atom(comparison: (name, sign), values: [value])
                parts.append(.leaf(try Alternative(atom, hasServiceNames: hasServiceNames)))
            }
        }
        return SearchExpression(anyOf: parts)
    }
}
