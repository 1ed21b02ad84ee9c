import LogModel
import Rules

/// The files of config/rules, as the server embeds them.
enum RecommendedRules {
    /// The files that the server installs on request. Their namespaces are those of
    /// `logq rules load`, which therefore makes no second copy.
    static let namespaces = ["services", "errors"]

    private static let names = namespaces + ["aws"]
    private static let withServiceNames = files(RuleGroupReader(hasServiceNames: true))
    private static let withoutServiceNames = files(RuleGroupReader(hasServiceNames: false))

    static func groups(in namespace: String) -> [RuleGroup] { file(of: namespace)?.groups ?? [] }

    /// In `ruler.directory`, the namespace is the whole file name.
    static func storedNames(of name: String) -> [String] { [name, name + ".yaml", name + ".yml"] }

    /// Returns the file of which a namespace may be a copy.
    static func file(of namespace: String, hasServiceNames: Bool = true) -> RecommendedFile? {
        guard let name = names.first(where: { storedNames(of: $0).contains(namespace) }) else {
            return nil
        }
        return (hasServiceNames ? withServiceNames : withoutServiceNames)[name]
    }

    private static func files(_ reader: RuleGroupReader) -> [String: RecommendedFile] {
        var files: [String: RecommendedFile] = [:]
        for name in names {
            guard let bytes = PageFiles.embedded["rules/\(name).yaml"] else {
                preconditionFailure("the server lacks the rule file \(name)")
            }
            do {
                // The limits of the request that happens to come first must not apply.
                let groups = try Budget.$current.withValue(nil) { try reader.file(bytes).groups }
                files[name] = RecommendedFile(name, groups: groups)
            } catch {
                preconditionFailure("invalid built-in rule file \(name): \(error)")
            }
        }
        return files
    }
}
