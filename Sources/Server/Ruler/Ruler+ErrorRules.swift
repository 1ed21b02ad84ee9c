import LogCatalog
import LogModel
import LogQL
import LokiAPI
import Rules

/// A rule that notifies of new errors, as the switch on the Errors page sees it.
public struct ErrorRule: Sendable {
    public let namespace: String
    public let group: String
    public let run: RuleRun
    public let isPaused: Bool
    public let revision: String
    /// The name of its file in `ruler.directory`.
    public let file: String?
}

extension Ruler {
    /// Includes paused rules, and a `NewError` that has another expression.
    public func errorRules(_ view: RuleView) -> [ErrorRule] {
        live(in: view).flatMap { loop -> [ErrorRule] in
            let key = loop.state.key
            let all = loop.state.run.withPausedRules
            let path = file(of: key.tenant, key.namespace)
            return zip(all.group.rules, all.rules).compactMap { rule, run in
                guard run.compiled.newErrors != nil || rule.name == "NewError" else { return nil }
                return ErrorRule(
                    namespace: key.namespace, group: key.name, run: run, isPaused: rule.isPaused,
                    revision: all.group.revision(of: rule),
                    file: path?.split(separator: "/").last.map(String.init))
            }
        }
    }

    /// Returns the receivers to which the events of these rules are routed. One is `partial` if
    /// that depends on the error.
    public func errorReceivers(of rules: [CompiledRule], tenant: String) -> [JSONValue] {
        let routes = notifier.routes(of: tenant)
        let reaches = rules.map(routes.reach)
        return notifier.senders.map(\.channel.receiver).compactMap { receiver in
            let found = reaches.compactMap { $0[receiver.name] }
            guard receiver.isFor(tenant) && !found.isEmpty else { return nil }
            return .members([
                ("name", .text(receiver.name)), ("type", .text(receiver.kind.title)),
                ("partial", .boolean(!found.contains(.all))),
            ])
        }
    }
}
