import LogModel
import LogQL

/// Writes the queries that count a log query's lines, for the histogram and the sidebar of the web
/// UI (docs/reference/http-api.md#count-lines).
public struct LineCounts: Sendable {
    /// The field by which lines are counted.
    public struct Field: Sendable {
        fileprivate let name: String
        fileprivate let parsers: FieldParsers
        /// Only these values are counted one by one, and the others together; empty: all values.
        fileprivate let values: [String]

        public init(name: String, parsers: FieldParsers, values: [String]) throws(SyntaxError) {
            guard !name.isEmpty, PlainSearch.fieldName(name) == name else {
                throw SyntaxError(
                    .query, "invalid field \(GoQuote.quoted(name)): expected a label name")
            }
            self.name = name
            self.parsers = parsers
            self.values = values
        }

        fileprivate var label: String { name.asLabelName }

        fileprivate func filter(isListed: Bool) -> [Stage] {
            values.isEmpty ? [] : [Matcher(name, listing: values, not: !isListed).stage]
        }
    }

    /// The field that is counted by default.
    public static let levelField = LevelClass.label

    private let lines: LogQuery
    private let field: Field
    private let window: String
    private let offset: Int64

    /// The window and the offset are nanoseconds.
    public init(
        of query: LogQuery, by field: Field, window: Int64, offset: Int64
    ) throws(SyntaxError) {
        let (milliseconds, rest) = window.quotientAndRemainder(dividingBy: 1_000_000)
        guard milliseconds > 0, rest == 0 else {
            throw SyntaxError(
                .query, "invalid window \(window): expected whole milliseconds, in nanoseconds")
        }
        lines = query.inTimeOrder.adding(field.parsers)
        self.field = field
        self.window = "\(milliseconds)ms"
        self.offset = offset
    }

    /// The metric query for the number of lines.
    public var total: String { "sum(\(count([])))" }

    /// The metric query for the number of lines by level and by the field.
    public var bars: String {
        let level = Self.levelField
        let names = field.name == level ? level : "\(level), \(field.label)"
        let listed = "sum by (\(names)) (\(count(field.filter(isListed: true))))"
        guard !field.values.isEmpty else { return listed }
        return listed + " or sum by (\(level)) (\(count(field.filter(isListed: false))))"
    }

    /// The metric query for the approximate number of the field's values.
    public var distinct: String { "approx_count_distinct(\(field.label), \(range([]))) by ()" }

    /// Returns the metric query for the field's most frequent values.
    public func top(_ limit: Int) -> String {
        let present = Matcher(field.name, .notEqual, "").stage
        return "topk(\(limit), sum by (\(field.label)) (\(count([present]))))"
    }

    /// Returns ``bars`` as a search with `stats`, whose first and last step are cut to the range.
    ///
    /// - Parameter isListed: false counts the lines that have none of the field's values.
    public func stats(isListed: Bool, limit: Int?) -> String {
        var stages = field.filter(isListed: isListed)
        var groups = [Self.levelField]
        if isListed && field.name != Self.levelField {
            // In `stats`, some names and arrays have a meaning of their own, so the field is copied.
            let copy = LabelFormat(name: "bar_part", source: .template("{{.\(field.name)}}"))
            stages.append(.labelFormat([copy]))
            groups.append(copy.name)
        }
        groups.append("time(\(window))")
        let head = limit.map { " | head \($0)" } ?? ""
        let clause = "count() by \(groups.joined(separator: ", "))\(head)"
        return "\(lines.appending(stages).text) | stats \(clause)"
    }

    private func count(_ filters: [Stage]) -> String { "count_over_time(\(range(filters)))" }

    /// Lines that a parser cannot read count too.
    private func range(_ filters: [Stage]) -> String {
        let filtered = lines.appending(filters)
        let canFail = filtered.stages.contains(where: \.maySetError)
        let shift = offset > 0 ? " offset \(offset)ns" : ""
        return "\(filtered.appending(canFail ? [.dropErrors] : []).text) [\(window)]\(shift)"
    }
}
