import LogModel
import LogQL

/// A query from whose lines a rule takes labels. It knows which lines can supply a value.
struct LabelQuery {
    /// Keeps the regular expressions small.
    private static let valuesMax = 200
    /// A shorter word may be a placeholder, as in `/orders/:id`.
    private static let wordBytesMin = 3
    private static let wordBytesMax = 64
    /// The prefixes of the labels whose values may have words that their lines lack.
    private static let computedNames = [
        OutcomeLabel.result, OutcomeLabel.kind, OutcomeLabel.seconds, ErrorLabel.title,
        "detected_level", "__",
    ]

    let query: LogQuery

    /// Leaves out a query that only adds filters to another, since it supplies nothing more.
    static func all(_ queries: [LogQuery]) -> [LabelQuery] {
        var widest: [LogQuery] = []
        for query in queries.sorted(by: { $0.stages.count < $1.stages.count }) {
            if !widest.contains(where: { narrows(query, $0) }) { widest.append(query) }
        }
        return widest.map { LabelQuery(query: $0) }
    }

    private static func narrows(_ query: LogQuery, _ wider: LogQuery) -> Bool {
        var rest = wider.stages[...]
        for stage in query.stages {
            if stage == rest.first {
                rest.removeFirst()
                continue
            }
            switch stage {
            case .lineFilter, .search, .labelFilter(.string): break
            default: return false
            }
        }
        return rest.isEmpty && wider.matchers.allSatisfy(query.matchers.contains)
    }

    /// Selects all of its lines, with those filters that a mask cannot make a line pass.
    var allLines: LogQuery {
        let filters = query.stages.prefix { stage in
            if case .lineFilter(let filter) = stage { return !filter.operation.isNegative }
            return stage == Stage.errors
        }
        return LogQuery(matchers: query.matchers, stages: Array(filters))
    }

    /// Returns whether a line has this label of its stream after all stages, if the stream has it.
    func keepsStreamLabel(_ name: String) -> Bool {
        query.stages.allSatisfy { stage in
            switch stage {
            case .labelFormat, .keep: false
            case .drop(let dropped): !dropped.contains { $0.name == name }
            case .elements(let names): !names.contains(name)
            case .outcomes: !OutcomeLabel.all.contains(name)
            default: !stage.errorLabels.contains(name)
            }
        }
    }

    /// Returns queries that together select each line that may give a label one of these values.
    ///
    /// - Parameter isRare: whether few remaining lines are expected to have a word.
    func lines(supplying values: Set<String>, to name: String, isRare: (String) -> Bool) throws
        -> [LogQuery]
    {
        if values.count > Self.valuesMax || hasTemplates { return [allLines] }
        var ofStreams = allLines
        let pattern = values.sorted().map(TextSearch.escaped).joined(separator: "|")
        ofStreams.matchers.append(Matcher(name, .matches, pattern))
        var others = allLines
        if keepsStreamLabel(name) { others.matchers.append(Matcher(name, .equal, "")) }
        let words = values.compactMap { Self.word(of: $0, isRare: isRare) }
        if words.count == values.count && !Self.computedNames.contains(where: name.hasPrefix) {
            let search = try TextSearch.search(TextSearch.pattern(ofWords: Set(words).sorted()))
            others.stages = search + others.stages
        }
        return others == allLines ? [others] : [ofStreams, others]
    }

    /// A template can make any text.
    private var hasTemplates: Bool {
        query.stages.contains { stage in
            switch stage {
            case .lineFormat, .labelFormat: true
            default: false
            }
        }
    }

    /// Returns a word that each line with this value has. A parser copies text, and a route only
    /// leaves some out.
    private static func word(of value: String, isRare: (String) -> Bool) -> String? {
        // A search reads escapes and colors, which a parser may have copied as they are.
        if value.utf8.contains(where: { $0 == UInt8(ascii: "\\") || $0 == 0x1B }) { return nil }
        let words = Array(value.utf8).split { !Bytes.isNameByte($0) }
            .filter { $0.count >= wordBytesMin }
            .map { String(decoding: $0.prefix(wordBytesMax), as: UTF8.self) }
        return words.first(where: isRare) ?? words.max { $0.utf8.count < $1.utf8.count }
    }
}
