import HTTPServer
import HTTPTypes
import LogModel
import LokiAPI
import Ruler
import Rules
import TenantData
import WorkScheduling

/// Installs the recommended groups of config/rules as ordinary ones, which users can then edit, and
/// upgrades those of an earlier release on request.
enum RecommendedRuleRoutes {
    static let all = [
        Route("/sigyn/api/v1/recommended_rules", [.get, .post], .admin, toChange: .rules) {
            try await answer($0)
        },
        Route("/sigyn/api/v1/recommended_rules/upgrade", [.post], .admin, toChange: .rules) {
            try await upgrade($0)
        },
    ].auditingChanges(as: .rule)

    private static func answer(_ call: Call) async throws -> Reply {
        let view = call.ruleView(try RuleRoutes.tenant(call))
        let ruler = try await RuleRoutes.ruler(call)
        let existing = ruler.list(view)
        let offer = UpgradeOffer(ruler, view)
        var listed: [JSONValue] = []
        for namespace in RecommendedRules.namespaces {
            let names = RecommendedRules.storedNames(of: namespace)
            let stored = existing.filter { names.contains($0.name) }.flatMap(\.groups)
            let upgrades = offer.upgrades.filter { names.contains($0.namespace) }
            for group in RecommendedRules.groups(in: namespace) {
                var isInstalled = stored.contains { $0.name == group.name }
                let needsUpgrade = upgrades.contains { $0.creates(group.name) }
                if !isInstalled && !needsUpgrade && call.request.method == .post {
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
        let upgrade = try UpgradeOffer(ruler, view).json(call)
        let body = JSONValue.members([("groups", .array(listed)), ("upgrade", upgrade)])
        return .json(Array(body.text.utf8))
    }

    private static func upgrade(_ call: Call) async throws -> Reply {
        let view = call.ruleView(try RuleRoutes.tenant(call))
        let ruler = try await RuleRoutes.ruler(call)
        let form = try call.form()
        let edited = form["edited"] ?? ""
        guard ["", "keep", "replace"].contains(edited) else {
            throw APIError(
                400, "invalid edited \(GoQuote.quoted(edited)): expected keep or replace\n")
        }
        guard let revision = form["revision"] else {
            throw APIError(400, "missing revision: expected that of GET recommended_rules\n")
        }
        let offer = UpgradeOffer(ruler, view)
        let failure = "cannot upgrade the recommended rules: "
        if let obstacle = try offer.obstacle(call) {
            throw APIError(409, failure + obstacle + "\n")
        }
        let isChanged = APIError(409, failure + "they have changed meanwhile; review them again\n")
        guard offer.revision == revision else { throw isChanged }
        if edited.isEmpty && !offer.editedNames.isEmpty {
            let names = offer.editedNames.joined(separator: ", ")
            throw APIError(
                409, failure + "choose whether to keep or replace the edited ones: \(names)\n")
        }
        let groups = offer.groups(replacingEdited: edited == "replace")
        call.trace.update { facts in
            facts.object = groups.map { "\($0.namespace)/\($0.group.name)" }.joined(separator: ", ")
            facts.queries = groups.flatMap(\.group.expressions)
        }
        try await ruler.setGroups(in: view) { () throws(APIError) in
            guard UpgradeOffer(ruler, view).revision == revision else { throw isChanged }
            return groups
        }
        return Reply(.noContent)
    }
}
