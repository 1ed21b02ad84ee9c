import LogCatalog
import Logging
import Rules

extension Ruler {
    /// Returns a group with today's text for its unedited recommended rules (decision 0118).
    ///
    /// - Parameter keys: include those of its namespace.
    func evaluated(_ written: RuleGroup, _ key: Key, among keys: some Sequence<Key>)
        throws(RuleMistake) -> GroupRun
    {
        var group = written
        for index in group.rules.indices { group.rules[index].migrate() }
        guard let file = recommended(key.namespace) else { return try GroupRun(group) }
        let names = keys.filter { $0.tenant == key.tenant && $0.namespace == key.namespace }.map(
            \.name)
        let followed = file.followed(group, among: names + [key.name])
        if followed.group != group {
            log.info(
                "a rule group follows this release's recommended rules", metadata: Self.place(key))
        }
        return try GroupRun(followed)
    }
}
