import LogModel
import Yams

/// The comment of a search rule after a person's editor, which may have moved or indented it.
struct SearchComment {
    private let hash: String
    private let json: String
    /// The other lines of the expression.
    let query: String

    init?(in expression: String) {
        let marker = Rule.searchPrefix.trimmingSpaces()
        var lines = expression.split(omittingEmptySubsequences: false) {
            $0 == "\n" || $0 == "\r\n"
        }
        let index = lines.firstIndex { $0.drop(while: \.isWhitespace).hasPrefix(marker) }
        guard let index else { return nil }
        let rest = lines.remove(at: index).drop(while: \.isWhitespace).dropFirst(marker.count)
        hash = String(rest.prefix { $0 != "{" }).trimmingSpaces()
        json = String(rest.drop { $0 != "{" })
        query = lines.joined(separator: "\n").trimmingSpaces()
    }

    /// Whether the comment was written for this LogQL.
    func isHash(of logQL: String) -> Bool { hash == AlertNotice.hash([logQL]) }

    /// Reads the JSON as strictly as the keys of a rule, and rejects unknown ones.
    func condition() throws(RuleMistake) -> AlertCondition {
        let invalid = "invalid comment `# sigyn-search`: "
        let value: JSONValue
        do throws(FormatError) { value = try JSONValue(parsing: json) } catch {
            throw RuleMistake(invalid + "expected a hash and a JSON object: \(error)")
        }
        guard let names = value.object?.map(\.name), Set(names).count == names.count else {
            throw RuleMistake(invalid + "expected a JSON object with each key once")
        }
        do throws(RuleMistake) {
            var fields = try YAMLFields(Self.node(value), "the condition")
            var condition = try AlertCondition(&fields)
            if let key = fields.unread.first?.key { throw RuleMistake("unknown key `\(key)`") }
            // A group that came from a `stats` clause may contain spaces.
            if let groups = value["by"]?.array { condition.by = groups.compactMap(\.string) }
            return condition
        } catch { throw RuleMistake(invalid + error.sentence) }
    }

    private static func node(_ value: JSONValue) -> Node {
        switch value {
        case .null: Node("null", .implicit, .plain)
        case .boolean, .number: Node(value.text, .implicit, .plain)
        case .text(let text): Node(text, .implicit, .doubleQuoted)
        case .array(let elements): Node(elements.map(node))
        case .members(let members): Node(members.map { (node(.text($0.name)), node($0.value)) })
        }
    }
}
