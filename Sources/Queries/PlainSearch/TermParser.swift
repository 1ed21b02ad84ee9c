import LogQL

/// Cuts a plain search into terms: the expressions and stages that must all hold.
struct TermParser {
    /// So many ends of a pipeline are tried when terms follow it.
    private static let pipelineEndsMax = 8

    private var expressions: ExpressionParser
    private var found: [PlainSearch.Term] = []

    init(_ text: String, hasServiceNames: Bool) {
        expressions = ExpressionParser(text, hasServiceNames: hasServiceNames)
    }

    var warnings: [String] { expressions.warnings }

    private var scanner: TermScanner {
        get { expressions.scanner }
        set { expressions.scanner = newValue }
    }

    mutating func terms() throws(SyntaxError) -> [PlainSearch.Term] {
        scanner.skipSpaces()
        while scanner.current != nil {
            let start = scanner.position
            if scanner.take(operator: "AND") { continue }
            if let command = try command() {
                try add(
                    .command(command), start..<scanner.position, removing: start..<scanner.position)
            } else if let stages = try stages(isFirst: found.isEmpty) {
                try add(stages, start..<scanner.position, removing: start..<scanner.position)
                scanner.skipSpaces()
                _ = scanner.take(keyword: "and") || scanner.take(keyword: "&&")
            } else {
                try add(try expressions.conjuncts())
            }
            scanner.skipSpaces()
        }
        try expressions.checkParentheses()
        guard found.count == 1, let id = TraceID.find(found[0].text) else { return found }
        found[0].content = .id(id)
        return found
    }

    /// Adds the operands of `a AND b`, each of which is removed together with one `AND`.
    private mutating func add(_ operands: [ExpressionParser.Operand]) throws(SyntaxError) {
        for (index, operand) in operands.enumerated() {
            if case .all(let parts) = operand.expression, parts.isEmpty { continue }
            var removed = operand.range
            if index > 0 {
                removed = operands[index - 1].range.upperBound..<removed.upperBound
            } else if operands.count > 1 {
                removed = removed.lowerBound..<operands[1].range.lowerBound
            }
            try add(PlainSearch.Content(operand.expression), operand.range, removing: removed)
        }
    }

    private mutating func add(
        _ content: PlainSearch.Content, _ range: Range<Int>, removing removed: Range<Int>
    ) throws(SyntaxError) {
        guard found.count < PlainSearch.termsMax else {
            let remedy = "put a phrase in quotes, or write a list, as in `id=(a b)` or `id!=(a b)`"
            throw SyntaxError(
                .query, "the search exceeds the maximum of \(PlainSearch.termsMax) terms: \(remedy)"
            )
        }
        let kept = [0..<removed.lowerBound, removed.upperBound..<scanner.scalars.count].map {
            Self.trimmed(scanner.text($0))
        }
        let text = scanner.text(range)
        let start = scanner.text(0..<range.lowerBound).utf16.count
        let term = PlainSearch.Term(
            content: content, range: start..<start + text.utf16.count, text: text,
            grouped: grouped(range), remainder: kept.filter { !$0.isEmpty }.joined(separator: " "))
        found.append(term)
    }

    /// Returns the text with the parentheses that the order of the operators implies.
    private func grouped(_ range: Range<Int>) -> String {
        var pieces = scanner.scalars[range].map { String($0) }
        for group in expressions.impliedGroups where range.overlaps(group) {
            let first = group.lowerBound - range.lowerBound
            pieces[first] = "(" + pieces[first]
            pieces[first + group.count - 1] += ")"
        }
        return pieces.joined()
    }

    private static func trimmed(_ text: String) -> Substring {
        var rest = text.drop(while: \.isWhitespace)
        while rest.last?.isWhitespace == true { rest.removeLast() }
        return rest
    }

    // MARK: Stages

    /// Consumes a command of Logs Insights, unless it is also LogQL, as `| sort took desc` is.
    private mutating func command() throws(SyntaxError) -> InsightsCommand? {
        guard !expressions.followsWord || scanner.current == "|" else { return nil }
        let rest = scanner.text(scanner.position..<scanner.scalars.count)
        guard var parser = InsightsParser(rest[...], hasServiceNames: expressions.hasServiceNames),
            (try? PlainSearch.stages(rest)) == nil
        else { return nil }
        parser.extractedFields = found.flatMap(\.extractedFields)
        let command = try parser.command()
        expressions.warnings += parser.warnings
        scanner.position +=
            Self.trimmed(String(rest[..<parser.scanner.rest.startIndex])).unicodeScalars.count
        return command
    }

    /// Returns the LogQL that the text starts with, if a command follows, as in `| json | limit 5`.
    private static func stages(beforeCommand text: String) -> String? {
        let starts = text.indices.dropFirst().lazy.filter {
            text[$0] == "|" && InsightsParser(text[$0...], hasServiceNames: true) != nil
        }
        let candidates = starts.prefix(pipelineEndsMax).map { String(trimmed(String(text[..<$0]))) }
        return candidates.first { (try? PlainSearch.stages($0)) != nil }
    }

    /// Consumes a pipeline. Later in the text, a `|` that does not even name a stage is a word.
    private mutating func stages(isFirst: Bool) throws(SyntaxError) -> PlainSearch.Content? {
        guard scanner.current == "|" || scanner.current == "!" else { return nil }
        let rest = String(Self.trimmed(scanner.text(scanner.position..<scanner.scalars.count)))
        let hasStageSign = rest.hasPrefix("|") || rest.hasPrefix("!>")
        guard isFirst ? PlainSearch.startsWithStage(rest) : hasStageSign else { return nil }
        var pipeline = rest
        do throws(SyntaxError) { _ = try PlainSearch.stages(rest) } catch {
            guard let filters = Self.stages(beforeCommand: rest) ?? Self.filters(before: rest)
            else {
                if let remedy = ForeignStage.remedy(for: rest) { throw SyntaxError(.query, remedy) }
                if isFirst { throw error }
                if case .command? = found.last?.content { throw ForeignStage.unknownCommand }
                guard Self.namesStage(rest) else { return nil }
                throw SyntaxError(
                    .query,
                    "invalid stage after `|`: \(error.message). Stages are LogQL, in which `req.url` is `req_url`; to search for the text, "
                        + "put it in quotes")
            }
            pipeline = filters
        }
        scanner.position += pipeline.unicodeScalars.count
        return .stages(pipeline)
    }

    /// Returns the filters that the text starts with, if the last ends in a string and a term
    /// follows, as in `|> "<_> slow" took>1s`.
    private static func filters(before text: String) -> String? {
        for end in text.ranges(of: /["`]\s++/).suffix(pipelineEndsMax).reversed() {
            guard text[end.upperBound...].prefixMatch(of: /[|!]|(?i:or)\b/) == nil else { continue }
            let filters = String(text[...end.lowerBound])
            if (try? PlainSearch.stages(filters))?.allSatisfy(\.isFilter) == true { return filters }
        }
        return nil
    }

    private static func namesStage(_ text: String) -> Bool {
        text.prefixMatch(
            of:
                /\|\s*+(?:sort|distinct|json|logfmt|regexp|pattern|line_format|label_format)(?:[\s(]|$)/
        ) != nil
            || text.prefixMatch(of: /\|\s*+[\w.]++\s++in\s*+\(/) != nil
    }
}

extension Stage {
    fileprivate var isFilter: Bool {
        switch self {
        case .lineFilter, .labelFilter, .headline, .search, .fingerprintVariant, .outcomes: true
        default: false
        }
    }
}

extension PlainSearch {
    /// Whether the text is a pipeline without a selector: `|= "error" | json`.
    public static func startsWithStage(_ text: String) -> Bool {
        text.prefixMatch(of: /\s*+(?:\||![=~>])/) != nil
    }

    static func stages(_ text: String) throws(SyntaxError) -> [Stage] {
        let query: Query
        do throws(SyntaxError) { query = try Query(parsing: #"{any="any"} "# + text) } catch {
            // The position would be that in another text.
            throw SyntaxError(.query, error.message)
        }
        guard case .log(let log) = query else {
            throw SyntaxError(.query, "expected the stages of a log query")
        }
        return log.stages
    }
}
