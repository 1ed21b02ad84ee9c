import Documents
import JSONCoding
import LogCatalog
import LogModel
import Logging
import Rules

/// The authors of a group's rules, by the rule's name (docs/format/records.md).
struct GroupAuthors: Document, Equatable {
    var rules: [String: RuleAuthors] = [:]

    var stored: String { JSONCoder.text(of: rules.mapValues { [$0.createdBy, $0.changedBy] }) }
}

extension GroupAuthors {
    init(id: String, stored text: String) throws {
        rules = try JSONCoder.decode([String: [String]].self, from: text).mapValues {
            RuleAuthors(createdBy: $0.first ?? "", changedBy: $0.dropFirst().first ?? "")
        }
    }
}

/// Records who created and last changed each rule. Groups keep Loki's form, which has no authors.
final class RuleAuthorTable: Sendable {
    private let table: DocumentTable<GroupAuthors>
    private let log: Logger

    init(store: DocumentStore, log: Logger) {
        table = DocumentTable(kind: .ruleAuthors, store: store, log: log)
        self.log = log
    }

    func authors(of group: RuleGroupRecord.Key) -> [String: RuleAuthors] {
        table[Self.key(of: group)]?.rules ?? [:]
    }

    /// Notes a change that has been committed, which a failure here must not report as failed.
    /// It must run in ``DocumentStore/exclusively(_:)``.
    func record(from old: [Rule], to new: [Rule], in group: RuleGroupRecord.Key, by author: String)
    {
        let known = authors(of: group)
        let before = Dictionary(grouping: old, by: \.name)
        var updated = GroupAuthors()
        for (name, rules) in Dictionary(grouping: new, by: \.name) {
            var authors = RuleAuthors(createdBy: author)
            if let previous = before[name] {
                authors = known[name] ?? RuleAuthors()
                if previous != rules { authors.changedBy = author }
            }
            if authors != RuleAuthors() { updated.rules[name] = authors }
        }
        if updated.rules == known { return }
        let key = Self.key(of: group)
        do { try table.commit(updated.rules.isEmpty ? [:] : [key: updated], removing: [key]) } catch
        {
            log.warning(
                "cannot store the authors of a rule group",
                metadata: ["group": "\(group.name)", "error": "\(error)"])
        }
    }

    private static func key(of group: RuleGroupRecord.Key) -> DocumentKey {
        DocumentKey(
            group.tenant, JSONValue.array([.text(group.namespace), .text(group.name)]).text)
    }
}
