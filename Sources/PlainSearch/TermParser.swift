import LogQL

/// Cuts a plain search into terms. OR binds more tightly than the implied AND, so parentheses only ever enclose alternatives.
struct TermParser {
    private typealias Atom = TermScanner.Atom

    /// So many ends of a pipeline are tried when terms follow it.
    private static let pipelineEndsMax = 8

    private static let groupDepthMax = 8

    private var scanner: TermScanner
    private let hasServiceNames: Bool

    init(_ text: String, hasServiceNames: Bool) {
        scanner = TermScanner(text)
        self.hasServiceNames = hasServiceNames
    }

    mutating func terms() throws(SyntaxError) -> [PlainSearch.Term] {
        // `lead` is where the AND before a term starts, or else the term.
        var found: [(content: PlainSearch.Content, lead: Int, range: Range<Int>)] = []
        scanner.skipSpaces()
        var lead = scanner.position
        var followsCondition = false
        while scanner.current != nil {
            let start = scanner.position
            if takeAnd(followsCondition: followsCondition) || scanner.take(keyword: "*") { continue }
            let content = if let stages = try stages(isFirst: found.isEmpty) { stages } else { try alternatives() }
            found.append((content, lead, start..<scanner.position))
            guard found.count <= PlainSearch.termsMax else {
                throw SyntaxError(.query, "the search exceeds the maximum of \(PlainSearch.termsMax) terms: put a phrase in quotes")
            }
            scanner.skipSpaces()
            lead = scanner.position
            followsCondition = content.kind == .condition
        }
        let terms = found.indices.map { index in
            let resumption = index == 0 && found.count > 1 ? found[1].range.lowerBound : found[index].range.upperBound
            return term(found[index].content, found[index].range, removing: found[index].lead..<resumption)
        }
        guard terms.count == 1, let id = TraceID.find(terms[0].text) else { return terms }
        return [PlainSearch.Term(content: .id(id), range: terms[0].range, text: terms[0].text, remainder: "")]
    }

    private func term(_ content: PlainSearch.Content, _ range: Range<Int>, removing removed: Range<Int>) -> PlainSearch.Term {
        let kept = [0..<removed.lowerBound, removed.upperBound..<scanner.scalars.count].map { Self.trimmed(scanner.text($0)) }
        let text = scanner.text(range)
        let start = scanner.text(0..<range.lowerBound).utf16.count
        let remainder = kept.filter { !$0.isEmpty }.joined(separator: " ")
        return PlainSearch.Term(content: content, range: start..<start + text.utf16.count, text: text, remainder: remainder)
    }

    private static func trimmed(_ text: String) -> Substring {
        var rest = text.drop(while: \.isWhitespace)
        while rest.last?.isWhitespace == true { rest.removeLast() }
        return rest
    }

    // MARK: Keywords

    /// In lower case, the keywords are words unless they are next to conditions.
    private mutating func takeAnd(followsCondition: Bool) -> Bool {
        scanner.take(keyword: "AND") || take(anyOf: ["and", "&&"], needsCondition: !followsCondition)
    }

    private mutating func takeOr(after atom: Atom) -> Bool {
        scanner.take(keyword: "OR") || atom.comparison != nil && take(anyOf: ["or", "||"], needsCondition: true)
    }

    private mutating func takeNot() -> Bool {
        var ahead = scanner
        if ahead.take("NOT("), ahead.atom(isInGroup: true)?.comparison != nil { return scanner.take("NOT") }
        return scanner.take(keyword: "NOT") || take(anyOf: ["not"], needsCondition: true)
    }

    private mutating func take(anyOf keywords: [String], needsCondition: Bool) -> Bool {
        var ahead = scanner
        guard keywords.contains(where: { ahead.take(keyword: $0) }), ahead.current != nil else { return false }
        let end = ahead.position
        if needsCondition {
            _ = ahead.take(keyword: "NOT") || ahead.take(keyword: "not")
            _ = ahead.takeMinus()
            let isInGroup = ahead.take("(")
            guard let next = ahead.atom(isInGroup: isInGroup), let (_, operation) = next.comparison else { return false }
            // As in `not found:404`.
            if keywords == ["not"] && operation == nil { return false }
        }
        scanner.position = end
        return true
    }

    // MARK: Stages

    /// Consumes a pipeline. Later in the text, a `|` that does not even name a stage is a word.
    private mutating func stages(isFirst: Bool) throws(SyntaxError) -> PlainSearch.Content? {
        guard scanner.current == "|" || scanner.current == "!" else { return nil }
        let rest = String(Self.trimmed(scanner.text(scanner.position..<scanner.scalars.count)))
        guard isFirst ? PlainSearch.startsWithStage(rest) : rest.hasPrefix("|") || rest.hasPrefix("!>") else { return nil }
        var pipeline = rest
        do throws(SyntaxError) { _ = try PlainSearch.stages(rest) } catch {
            guard let filters = Self.filters(before: rest) else {
                if let remedy = ForeignStage.remedy(for: rest) { throw SyntaxError(.query, remedy) }
                if isFirst { throw error }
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

    /// Returns the filters that the text starts with, if the last ends in a string and a term follows, as in `|> "<_> slow" took>1s`.
    private static func filters(before text: String) -> String? {
        for end in text.ranges(of: /["`]\s++/).suffix(pipelineEndsMax).reversed() {
            guard text[end.upperBound...].prefixMatch(of: /[|!]|(?i:or)\b/) == nil else { continue }
            let filters = String(text[...end.lowerBound])
            if (try? PlainSearch.stages(filters))?.allSatisfy(\.isFilter) == true { return filters }
        }
        return nil
    }

    private static func namesStage(_ text: String) -> Bool {
        text.prefixMatch(of: /\|\s*+(?:sort|distinct|json|logfmt|regexp|pattern|line_format|label_format)(?:[\s(]|$)/) != nil
            || text.prefixMatch(of: /\|\s*+[\w.]++\s++in\s*+\(/) != nil
    }

    // MARK: Alternatives

    private mutating func alternatives() throws(SyntaxError) -> PlainSearch.Content {
        let start = scanner.position
        var isNegated = takeNot()
        if scanner.current == nil {
            scanner.position = start
            isNegated = false
        }
        let opening = scanner.position
        if let (atoms, hasMinus) = group(depth: 0) {
            var ahead = self
            ahead.scanner.skipSpaces()
            if !ahead.takeOr(after: atoms[atoms.count - 1]) { return try content(atoms, isNegated: isNegated != hasMinus) }
            scanner.position = opening
        }
        var ahead = scanner
        if ahead.range() != nil { throw SyntaxError(.query, "a range needs a field, as in status:[500 TO 599]") }
        let atoms = row(isNegated: isNegated, depth: 0)
        if atoms.contains(where: { $0.text.hasPrefix("(") && !$0.text.contains(")") }), hasKeywordOr || opensConditions(at: opening) {
            throw SyntaxError(.query, "parentheses can only enclose alternatives, such as (refused OR reset)")
        }
        return try content(atoms, isNegated: false)
    }

    private var hasKeywordOr: Bool { scanner.text(0..<scanner.scalars.count).split(whereSeparator: \.isWhitespace).contains("OR") }

    /// Whether the text has `(a=1 and …` or `(a=1 b=2` there.
    private func opensConditions(at start: Int) -> Bool {
        var ahead = scanner
        ahead.position = start
        _ = ahead.takeMinus()
        guard ahead.take("("), ahead.atom(isInGroup: true)?.comparison != nil else { return false }
        ahead.skipSpaces()
        if ["and", "AND", "&&"].contains(where: { ahead.take(keyword: $0) }) { return true }
        return ahead.atom(isInGroup: true)?.comparison?.operation != nil
    }

    /// Consumes `(a OR b)`, `(a=1)`, or one of them after `-`.
    ///
    /// - Parameter depth: the number of groups around it.
    private mutating func group(depth: Int) -> (atoms: [Atom], hasMinus: Bool)? {
        let start = scanner.position
        let hasMinus = scanner.takeMinus()
        let opening = scanner.position
        if depth < Self.groupDepthMax, scanner.take("(") {
            scanner.skipSpaces()
            let atoms = row(isNegated: takeNot(), depth: depth + 1)
            scanner.skipSpaces()
            if !atoms.isEmpty, scanner.take(")"), scanner.isAtBoundary || depth > 0 && scanner.current == ")" {
                if atoms.count > 1 { return (atoms, hasMinus) }
                // Lines also have such text, as in `failed (code=5)`.
                let text = scanner.text(opening..<scanner.position)
                if atoms[0].comparison != nil { return ([Atom(values: [text], isQuoted: true, text: text)] + atoms, hasMinus) }
            }
        }
        scanner.position = start
        return nil
    }

    /// Consumes `a OR b OR c`. Outside a group, it has at least one atom.
    ///
    /// - Parameter isNegated: of the first operand.
    private mutating func row(isNegated: Bool, depth: Int) -> [Atom] {
        var atoms = operand(isNegated: isNegated, depth: depth)
        while let last = atoms.last {
            let end = scanner.position
            scanner.skipSpaces()
            let next = takeOr(after: last) ? operand(isNegated: takeNot(), depth: depth) : []
            if next.isEmpty {
                scanner.position = end
                break
            }
            atoms += next
        }
        return atoms
    }

    /// Consumes an atom, or a group that is equivalent to alternatives.
    private mutating func operand(isNegated: Bool, depth: Int) -> [Atom] {
        let start = scanner.position
        if let (atoms, hasMinus) = group(depth: depth) {
            if isNegated == hasMinus { return atoms }
            let isOneCondition = atoms.count == 2 && atoms[0].text == scanner.text(start + (hasMinus ? 1 : 0)..<scanner.position)
            if isOneCondition {
                var condition = atoms[1]
                condition.isNegated.toggle()
                return [condition]
            }
            scanner.position = start
        }
        guard var atom = scanner.atom(isInGroup: depth > 0) else { return [] }
        if isNegated { atom.isNegated.toggle() }
        return [atom]
    }

    private func content(_ atoms: [Atom], isNegated: Bool) throws(SyntaxError) -> PlainSearch.Content {
        if let term = atoms.lazy.compactMap({ ErrorTerm($0) }).first {
            guard atoms.count == 1, atoms[0].isNegated == isNegated else {
                throw SyntaxError(.query, "\(term.text) cannot be negated or be an alternative: search for one error at a time")
            }
            return .error(term)
        }
        let alternatives = try atoms.map { (atom) throws(SyntaxError) in try Alternative(atom, hasServiceNames: hasServiceNames) }
        return .anyOf(alternatives, isNegated: isNegated)
    }
}

extension Stage {
    fileprivate var isFilter: Bool {
        switch self {
        case .lineFilter, .labelFilter, .search: true
        default: false
        }
    }
}

extension PlainSearch {
    /// Whether the text is a pipeline without a selector: `|= "error" | json`.
    public static func startsWithStage(_ text: String) -> Bool { text.prefixMatch(of: /\s*+(?:\||![=~>])/) != nil }

    static func stages(_ text: String) throws(SyntaxError) -> [Stage] {
        let query: Query
        do throws(SyntaxError) { query = try Query(parsing: #"{any="any"} "# + text) } catch {
            // The position would be that in another text.
            throw SyntaxError(.query, error.message)
        }
        guard case .log(let log) = query else { throw SyntaxError(.query, "expected the stages of a log query") }
        return log.stages
    }
}
