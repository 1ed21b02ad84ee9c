import HTTPServer
import HTTPTypes
import LogModel
import LokiAPI
import Ruler
import Rules
import ServerConfig
import TenantData
import WorkScheduling

/// The switch for notifications of new errors. Off pauses the rule, so that its edits survive.
enum ErrorNotificationRoutes {
    static let all = [
        Route(
            "/sigyn/api/v1/errors/notifications", [.get, .post, .delete], .admin, toChange: .rules
        ) {
            try await answer($0)
        }
    ].auditingChanges(as: .rule)

    private static let namespace = "errors"

    private static func answer(_ call: Call) async throws -> Reply {
        let view = call.ruleView(try RuleRoutes.tenant(call))
        let ruler = try await RuleRoutes.ruler(call)
        let recommended = RecommendedRules.groups(in: namespace)[0]
        if [.post, .delete].contains(call.request.method) {
            try await turn(on: call.request.method == .post, recommended, ruler, view, call)
        }

        let rules = ruler.errorRules(view)
        let active = rules.filter { !$0.isPaused }.map(\.run)
        let candidates = [active, rules.map(\.run), try GroupRun(recommended).rules]
        let routed = candidates.first { !$0.isEmpty }?.map(\.compiled) ?? []
        var reason = fileReason(rules.filter { $0.isPaused == active.isEmpty })
        if !call.scope.identity.permissions.contains(.rules) {
            reason = "your credential lacks the `rules` permission"
        } else if rules.isEmpty && !view.shows(recommended) {
            reason = "your credential does not cover all services"
        }
        // A rule for all services is hidden from a restricted caller, and may notify all the same.
        let isUnknown = rules.isEmpty && !view.shows(recommended)
        let isLearning = active.contains { $0.compiled.newErrors != nil && $0.isLearning }
        let body = JSONValue.members([
            ("enabled", isUnknown ? .null : .boolean(!active.isEmpty)),
            ("readOnlyReason", reason.map { .text($0) } ?? .null),
            ("learning", .boolean(isLearning)),
            ("error", active.first { $0.health == .err }.map { .text($0.lastError) } ?? .null),
            ("rules", .array(rules.map(json))),
            ("receivers", .array(ruler.errorReceivers(of: routed, tenant: view.tenant))),
        ])
        return .json(Array(body.text.utf8))
    }

    private static func turn(
        on isOn: Bool, _ recommended: RuleGroup, _ ruler: Ruler, _ view: RuleView, _ call: Call
    ) async throws {
        let rules = ruler.errorRules(view)
        if isOn && rules.contains(where: { !$0.isPaused }) { return }
        if rules.isEmpty && !view.shows(recommended) {
            throw APIError(
                403, "cannot change the rule: the credential does not cover all services\n")
        }
        if isOn && rules.isEmpty {
            call.trace.update { $0.queries += recommended.expressions }
            return try await ruler.edit(
                .add(recommended), in: view, namespace: namespace, group: recommended.name)
        }
        let changing = rules.filter { $0.isPaused == isOn }
        if let reason = fileReason(changing) {
            throw APIError(409, "cannot change the rule: \(reason)\n")
        }
        for rule in changing {
            call.trace.update { $0.queries.append(rule.run.rule.expression) }
            try await ruler.edit(
                .setPaused(revision: rule.revision, !isOn), in: view, namespace: rule.namespace,
                group: rule.group)
        }
    }

    private static func fileReason(_ rules: [ErrorRule]) -> String? {
        rules.compactMap(\.file).first.map {
            "it comes from the file \($0) in ruler.directory: change it there"
        }
    }

    private static func json(_ rule: ErrorRule) -> JSONValue {
        .members([
            ("namespace", .text(rule.namespace)), ("group", .text(rule.group)),
            ("name", .text(rule.run.rule.name)), ("query", .text(rule.run.compiled.shownQuery)),
            ("paused", .boolean(rule.isPaused)),
        ])
    }
}
