import APIClient
import Rules
import ServerSupport

/// Copies the rule groups that the new server does not have yet.
public enum ImportRules {
    /// Returns a line for the summary.
    public static func copy(from source: LokiClient, to target: LokiClient) throws(CommandFailure) -> String {
        do {
            var invalid: [String] = []
            let wanted = try RuleGroupReader().listing(try source.ruleGroups() ?? []) { invalid.append("\n  \($0): \($1)") }
            if wanted.isEmpty { return "the source has no rule groups" }
            let known = try RuleGroupReader().listing(try target.ruleGroups() ?? [])
            let total = wanted.reduce(invalid.count) { $0 + $1.groups.count }
            var (copied, different) = (0, [String]())
            for (namespace, groups) in wanted {
                for group in groups {
                    guard let existing = known.first(where: { $0.namespace == namespace })?.groups.first(where: { $0.name == group.name })
                    else {
                        do throws(LokiClientError) {
                            try target.setRuleGroup(group.yaml, namespace: namespace)
                            copied += 1
                        } catch {
                            guard [400, 409, 413].contains(where: { error.kind == .refused(status: $0) }) else { throw error }
                            invalid.append("\n  \(namespace)/\(group.name): \(error.message)")
                        }
                        continue
                    }
                    if !group.isKept(as: existing) { different.append("\(namespace)/\(group.name)") }
                }
            }
            let summary =
                "copied \(copied) of \(total) rule groups"
                + (different.isEmpty ? "" : "; the target keeps its own version of \(different.joined(separator: ", "))")
            if invalid.isEmpty { return summary }
            throw CommandFailure(
                sentence: "\(summary); these are invalid here, correct and load them with `logq rules load FILE`:" + invalid.joined())
        } catch let error as CommandFailure {
            throw error
        } catch let error as LokiClientError {
            // Loki's local rule storage, for a tenant without a directory.
            if error.message.contains(/unable to read rule dir.*no such file/) { return "the source has no rule groups" }
            // A Loki without a ruler responds in many ways, and a credential may be for logs only.
            guard case .refused(let status) = error.kind,
                error.message.hasPrefix("\(source.address) ") ? status < 500 || status == 501 : status == 403
            else { throw CommandFailure(sentence: "cannot copy the rule groups: \(error.message); --no-rules skips them") }
            return "rule groups were NOT copied: \(error.message)"
        } catch { throw CommandFailure(sentence: "cannot copy the rule groups: \(error); --no-rules skips them") }
    }
}
