import LogModel
import LogQL

/// A command of CloudWatch Logs Insights, other than `stats` and what follows that.
enum InsightsCommand: Sendable {
    case filter(SearchExpression)
    /// A regular expression with these named groups.
    case parse(String, names: [String])
    case sort([(field: FieldName, isDescending: Bool)])
    case order(isOldestFirst: Bool)
    case columns([FieldName], replacesEarlier: Bool)
    case limit(Int)
}

/// Reads one ``InsightsCommand``.
struct InsightsParser {
    private static let names = ["filter", "where", "fields", "display", "sort", "limit", "parse"]

    private(set) var scanner: StatsScanner
    private(set) var warnings: [String] = []
    private let name: String
    private let hasServiceNames: Bool
    /// Those of the terms before it.
    var extractedFields: [String] = []

    /// Nil unless the text starts with `|` and a command. A command needs no `|` if it
    /// cannot be taken for words such as `limit exceeded`.
    init?(_ text: Substring, hasServiceNames: Bool) {
        var ahead = StatsScanner(text)
        let hasBar = ahead.take("|")
        name = ahead.word.lowercased()
        guard Self.names.contains(name) else { return nil }
        let rest = ahead.rest.dropFirst(name.count)
        guard rest.first?.isWhitespace == true || rest.first == "(" else { return nil }
        scanner = StatsScanner(rest, stage: name)
        self.hasServiceNames = hasServiceNames
        // `| limit > 5` is a label filter.
        if scanner.rest.prefixMatch(of: /[=<>]|![=~]|in\s*+\(/) != nil { return nil }
        let mayBeWords = !hasBar || name == "limit" || name == "parse" || name == "display"
        if mayBeWords && !isUnmistakable(hasBar: hasBar) { return nil }
    }

    private func isUnmistakable(hasBar: Bool) -> Bool {
        let rest = scanner.rest
        func starts(_ regex: Regex<Substring>) -> Bool { rest.prefixMatch(of: regex) != nil }
        switch name {
        case "filter":
            let condition = rest.trimmingPrefix(/(?i)(?:[(!\s]|not\s)*+/)
            let start =
                /(?i)`|(?:is|str|to)\w++\s*+\(|[\w.@-]++\s*+(?:[=<>]|![=~]|(?:not\s++)?(?:like\s*+["'\/\d]|in\s*+[\[(]))/
            return condition.prefixMatch(of: start) != nil
        case "parse":
            return starts(/(?i)(?:[\w.@]++\s++)?(?:["'].*["']\s++as\s|\/.*\(\?P?<)/)
        case "limit":
            return starts(/\d++\s*+\|/) || hasBar && starts(/\d++\s*+(?:#|$)/)
        case "sort":
            return starts(/(?i)@timestamp|@\w++\s++(?:asc|desc)|[\w.@]++\s++(?:asc|desc)\s*+\|/)
        case "fields", "display":
            let command = /(?i)[^|]*+\|\s*+(?:filter|fields|display|limit|parse|dedup|sort\s++@)/
            return starts(/(?:[\w.]++\s*+,\s*+)*+(?:\w++\()*+@\w++(?!:)|[\w.]++\s*+,[^|]*+\|/)
                || starts(command)
                || hasBar && starts(/[\w.]++\s*+(?:[,|]|$)/)
        default:
            return false
        }
    }

    mutating func command() throws(SyntaxError) -> InsightsCommand {
        let command =
            switch name {
            case "filter", "where": try filter()
            case "parse": try parse()
            case "sort": try sort()
            case "limit": try limit()
            default: try columns()
            }
        guard scanner.isAtStageEnd else {
            let operators = if case .filter = command { "`and`, `or`, " } else { "" }
            throw scanner.expected(
                "\(operators)`|` or the end. To search for text, put it in quotes")
        }
        return command
    }

    private mutating func filter() throws(SyntaxError) -> InsightsCommand {
        var parser = FilterParser(scanner.rest, hasServiceNames: hasServiceNames)
        let expression = try parser.disjunction()
        scanner = parser.scanner
        warnings = parser.warnings
        return .filter(expression)
    }

    private mutating func limit() throws(SyntaxError) -> InsightsCommand {
        guard let count = Int32(scanner.word), count > 0 else {
            throw scanner.expected("a number of lines above 0")
        }
        scanner.skip(scanner.word)
        return .limit(Int(count))
    }

    private func field(_ key: String) throws(SyntaxError) -> FieldName {
        try FieldName(checking: key, hasServiceNames: hasServiceNames, extracted: extractedFields)
    }

    private mutating func columns() throws(SyntaxError) -> InsightsCommand {
        var columns: [FieldName] = []
        repeat {
            let key = try scanner.name("a field")
            if key == InsightsName.line {
                columns.append(try field(PlainSearch.lineField))
            } else if !InsightsName.times.contains(key) {
                columns.append(try field(key))
            }
        } while scanner.take(",")
        guard scanner.isAtStageEnd else {
            throw scanner.expected("only names and commas; `stats` has arithmetic and `as`")
        }
        return .columns(columns, replacesEarlier: name == "display")
    }

    private mutating func sort() throws(SyntaxError) -> InsightsCommand {
        var keys: [(field: FieldName, isDescending: Bool)] = []
        _ = scanner.take("by")
        repeat {
            let key = try scanner.name("a field, as in `sort took desc`")
            let isDescending = !scanner.take("asc") && scanner.take("desc")
            if InsightsName.times.contains(key) {
                if keys.isEmpty { return .order(isOldestFirst: !isDescending) }
                throw SyntaxError(.query, "invalid `sort`: expected either fields or `\(key)`")
            }
            keys.append((try field(key), isDescending))
        } while scanner.take(",")
        return .sort(keys)
    }

    private mutating func parse() throws(SyntaxError) -> InsightsCommand {
        _ = scanner.take(InsightsName.line)
        if let regex = scanner.enclosed(by: "/") {
            let group = /\(\?P?<@?(\w++)>/
            let names = regex.matches(of: group).map { String($0.1) }
            try ExtractTerm.checkNames(names)
            return .parse(regex.replacing(group) { "(?P<\($0.1)>" }, names: names)
        }
        guard let glob = scanner.string() else {
            throw scanner.expected(#"the whole line, as in `parse @message "took * ms" as took`"#)
        }
        try scanner.require("as")
        var names: [String] = []
        repeat {
            names.append(FieldName.bareName(of: try scanner.name("a name")))
        } while scanner.take(",")
        try ExtractTerm.checkNames(names)
        let texts = glob.split(separator: "*", omittingEmptySubsequences: false)
        guard texts.count == names.count + 1 else { throw scanner.expected("a name for each `*`") }
        let captures = zip(names, texts.dropFirst()).map { name, text in
            text.isEmpty ? "(?P<\(name)>.*)" : "(?P<\(name)>.*?)" + LogQLText.escaped(text)
        }
        return .parse(LogQLText.escaped(texts[0]) + captures.joined(), names: names)
    }
}
