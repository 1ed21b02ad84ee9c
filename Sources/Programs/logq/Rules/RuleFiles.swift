import APIClient
import Glibc
import LogqLines
import Rules

/// Rules in files and on a server.
enum RuleFiles {
    typealias Namespaces = [(namespace: String, groups: [RuleGroup])]

    static func read(_ path: String) throws(CommandFailure) -> [UInt8] {
        guard let text = TextInput.file(path) else {
            throw CommandFailure(sentence: "cannot read \(path): \(String(cString: strerror(errno)))")
        }
        return Array(text.utf8)
    }

    static func groups(_ path: String) throws(CommandFailure) -> Namespaces {
        let bytes = try read(path)
        do throws(RuleMistake) {
            let (namespaces, warnings) = try RuleGroupReader().namespaces(bytes)
            for warning in warnings { StandardError.print("\(path): warning: \(warning)") }
            let name = path.split(separator: "/").last.map(String.init) ?? path
            let bare = name.lastIndex(of: ".").map { String(name[..<$0]) } ?? name
            return namespaces.map { ($0.name ?? bare, $0.groups) }
        } catch { throw CommandFailure(sentence: "\(path): \(error)") }
    }

    /// Whether a file is for `logq rules test`. A pattern such as `rules/*.yaml` matches both kinds.
    private static func isTest(_ path: String) -> Bool {
        guard path.hasSuffix(".test.yaml") || path.hasSuffix(".test.yml") else { return false }
        return (try? RuleTestFile(read(path))) != nil
    }

    static func wanted(_ files: [String]) throws(CommandFailure) -> Namespaces {
        let ruleFiles = files.filter { !isTest($0) }
        // `sync` would delete every group.
        if ruleFiles.isEmpty, let path = files.first {
            throw CommandFailure(sentence: "\(path) is a test file: expected at least one rule file")
        }
        var wanted: Namespaces = []
        for path in ruleFiles {
            for (namespace, groups) in try groups(path) {
                if let known = wanted.firstIndex(where: { $0.namespace == namespace }) {
                    if let twice = groups.first(where: { group in wanted[known].groups.contains { $0.name == group.name } }) {
                        throw CommandFailure(
                            sentence:
                                "\(path): the group `\(twice.name)` of namespace `\(namespace)` is already defined in another file or document"
                        )
                    }
                    wanted[known].groups += groups
                } else {
                    wanted.append((namespace, groups))
                }
            }
        }
        return wanted
    }

    static func known(_ client: LokiClient) throws -> Namespaces {
        guard let yaml = try client.ruleGroups() else { return [] }
        do throws(RuleMistake) { return try RuleGroupReader().listing(yaml) } catch {
            throw CommandFailure(sentence: "\(client.address) returned invalid rules: \(error)")
        }
    }
}

/// What makes one set of groups into another.
struct RuleChanges {
    private(set) var put: [(namespace: String, group: RuleGroup, isNew: Bool)] = []
    var deleted: [(namespace: String, group: String)] = []

    var isEmpty: Bool { put.isEmpty && deleted.isEmpty }

    init(from known: RuleFiles.Namespaces, to wanted: RuleFiles.Namespaces) {
        func groups(_ name: String, _ all: RuleFiles.Namespaces) -> [RuleGroup] { all.first { $0.namespace == name }?.groups ?? [] }
        for (namespace, groups) in wanted.map({ ($0.namespace, $0.groups) }) {
            for group in groups {
                let old = known.first { $0.namespace == namespace }?.groups.first { $0.name == group.name }
                if let old, group.isKept(as: old) { continue }
                put.append((namespace, group, old == nil))
            }
        }
        for (namespace, old) in known.map({ ($0.namespace, $0.groups) }) {
            for group in old where !groups(namespace, wanted).contains(where: { $0.name == group.name }) {
                deleted.append((namespace, group.name))
            }
        }
    }

    func print() {
        var out = OutputBuffer()
        for change in put { out.write("\(change.isNew ? "+" : "~") \(change.namespace)/\(change.group.name)\n") }
        for change in deleted { out.write("- \(change.namespace)/\(change.group)\n") }
        out.flush()
    }

    /// Says each change when it is made.
    func apply(_ client: LokiClient) throws {
        var out = OutputBuffer()
        for change in put {
            let yaml = change.group.yaml(withSearches: true)
            try client.setRuleGroup(yaml, namespace: change.namespace)
            out.write("\(change.isNew ? "+" : "~") \(change.namespace)/\(change.group.name)\n")
            out.flush()
        }
        for change in deleted {
            try client.deleteRules(namespace: change.namespace, group: change.group)
            out.write("- \(change.namespace)/\(change.group)\n")
            out.flush()
        }
    }
}
