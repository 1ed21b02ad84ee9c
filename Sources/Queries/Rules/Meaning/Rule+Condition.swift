import LogModel
import LogQL
import PlainSearch

/// A search rule keeps its condition in a comment before its compiled expression
/// (docs/format/rules.md), which clients and nodes that know only Loki's keys preserve.
///
/// A client can write any comment, so only the expression decides what a rule reads.
extension Rule {
    static let searchPrefix = "# sigyn-search "
    /// The alert dialog wrote this one up to 0.6.0.
    private static let sourcePrefix = "# sigyn-source "

    /// Nil for an expression that was written or edited by hand.
    public var condition: AlertCondition? {
        searchCondition ?? source.flatMap(condition(ofSource:))
    }

    /// The condition, if the server has compiled it.
    var searchCondition: AlertCondition? {
        comment(Self.searchPrefix).flatMap { AlertCondition($0) }
    }

    /// What a client that compiles the expression itself has stored with it.
    public var source: JSONValue? { comment(Self.sourcePrefix) }

    /// Whether it has the comment of a ``source``, which an edit may have invalidated.
    var hasSourceComment: Bool { split(Self.sourcePrefix) != nil }

    /// The expression without the comment.
    public var bareExpression: String {
        (split(Self.searchPrefix) ?? split(Self.sourcePrefix))?.query ?? expression
    }

    public mutating func setSource(_ source: JSONValue) {
        set(bareExpression, Self.sourcePrefix, source)
    }

    mutating func setCondition(_ compiled: CompiledCondition) {
        set(compiled.expression, Self.searchPrefix, compiled.condition.json)
    }

    private mutating func set(_ query: String, _ prefix: String, _ comment: JSONValue) {
        expression = "\(prefix)\(AlertNotice.hash([query])) \(comment.text)\n\(query)"
    }

    private func comment(_ prefix: String) -> JSONValue? {
        guard let (comment, query) = split(prefix) else { return nil }
        // A YAML block adds a line feed.
        let checksums = [query, query.withoutOuterSpace].map { AlertNotice.hash([$0]) + " " }
        guard let checksum = checksums.first(where: { comment.starts(with: $0.utf8) }) else {
            return nil
        }
        do { return try JSONValue(parsing: Array(comment.dropFirst(checksum.count))) } catch {
            return nil
        }
    }

    private func split(_ prefix: String) -> (comment: [UInt8], query: String)? {
        let bytes = expression.utf8
        guard bytes.starts(with: prefix.utf8), let end = bytes.firstIndex(of: UInt8(ascii: "\n"))
        else { return nil }
        let query = String(decoding: bytes[end...].dropFirst(), as: UTF8.self)
        return (Array(bytes[..<end].dropFirst(prefix.count)), query)
    }

    private func condition(ofSource source: JSONValue) -> AlertCondition? {
        guard var condition = AlertCondition(source), let sign = source["op"]?.string,
            let value = source["threshold"].flatMap({ Double($0.text) })
        else { return nil }
        if condition.searchInWindow == bareExpression { return condition }
        guard sign == ">" || sign == "<" else { return AlertCondition(search: bareExpression) }
        let unit = source["measure"]?["unit"]?.string.flatMap(ValueUnit.init(rawValue:)) ?? .number
        condition.threshold = .init(text: unit.literal(value), isAbove: sign == ">")
        condition.measure = source["measure"]?["text"]?.string ?? ""
        let groups = source["groups"]?.array?.compactMap { $0["name"]?.string } ?? []
        // Before `stats`, the dialog stored the names of labels.
        condition.by = source["series"] == nil ? groups.map(PlainSearch.termName(ofLabel:)) : groups
        if source["denominator"]?.string != nil {
            condition.minimumCount = Int(source["minimum"]?.integer ?? 0)
        }
        return condition
    }
}

extension String {
    var withoutOuterSpace: String {
        var text = drop(while: \.isWhitespace)
        while text.last?.isWhitespace == true { text = text.dropLast() }
        return String(text)
    }
}
