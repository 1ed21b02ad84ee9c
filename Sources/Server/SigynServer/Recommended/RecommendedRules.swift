import LogModel
import Rules

/// The groups of config/rules that the server installs, and their versions of the last release.
enum RecommendedRules {
    /// They are those of `logq rules load`, which therefore makes no second copy.
    static let namespaces = ["services", "errors"]

    private static let current = groups { PageFiles.embedded["rules/\($0).yaml"] }
    private static let released = groups { ReleasedRules.files[$0].map { Array($0.utf8) } }

    static func groups(in namespace: String) -> [RuleGroup] { current[namespace] ?? [] }

    /// In `ruler.directory`, the namespace is the whole file name.
    static func storedNames(of namespace: String) -> [String] { [namespace, namespace + ".yaml"] }

    /// - Parameter stored: a tenant's groups by namespace.
    static func upgrades(of stored: [(name: String, groups: [RuleGroup])]) -> [RuleUpgrade] {
        namespaces.flatMap { namespace in
            stored.filter { storedNames(of: namespace).contains($0.name) }.map {
                RuleUpgrade(
                    namespace: $0.name, stored: $0.groups, released: released[namespace] ?? [],
                    current: groups(in: namespace))
            }
        }
    }

    /// Whether it is an unedited rule of the last release that this one has replaced.
    static func isOutdated(_ rule: Rule) -> Bool {
        released.values.contains { $0.has(rule) } && !current.values.contains { $0.has(rule) }
    }

    private static func groups(_ file: (String) -> [UInt8]?) -> [String: [RuleGroup]] {
        var groups: [String: [RuleGroup]] = [:]
        for namespace in namespaces {
            guard let bytes = file(namespace) else {
                preconditionFailure("the server lacks the rule file \(namespace)")
            }
            do {
                // The limits of the request that happens to come first must not apply.
                groups[namespace] = try Budget.$current.withValue(nil) {
                    try RuleGroupReader().file(bytes).groups
                }
            } catch {
                preconditionFailure("invalid built-in rule file \(namespace): \(error)")
            }
        }
        return groups
    }
}
