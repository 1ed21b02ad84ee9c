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
        for (namespace, group) in try groups() {
            // In `ruler.directory`, the namespace is the whole file name.
            let candidates = existing.filter { [namespace, namespace + ".yaml"].contains($0.name) }
            var isInstalled = candidates.flatMap(\.groups).contains { $0.name == group.name }
            if !isInstalled && call.request.method == .post {
                call.trace.update { $0.queries += group.expressions }
                try await ruler.set(group, in: view, namespace: namespace)
                isInstalled = true
            }
            let alerts = group.rules.filter { $0.kind == .alert }.map { JSONValue.text($0.name) }
            listed.append(
                .members([
                    ("namespace", .text(namespace)), ("name", .text(group.name)),
                    ("installed", .boolean(isInstalled)), ("alerts", .array(alerts)),
                ]))
        }
        return .json(Array(JSONValue.members([("groups", .array(listed))]).text.utf8))
    }

    /// The namespaces are those of `logq rules load`, which therefore makes no second copy.
    private static func groups() throws -> [(namespace: String, group: RuleGroup)] {
        try ["services", "errors"].flatMap { namespace in
            try groups(in: namespace).map { (namespace, $0) }
        }
    }

    static func groups(in namespace: String) throws -> [RuleGroup] {
        guard let file = PageFiles.embedded["rules/\(namespace).yaml"] else {
            preconditionFailure("page.c lacks the rule file \(namespace)")
        }
        return try RuleGroupReader().file(file).groups
    }
}
