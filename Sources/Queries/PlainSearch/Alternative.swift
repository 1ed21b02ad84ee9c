import LogModel
import LogQL

/// What an atom of the text means: any of its conditions holds; if it is negated, none does.
struct Alternative: Sendable {
    typealias Atom = TermScanner.Atom

    /// After these keys, a `:` is never text.
    static let conditionKeys: Set = ["level", "service", "service_name", "status"]

    var conditions: [Condition] = []
    var isNegated: Bool
    /// The text that a matching line contains.
    var words: [String] = []
    /// Nil for a word or a phrase.
    var field: (key: String, names: [String])?
    /// The only value that the field must equal.
    var value: String?

    var negated: Alternative {
        var opposite = self
        opposite.isNegated.toggle()
        return opposite
    }

    init(anyOf conditions: [Condition]) {
        self.conditions = conditions
        isNegated = false
    }

    init(_ atom: Atom, hasServiceNames: Bool) throws(SyntaxError) {
        isNegated = atom.isNegated
        guard let (key, typed) = atom.comparison else {
            add(word: atom.values[0], isLiteral: atom.isQuoted)
            return
        }
        if key == "is", typed == nil, [["error"], ["errors"]].contains(atom.values.map { $0.lowercased() }) {
            conditions = [Condition(test: .errors)]
            return
        }
        if key == "is", typed == nil, atom.values.count == 1, let term = RequestTerm(rawValue: atom.values[0].lowercased()) {
            conditions = term.conditions
            return
        }
        if key == "is", typed == nil, let terms = Condition.outcomes(named: atom.values) {
            conditions = terms
            return
        }
        if key == "_exists_", typed == nil, atom.values.count == 1 {
            let exists = Atom(isNegated: atom.isNegated, comparison: (atom.values[0], .equal), values: ["*"], text: atom.text)
            self = try Alternative(exists, hasServiceNames: hasServiceNames)
            return
        }
        let operation = typed == .notEqual ? .equal : typed == .notMatches ? .matches : typed ?? .equal
        let names = try FieldName(checking: key, hasServiceNames: hasServiceNames).testedLabels
        if let range = atom.range {
            conditions = try names.map { (name) throws(SyntaxError) in try Self.condition(name, in: range, atom.text) }
        }
        if atom.values.count > 1, atom.values.contains(where: { $0 == "AND" || $0 == "NOT" || $0.hasPrefix(">") || $0.hasPrefix("<") }) {
            throw SyntaxError(.query, "invalid list \(atom.text): expected values, as in status:(500 OR 502), or status:[500 TO 599]")
        }
        for value in atom.values {
            let level = key == "level" ? Condition(level: operation, value) : nil
            conditions += level.map { [$0] } ?? names.compactMap { Condition(name: $0, operation, value) }
        }
        let hasFewValues = (1..<[Condition].joinedCountMin).contains(atom.values.count)
        let mayBeText = typed == nil && hasFewValues && !Self.conditionKeys.contains(key)
        // Neither `http://shop` nor `std::vector` names a field.
        if conditions.isEmpty || mayBeText && (atom.values[0].hasPrefix("//") || atom.values[0].hasPrefix(":")) {
            conditions = []
            add(word: atom.text, isLiteral: atom.isQuoted)
            return
        }
        if typed == nil { conditions += atom.values.flatMap { Self.foreignMeanings(key, names[0], $0, isQuoted: atom.isQuoted) } }
        // All labels of a name have the unit of the first.
        conditions = conditions.compactMap { $0.assuming(ValueUnit(inName: names[0])) } + conditions
        if names.count == 1 && PlainSearch.selectingLabels.contains(names[0]) && !key.hasPrefix("@") {
            for index in conditions.indices { conditions[index].readsFields = false }
        }
        if typed == .notEqual || typed == .notMatches { isNegated.toggle() }
        if mayBeText { add(word: atom.text, isLiteral: atom.isQuoted) }
        if case .level = conditions[0].test {
            field = (key, [LevelClass.label])
            return
        }
        field = (key, names)
        if atom.values.count == 1 && (operation == .equal || operation == .exact) { value = atom.values[0] }
    }

    /// What else `key:value` finds in Datadog and Kibana.
    private static func foreignMeanings(_ key: String, _ name: String, _ value: String, isQuoted: Bool) -> [Condition] {
        var meanings = [Condition(name: name, subnet: value)]
        if key == "status", LevelClass(named: value) != .unknown { meanings.append(Condition(level: .equal, value)) }
        let unescaped = isQuoted || !value.contains("\\") ? value : value.replacing(/\\(\W)/) { $0.1 }
        if unescaped != value { meanings.append(Condition(name: name, value.contains("\\*") ? .exact : .equal, unescaped)) }
        let pieces = isQuoted ? [value[...]] : unescaped.split(separator: "*")
        if ["message", "msg"].contains(name.split(separator: "_").last), !key.hasSuffix(FieldName.keywordSuffix), !pieces.joined().isEmpty {
            let pattern = "(?is).*" + pieces.map(LogQLText.escaped).joined(separator: ".*") + ".*"
            meanings.append(Condition(name: name, .matches, pattern))
        }
        return meanings.compactMap(\.self)
    }

    private static func condition(_ name: String, in range: [TermScanner.Limit], _ text: String) throws(SyntaxError) -> Condition {
        var bounds: [Condition.Bound] = []
        for limit in range where limit.value != "*" {
            guard let literal = Quantity(limit.value)?.literal else {
                throw SyntaxError(.query, "invalid range \(text): expected numbers, durations or sizes, as in status:[500 TO 599]")
            }
            bounds.append(Condition.Bound(operation: limit.operation, literal: literal))
        }
        return Condition(test: bounds.isEmpty ? .value(Matcher(name, .matches, ".+")) : .order(name: name, bounds), readsFields: true)
    }

    private mutating func add(word: String, isLiteral: Bool) {
        let pieces = isLiteral ? [] : word.split(separator: "*").map(String.init)
        words = pieces.isEmpty ? [word] : pieces
        // A wildcard stays within a word, and within a string of JSON.
        let pattern = words.map(LogQLText.inAnyCase).joined(separator: #"[^\s"]*"#)
        conditions.append(Condition(test: .text("(?i)" + pattern)))
    }
}
