import HTTPServer
import HTTPTypes
import LogModel
import LokiAPI
import Ruler
import Rules
import TenantData
import WorkScheduling

/// Installs the recommended groups of config/rules as ordinary ones, which users can then edit.
enum RecommendedRuleRoutes {
    static let all = [
        Route("/sigyn/api/v1/recommended_rules", [.get, .post], .admin, toChange: .rules) {
            try await answer($0)
        }
    ].auditingChanges(as: .rule)

    private static func answer(_ call: Call) async throws -> Reply {
        let view = call.ruleView(try RuleRoutes.tenant(call))
        let ruler = try await RuleRoutes.ruler(call)
        let existing = ruler.list(view)
        var listed: [JSONValue] = []
        for namespace in RecommendedRules.namespaces {
            let names = RecommendedRules.storedNames(of: namespace)
            let stored = existing.filter { names.contains($0.name) }.flatMap(\.groups)
            for group in RecommendedRules.groups(in: namespace) {
                // A group of an earlier release may have taken its rules.
                var isInstalled = stored.contains {
                    $0.name == group.name || $0.rules.contains { $0.name == group.rules[0].name }
                }
                if !isInstalled && call.request.method == .post {
                    call.trace.update { $0.queries += group.expressions }
                    try await ruler.set(group, in: view, namespace: namespace)
                    isInstalled = true
                }
                let alerts = group.rules.filter { $0.kind == .alert }.map(\.name)
                listed.append(
                    .members([
                        ("namespace", .text(namespace)), ("name", .text(group.name)),
                        ("installed", .boolean(isInstalled)),
                        ("alerts", .array(alerts.map(JSONValue.text))),
                    ]))
            }
        }
        return .json(Array(JSONValue.members([("groups", .array(listed))]).text.utf8))
    }
}
