/// The parts of a search with `stats` as they were typed, for editing it. Absent parts are empty.
public struct TypedClause: Sendable {
    public var lines = ""
    public var measures: [TypedExpression] = []
    public var groups: [String] = []
    /// Such as `time(5m)`.
    public var time = ""
    public var filters: [TypedExpression] = []
    public var compares: [String] = []
    public var sort = ""
    public var limit = ""
    /// Those of the groups and the functions.
    public var fields: [FieldName] = []

    /// The whole search.
    public var text: String {
        let grouping = (groups + [time]).filter { !$0.isEmpty }.joined(separator: ", ")
        var stages = ["stats " + measures.map(\.text).joined(separator: ", ")]
        if !grouping.isEmpty { stages[0] += " by " + grouping }
        stages += filters.map { "filter " + $0.text }
        stages += compares.map { "compare " + $0 }
        if !sort.isEmpty { stages.append("sort " + sort) }
        if !limit.isEmpty { stages.append("head " + limit) }
        return PlainSearch.appending("| " + stages.joined(separator: " | "), to: lines)
    }

    /// Replaces the names of other measures by their text, so that it stands alone.
    public func expanded(_ expression: TypedExpression) -> TypedExpression {
        expression.edited { mark in
            guard case .name(let name, let index) = mark else { return nil }
            let named = expanded(measures[index]).body
            let hasOperator = named.contains { "+-*/".contains($0) }
            return (name.startIndex..<name.endIndex, hasOperator ? "(\(named))" : String(named))
        }
    }
}

/// The text of a measure or a filter.
public struct TypedExpression: Sendable {
    enum Mark {
        case name(Substring, measure: Int)
        /// A function without `if (…)`.
        case call(end: String.Index)
        /// The text inside `if (…)`.
        case condition(start: String.Index)
    }

    let body: Substring
    /// In the order of the text.
    var marks: [Mark] = []
    public var alias: String?

    public var text: String { alias.map { "\(body) as \($0)" } ?? String(body) }

    /// The indices of the measures that it names.
    public var namedMeasures: [Int] {
        marks.compactMap { if case .name(_, let index) = $0 { index } else { nil } }
    }

    /// Adds a condition to each of its functions.
    func restricted(to condition: String) -> TypedExpression {
        edited { mark in
            switch mark {
            case .name: nil
            case .call(let end): (end..<end, " if (\(condition))")
            case .condition(let start): (start..<start, condition + " ")
            }
        }
    }

    fileprivate func edited(_ edit: (Mark) -> (Range<String.Index>, String)?) -> TypedExpression {
        var text = ""
        var position = body.startIndex
        for (range, replacement) in marks.compactMap(edit) {
            text += body[position..<range.lowerBound] + replacement
            position = range.upperBound
        }
        return TypedExpression(body: text + body[position...], alias: alias)
    }
}

extension PlainSearch {
    /// Appends terms or stages to a plain search or to LogQL, where a line feed ends a comment.
    static func appending(_ addition: String, to search: String) -> String {
        if search.isEmpty || addition.isEmpty { return search + addition }
        let mayHaveComment = search.contains("#") && !isPlain(search)
        return search + (mayHaveComment ? "\n" : " ") + addition
    }
}
