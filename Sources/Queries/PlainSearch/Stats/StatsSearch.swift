import LogModel
import LogQL

/// A plain search or a log query that ends in `| stats …` (docs/reference/stats.md).
public struct StatsSearch: Sendable {
    private static let bytesMax = 64 << 10

    /// The text before `| stats`, which selects the lines.
    public let lines: String
    /// The text after it.
    let rest: Substring

    /// Nil if the text has no `stats`, valid or not.
    public init?(_ text: String) {
        guard let (lines, rest) = Self.split(text) else { return nil }
        self.lines = String(lines)
        self.rest = rest
    }

    /// - Parameter clause: what follows `| stats`; empty counts the lines.
    public init(lines: String, clause: String = "") {
        self.lines = lines
        rest = clause[...]
    }

    /// Returns the clause, and its parts as they were typed. The lines are not checked.
    public func parsed(hasServiceNames: Bool) throws(SyntaxError) -> (
        clause: StatsClause, typed: TypedClause
    ) {
        var parser = StatsParser(rest, extractedFields: [], hasServiceNames: hasServiceNames)
        let clause = try parser.clause()
        parser.typed.lines = lines
        return (clause, parser.typed)
    }

    private static func split(_ text: String) -> (lines: Substring, rest: Substring)? {
        guard text.utf8.count <= bytesMax, text.lowercased().contains("stats") else { return nil }
        if let start = text.prefixMatch(of: /(?:\s|#.*+)*+(?i:stats)\s++(?=\w++\(|count \(\*)/) {
            return ("", text[start.range.upperBound...])
        }
        // A stage inside quotes is text. Escapes are skipped, so that many escaped quotes do not each start a search for their end.
        let quotedOrStage =
            /\\.|"(?:[^"\\]|\\.)*+"|`[^`]*+`|“[^“”]*+”|(?:^|[\s=:(-])'[^']*+'|(?:like|=~)\s++\/(?:[^\/\\\n]|\\.)*+\/|(\|\s*+(?i:stats)(?:\s*+$|\s++(?=\w|\(++\s*+(?:\d|[\w.]++\())(?!in\s*+\()))/
        guard let stage = text.matches(of: quotedOrStage).first(where: { $0.1 != nil }) else {
            return nil
        }
        var lines = text[..<stage.range.lowerBound]
        while lines.last?.isWhitespace == true { lines.removeLast() }
        // Before `| stats`, a list, or a name that `stats` reads, is not words.
        if lines.hasPrefix("fields "),
            let names = lines.wholeMatch(of: /fields ([\w.]++(?:,\s*+[\w.]++)*+)/)?.1,
            names.contains(",") || text[stage.range.upperBound...].contains(names)
        {
            lines = "| " + lines
        }
        return (lines, text[stage.range.upperBound...])
    }

    /// Returns the log query, and the clause with the names that its fields have there.
    ///
    /// - Parameter hasServiceNames: whether every stream gets a `service_name` at ingestion.
    /// - Parameter countsListedFields: adds a measure for each field of `sort` and `fields`, so
    ///   that a missing one gets its warning.
    public func translated(
        hasServiceNames: Bool, countsListedFields: Bool = false
    ) throws(SyntaxError) -> (logQL: String, clause: StatsClause, warnings: [String]) {
        let search =
            PlainSearch.isPlain(lines)
            ? try PlainSearch(parsing: lines, hasServiceNames: hasServiceNames) : nil
        let extracted = search?.terms.flatMap(\.extractedFields) ?? []
        var parser = StatsParser(rest, extractedFields: extracted, hasServiceNames: hasServiceNames)
        parser.followsOutcomes = PlainSearch.hasOutcomeLabels(lines)
        var clause = try parser.clause()
        var names = parser.typed.fields
        if parser.followsOutcomes {
            names.removeAll { OutcomeLabel.all.contains($0.key) }
        } else if let warning = clause.warningOfMixedGroups {
            parser.warnings.append(warning)
        }
        guard let search else {
            return (logQL(reading: names, testing: parser.testedFields), clause, parser.warnings)
        }
        if search.listing.limit != nil {
            parser.warnings.append(
                "all matching lines are counted: remove `limit`, or put it after `stats`")
        }
        for name in countsListedFields ? try search.listedFields() : [] {
            var count = StatsAggregate(.count)
            count.field = name.label
            clause.measures.append(.init(name: "count(\(name.key))", .aggregate(count)))
            names.append(name)
        }
        clause.extractedFields = extracted
        return (
            try search.logQL(of: search.terms, reading: names, testing: parser.testedFields),
            clause, search.warnings + parser.warnings
        )
    }

    /// Returns lines that were typed as LogQL, with the stages that these fields need.
    private func logQL(reading names: [FieldName], testing tested: [String]) -> String {
        // Without a parser, counts by service or level need not read the lines.
        let parsed = names.flatMap(\.parsedLabels) + tested
        let needsParser = parsed.contains { $0 != PlainSearch.patternField }
        var parts = [lines]
        if needsParser {
            parts[0] =
                PlainSearch.parsingBeforeOutcomes(lines)
                ?? PlainSearch.extractingFields(from: lines)
        }
        parts += FieldName.reportParsers(for: parsed).map(\.description)
        if parsed.contains(PlainSearch.patternField) { parts.append(PlainSearch.patternStages) }
        return (parts + names.stages.map(\.description)).joined(separator: "\n")
    }
}

extension StatsClause {
    /// For a search of all lines, in which only some measures give a group field its outcome's value.
    fileprivate var warningOfMixedGroups: String? {
        let kinds = Set(aggregates.map { $0.condition.contains(.outcomes) })
        guard kinds.count > 1,
            let name = groups.map(\.field).first(where: OutcomeLabel.all.contains)
        else { return nil }
        return "only some measures have the `\(name)` of a request or job: "
            + "add `is:outcome` before `| stats`"
    }
}
