import LogModel
import YAMLInput
import Yams

/// Reads rule groups from YAML, of which JSON is a part.
///
///     let (group, warnings) = try RuleGroupReader().group(bytes)          // the body of a request: one group
///     let (groups, warnings) = try RuleGroupReader().file(bytes)          // `groups:` with all of them
///
/// Warnings name what is taken and has no effect, such as unknown keys and log queries.
public struct RuleGroupReader: Sendable {
    private let hasServiceNames: Bool
    private let isPreview: Bool
    private let editor: SearchEditor?

    /// - Parameters:
    ///   - hasServiceNames: whether every stream gets a `service_name` at ingestion.
    ///   - isPreview: whether a threshold may be `auto`.
    ///   - editor: for a client that gets search rules as their compiled `expr`.
    public init(hasServiceNames: Bool = true, isPreview: Bool = false, editor: SearchEditor? = nil) {
        self.hasServiceNames = hasServiceNames
        self.isPreview = isPreview
        self.editor = editor
    }

    /// One group, as the API takes it. Keys that nobody knows are left out.
    ///
    /// - Throws: ``RuleMistake``, the first there is.
    public func group(_ yaml: [UInt8]) throws(RuleMistake) -> (group: RuleGroup, warnings: [RuleMistake]) {
        guard let root = try Self.root(yaml) else { throw Self.nameless(0, line: nil) }
        var fields = try YAMLFields(root, "a rule group")
        var warnings: [RuleMistake] = []
        let isWrapped = fields.fields["groups"] != nil
        do throws(RuleMistake) { return (try group(&fields, number: 0, &warnings), warnings) } catch {
            guard isWrapped else { throw error }
            throw RuleMistake(error.sentence + "; send one group per request, without the enclosing `groups:`", line: error.line)
        }
    }

    /// All groups of a file, from all its documents, as one namespace.
    public func file(_ yaml: [UInt8]) throws(RuleMistake) -> (groups: [RuleGroup], warnings: [RuleMistake]) {
        var groups: [RuleGroup] = []
        var warnings: [RuleMistake] = []
        for root in try Self.fileDocuments(yaml) {
            try Self.add(try document(root, &warnings).groups, to: &groups, line: root.mark?.line)
        }
        return (groups, warnings)
    }

    /// A file whose documents each have `groups:`, or are a listing of the API. A name is nil if the document gives none.
    public func namespaces(_ yaml: [UInt8]) throws(RuleMistake) -> ([(name: String?, groups: [RuleGroup])], warnings: [RuleMistake]) {
        var all: [(name: String?, groups: [RuleGroup])] = []
        var warnings: [RuleMistake] = []
        for root in try Self.fileDocuments(yaml) {
            let found: [(name: String?, groups: [RuleGroup])]
            if let mapping = root.mapping, !mapping.isEmpty, mapping.count > 1 || mapping["groups"] == nil,
                mapping.values.allSatisfy({ $0.sequence?.first?.mapping?["rules"] != nil })
            {
                found = try listing(root, onInvalid: nil).map { ($0.namespace, $0.groups) }
            } else {
                found = [try document(root, &warnings)]
            }
            for (name, groups) in found {
                let index = all.firstIndex { $0.name == name } ?? all.count
                if index == all.count { all.append((name, [])) }
                try Self.add(groups, to: &all[index].groups, line: root.mark?.line)
            }
        }
        return (all, warnings)
    }

    /// - Returns: also the namespace that the document names for itself: lokitool puts its groups there.
    private func document(_ root: Node, _ warnings: inout [RuleMistake]) throws(RuleMistake) -> (name: String?, groups: [RuleGroup]) {
        var fields = try YAMLFields(root, "a rule file")
        guard let (value, line) = fields.take("groups") else { throw .undecodable("the file has no `groups:`", line: fields.line) }
        let namespace = try fields.text("namespace")
        guard case .sequence(let sequence) = value else { throw .undecodable("`groups` expects a list", line: line) }
        warnings += fields.unread.map { RuleMistake("unknown key `\($0.key)` has no effect", line: $0.line) }
        var groups: [RuleGroup] = []
        for (number, node) in sequence.enumerated() {
            var fields = try YAMLFields(node, "a rule group")
            let group = try group(&fields, number: number, &warnings)
            try Self.add([group], to: &groups, line: fields.line)
        }
        return (namespace, groups)
    }

    private static func add(_ added: [RuleGroup], to groups: inout [RuleGroup], line: Int?) throws(RuleMistake) {
        for group in added {
            if groups.contains(where: { $0.name == group.name }) {
                throw RuleMistake("groupname: \"\(group.name)\" is repeated in the same file", line: line)
            }
            groups.append(group)
        }
    }

    /// What the API lists: groups by namespace.
    ///
    /// - Parameter onInvalid: gets the error of each invalid group, which is then left out; nil throws it.
    public func listing(
        _ yaml: [UInt8], onInvalid: ((_ namespace: String, RuleMistake) -> Void)? = nil
    ) throws(RuleMistake) -> [(namespace: String, groups: [RuleGroup])] {
        guard let root = try Self.root(yaml) else { return [] }
        return try listing(root, onInvalid: onInvalid)
    }

    private func listing(
        _ root: Node, onInvalid: ((_ namespace: String, RuleMistake) -> Void)?
    ) throws(RuleMistake) -> [(namespace: String, groups: [RuleGroup])] {
        guard case .mapping(let mapping) = root else { throw .undecodable("the response has no namespaces", line: root.mark?.line) }
        var found: [(String, [RuleGroup])] = []
        var warnings: [RuleMistake] = []
        for (key, value) in mapping {
            var groups: [RuleGroup] = []
            for node in value.sequence.map(Array.init) ?? [] {
                var fields = try YAMLFields(node, "a rule group")
                do throws(RuleMistake) { groups.append(try group(&fields, number: groups.count, &warnings)) } catch {
                    guard let onInvalid else { throw error }
                    onInvalid(key.string ?? "", error)
                }
            }
            found.append((key.string ?? "", groups))
        }
        return found
    }

    /// The only document; nil if there is nothing but comments.
    static func root(_ yaml: [UInt8]) throws(RuleMistake) -> Node? {
        let roots = try documents(yaml)
        if roots.count > 1 { throw .undecodable("expected one YAML document, but a second one follows ---", line: roots[1].mark?.line) }
        return roots.first
    }

    private static func fileDocuments(_ yaml: [UInt8]) throws(RuleMistake) -> [Node] {
        let roots = try documents(yaml)
        if roots.isEmpty { throw .undecodable("the file is empty; it needs `groups:`", line: nil) }
        return roots
    }

    private static func documents(_ yaml: [UInt8]) throws(RuleMistake) -> [Node] {
        let text: String
        do throws(SavedText.Fault) { text = try SavedText.decode(yaml) } catch { throw .undecodable("the text \(error)", line: nil) }
        do {
            return try YAMLInput.documents(text)
        } catch let error as BudgetError {
            Budget.current?.stop(error)
            throw .undecodable(error.description, line: nil)
        } catch {
            let error = YAMLInput.SyntaxError(error, in: text)
            throw .undecodable(error.problem, line: error.line)
        }
    }

    private static func nameless(_ number: Int, line: Int?) -> RuleMistake {
        RuleMistake("group \(number): Groupname must not be empty", line: line)
    }

    private func group(_ fields: inout YAMLFields, number: Int, _ warnings: inout [RuleMistake]) throws(RuleMistake) -> RuleGroup {
        var group = RuleGroup(name: try fields.text("name") ?? "")
        group.interval = try fields.duration("interval")
        group.limit = try fields.number("limit")
        group.queryOffset = try fields.duration("query_offset")
        let isAutomatic = fields.take("max_lateness", ifEqualTo: "auto")
        group.lateness = isAutomatic ? .automatic : try fields.optionalDuration("max_lateness").map { .fixed($0) }
        group.isRemoteWriteOnly = try fields.flag("remote_write_only")
        // Groups that 0.8.0 has stored may have this key, and every group now does what it says.
        _ = fields.take("incidents", ifEqualTo: "true")
        group.labels = try fields.pairs("labels")
        let rules = fields.take("rules")
        if group.name.isEmpty { throw Self.nameless(number, line: fields.line) }
        if group.maxLateness > RuleGroup.latenessMax {
            throw RuleMistake("invalid max_lateness: expected at most 7d", group: group.name, line: fields.line)
        }
        if group.interval > 0 && group.maxLateness / group.interval > RuleGroup.lateStepsMax {
            let text =
                "max_lateness spans more than \(RuleGroup.lateStepsMax) evaluations, so its alerting rules will fail: raise the interval"
            warnings.append(RuleMistake(text, group: group.name, line: fields.line))
        }
        for name in group.labels.map(\.name) where !RuleNames.isLabel(name) {
            throw RuleMistake("invalid label name: \(name)", group: group.name, line: fields.line)
        }
        for (key, line) in fields.unread {
            warnings.append(RuleMistake("unknown key `\(key)` has no effect", group: group.name, line: line))
        }
        if let (value, line) = rules {
            guard case .sequence(let sequence) = value else { throw .undecodable("`rules` expects a list", line: line) }
            for (index, node) in sequence.enumerated() {
                var fields = try YAMLFields(node, "a rule")
                var rule: Rule
                do throws(RuleMistake) { rule = try self.rule(&fields) } catch {
                    throw RuleMistake(error.sentence, group: group.name, rule: (index + 1, ""), line: error.line)
                }
                let place = (number: index + 1, name: rule.name)
                do throws(RuleMistake) {
                    var notes = try readCondition(&fields, into: &rule)
                    if let note = try rule.check(group: group.name) { notes.append(note) }
                    try rule.checkUnusual()
                    warnings += notes.map { RuleMistake($0, group: group.name, rule: place, line: fields.line) }
                } catch {
                    throw RuleMistake(error.sentence, group: group.name, rule: place, line: fields.line)
                }
                for (key, line) in fields.unread {
                    warnings.append(
                        RuleMistake("unknown key `\(key)` has no effect", group: group.name, rule: place, line: line))
                }
                group.rules.append(rule)
            }
        }
        return group
    }

    /// Compiles the keys of a search rule into its expression, and returns their warnings.
    private func readCondition(_ fields: inout YAMLFields, into rule: inout Rule) throws(RuleMistake) -> [String] {
        guard fields.fields["search"] != nil || fields.fields["measure"] != nil else {
            try editor?.apply(to: &rule, self)
            return commentAgrees(with: rule) ? [] : ["the comment `# sigyn-search` does not match the LogQL, which alone is evaluated"]
        }
        guard rule.expression.isEmpty else { throw RuleMistake("only one of 'expr' and 'search' must be set") }
        let compiled = try compile(try AlertCondition(&fields), as: rule.kind)
        rule.setCondition(compiled)
        return compiled.warnings
    }

    private func commentAgrees(with rule: Rule) -> Bool {
        guard let comment = SearchComment(in: rule.expression) else { return true }
        let compiled = rule.condition.flatMap { try? compile($0, as: rule.kind) }
        return compiled.map { comment.isHash(of: $0.expression) } ?? false
    }

    func compile(_ condition: AlertCondition, as kind: Rule.Kind) throws(RuleMistake) -> CompiledCondition {
        let compiled = try CompiledCondition(condition, hasServiceNames: hasServiceNames)
        let threshold = compiled.condition.threshold
        if threshold == nil && kind == .alert && !compiled.isMetric || threshold?.isAutomatic == true && !isPreview {
            throw RuleMistake("'above' or 'below' must be set to a threshold, such as 10, 2% or 1.5s")
        }
        return compiled
    }

    private func rule(_ fields: inout YAMLFields) throws(RuleMistake) -> Rule {
        let alert = try fields.text("alert") ?? ""
        let record = try fields.text("record") ?? ""
        var rule = Rule(record.isEmpty ? .alert : .record, record.isEmpty ? alert : record, try fields.text("expr") ?? "")
        rule.pendingTime = try fields.duration("for")
        rule.keepFiringTime = try fields.duration("keep_firing_for")
        rule.labels = try fields.pairs("labels")
        rule.annotations = try fields.pairs("annotations")
        if alert.isEmpty && record.isEmpty { throw RuleMistake("one of 'record' or 'alert' must be set", line: fields.line) }
        if !alert.isEmpty && !record.isEmpty { throw RuleMistake("only one of 'record' and 'alert' must be set", line: fields.line) }
        return rule
    }
}
