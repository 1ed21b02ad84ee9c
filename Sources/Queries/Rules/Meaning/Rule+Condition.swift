import LogModel
import LogQL
import Migrations

/// A search rule keeps its condition in a comment before its compiled expression
/// (docs/format/rules.md), which clients and nodes that know only Loki's keys preserve.
///
/// A client can write any comment, so only the expression decides what a rule reads.
extension Rule {
    static let searchPrefix = "# sigyn-search "

    /// Nil for an expression that was written or edited by hand.
    public var condition: AlertCondition? { comment.flatMap { AlertCondition($0) } }

    /// The expression without the comment.
    public var bareExpression: String { parts?.query ?? expression }

    /// Makes a search rule of one that the alert dialog of an earlier release has saved.
    package mutating func migrate() {
        expression = DialogRuleMigration.expression(expression) { AlertNotice.hash([$0]) }
    }

    mutating func setCondition(_ compiled: CompiledCondition) {
        let (query, json) = (compiled.expression, compiled.condition.json.text)
        expression = "\(Self.searchPrefix)\(AlertNotice.hash([query])) \(json)\n\(query)"
    }

    private var comment: JSONValue? {
        guard let (comment, query) = parts else { return nil }
        // A YAML block adds a line feed.
        let checksums = [query, query.trimmingSpaces()].map { AlertNotice.hash([$0]) + " " }
        guard let checksum = checksums.first(where: { comment.starts(with: $0.utf8) }) else {
            return nil
        }
        do { return try JSONValue(parsing: Array(comment.dropFirst(checksum.count))) } catch {
            return nil
        }
    }

    private var parts: (comment: [UInt8], query: String)? {
        let (bytes, prefix) = (expression.utf8, Self.searchPrefix)
        guard bytes.starts(with: prefix.utf8), let end = bytes.firstIndex(of: UInt8(ascii: "\n"))
        else { return nil }
        let query = String(decoding: bytes[end...].dropFirst(), as: UTF8.self)
        return (Array(bytes[..<end].dropFirst(prefix.count)), query)
    }
}
