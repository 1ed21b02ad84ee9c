import LogEngine
import LogModel
import LogQL

/// What to type instead of a term that matches nothing.
extension EmptyResultDiagnosis {
    struct Hint {
        var remark: String?
        /// Terms to take its place.
        var corrections: [String] = []
    }

    private static let sampleLines = 500
    private static let examplesMax = 5
    private static let valueBytesMax = 100

    /// - Parameter query: selects the lines that the other terms leave, with their fields.
    func hint(for term: PlainSearch.Term, after query: String) async throws -> Hint {
        if case .command(.filter(.leaf(let tested))) = term.content {
            var bare = term
            bare.content = .expression(.leaf(tested))
            // Corrections are terms, which cannot stand among commands.
            return Hint(remark: try await hint(for: bare, after: query).remark)
        }
        guard case .expression(.leaf(let alternative)) = term.content else { return Hint() }
        if alternative.isNegated {
            guard term.text.hasPrefix("-") else { return Hint() }
            return try await hint(forText: term.text, being: "an exclusion", after: query) ?? Hint()
        }
        guard let (key, names) = alternative.field else { return try await hint(forWord: term.text, after: query) }
        if let hint = try await hint(forText: term.text, being: "a condition", after: query) { return hint }
        let name = try await firstPresent(of: names, after: query)
        let spelled = TextSearch.spelling(ofName: name)
        var values = try await sampledValues(of: name, "\(query) | search \(spelled)=~\".+\"")
        if values.isEmpty {
            if try await hasLines("\(query) | search \(spelled)=~\".+\"") {
                return Hint(remark: "`\(key)` is an array, and none of its elements fits.")
            }
            let known = try await logs.streamLabels(valuesOf: nil, in: range) + sample(query).map(\.name) + ["service", "level"]
            let nearest = Nearest.texts(to: name, among: known.filter { $0 != PlainSearch.serviceName })
            let corrections = term.text.hasPrefix(key) ? nearest.map { $0 + String(term.text.dropFirst(key.count)) } : []
            return Hint(remark: "No such line has a label or field `\(key.hasPrefix("@") ? key : name)`.", corrections: corrections)
        }
        let examples = values.prefix(Self.examplesMax).map { "`\($0)`" }.joined(separator: ", ")
        let remark = examples.isEmpty ? nil : "`\(key)` has values such as \(examples)."
        if let hint = Self.hint(forUnitOf: term, alternative, values: values) { return hint }
        guard let value = alternative.value else { return Hint(remark: remark) }
        // The newest lines may lack a rare value.
        let similar = GoQuote.quoted("(?is).*" + LogQLText.escaped(value) + ".*")
        // The search for text lets the indexes skip blocks.
        let text = GoQuote.quoted("(?i)" + LogQLText.escaped(value))
        values += try await sampledValues(of: name, "\(query) | search \(text) | search \(spelled)=~\(similar)")
        values += try await logs.streamLabels(valuesOf: name, in: range)
        var corrections = Nearest.texts(to: value, among: values).map { key + LogQLText.equality($0) }
        if term.selectsServices, try await sampledValues(of: "service", query).contains(value) {
            corrections.insert("@service" + LogQLText.equality(value), at: 0)
        }
        return Hint(remark: remark, corrections: corrections)
    }

    /// The first of the names that a line has, or else the first of all.
    private func firstPresent(of names: [String], after query: String) async throws -> String {
        for name in names where names.count > 1 {
            if try await hasLines("\(query) | search \(TextSearch.spelling(ofName: name))=~\".+\"") { return name }
        }
        return names[0]
    }

    /// Nil unless lines contain the term as text, as in `GET /search?q=1&page=2` and `exit code -1`.
    private func hint(forText condition: String, being meaning: String, after query: String) async throws -> Hint? {
        if condition.contains(where: { $0 == "\"" || $0 == "\\" }) { return nil }
        let pattern = GoQuote.quoted("(?i)" + LogQLText.escaped(condition))
        guard try await hasLines("\(query) | search \(pattern)") else { return nil }
        return Hint(remark: "It is \(meaning), and lines have it only as text.", corrections: ["\"\(condition)\""])
    }

    /// Nil unless a comparison is of another kind than all values, as `took>1` is with `250ms`.
    private static func hint(forUnitOf term: PlainSearch.Term, _ alternative: Alternative, values: [String]) -> Hint? {
        guard case .order(_, let bounds)? = alternative.conditions.first?.test, let typed = Quantity(bounds[0].literal),
            let name = alternative.field?.names.first, NamedUnit(inName: name)?.one.kind != .duration,
            let example = values.first(where: { Quantity($0) != nil && $0 != "0" }), let stored = Quantity(example),
            !values.contains(where: { Quantity($0)?.measured.isComparable(with: typed.measured) == true && $0 != "0" })
        else { return nil }
        let remark = "It compares a \(typed.kind), but the values are \(stored.kind)s such as `\(example)`."
        let units = typed.kind != .number || bounds.count > 1 ? [] : ["s", "ms"]
        return Hint(remark: remark, corrections: units.map { term.text + $0 })
    }

    private func hint(forWord word: String, after query: String) async throws -> Hint {
        if word == "|" { return Hint(remark: "A `|` is text unless a stage follows it.") }
        if word.hasSuffix(":") { return Hint(remark: "A condition has no space after the colon, as in `\(word)value`.") }
        if try await logs.streamLabels(valuesOf: PlainSearch.serviceName, in: range).contains(word) {
            return Hint(remark: "It is the name of a service.", corrections: ["service" + LogQLText.equality(word)])
        }
        guard let label = try await sample(query).first(where: { $0.value == word && $0.name != LevelClass.label }) else { return Hint() }
        return Hint(remark: "It is a value of the stream label `\(label.name)`.", corrections: [label.name + LogQLText.equality(word)])
    }

    private func sample(_ query: String) async throws -> [Label] {
        try await logs.newestLines(query, in: range, limit: Self.sampleLines).flatMap(\.labels.pairs)
    }

    /// The most frequent first. Long values are cut.
    private func sampledValues(of name: String, _ query: String) async throws -> [String] {
        var counts: [String: Int] = [:]
        for label in try await sample(query) where label.name == name || label.name == name + "_extracted" {
            let isLong = label.value.utf8.count > Self.valueBytesMax
            counts[isLong ? String(label.value.unicodeScalars.prefix(Self.valueBytesMax / 4)) + "…" : label.value, default: 0] += 1
        }
        return counts.sorted { ($1.value, $0.key) < ($0.value, $1.key) }.map(\.key)
    }
}
