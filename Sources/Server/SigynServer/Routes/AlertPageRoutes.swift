import APIParameters
import Documents
import HTTPServer
import HTTPTypes
import LogModel
import LokiAPI
import Ruler
import Rules
import ServerConfig
import TenantData
import WorkScheduling

/// The routes of the Alerts page and of `logq alerts`.
enum AlertPageRoutes {
    static let all = [
        Route("/sigyn/api/v1/alerts", [.get], .admin) { try await overview($0) },
        Route("/sigyn/api/v1/alerts/count", [.get], .status) { try counts($0) },
        Route("/sigyn/api/v1/alerts/cause", [.get], .query) { try await cause($0) },
        Route("/sigyn/api/v1/alerts/rule", [.post], .admin, toChange: .rules) { try await edit($0) },
    ].auditingChanges(as: .rule)

    static func view(_ call: Call) throws(APIError) -> RuleView {
        guard call.server.loaded.config.ruler.enableAPI else {
            throw APIError(404, "cannot access alerts: ruler.enable_api is false\n")
        }
        return call.ruleView(try call.tenant())
    }

    private static func overview(_ call: Call) async throws -> Reply {
        let view = try view(call)
        let services = try call.ready()
        await services.documents.follow()
        let mayChange = call.scope.identity.permissions.contains(.rules)
        let body = services.ruler.overviewJSON(view, mayChange: mayChange, at: services.clock.now())
        // A view hides what it has had no time to check.
        try Budget.check()
        return .json(body)
    }

    /// Every page polls this, so a case without counts is an empty object and no error.
    private static func counts(_ call: Call) throws -> Reply {
        guard call.server.loaded.config.ruler.enableAPI, call.tenants.count == 1 else { return .json(Array("{}".utf8)) }
        let services = try call.ready()
        let body = services.ruler.countsJSON(try view(call), at: services.clock.now())
        try Budget.check()
        return .json(body)
    }

    private static func cause(_ call: Call) async throws -> Reply {
        let view = try view(call)
        let form = try call.form()
        let services = try call.ready()
        let name = try required("name", in: form)
        let labels = try Ruler.alertLabels(form["labels"] ?? "{}")
        let time = try DetectedLabelsParameters(form, now: services.clock.now()).range
        await services.documents.follow()
        let namespace = try required("namespace", in: form)
        let group = services.ruler.visibleGroup(view, namespace: namespace, group: try required("group", in: form))
        guard let group, let report = CauseReport(group, name: name, revision: form["revision"], labels: labels, time: time) else {
            throw APIError(404, "cannot find the alerting rule \(GoQuote.quoted(name)) in this group\n")
        }
        return .json(try await report.json(from: CauseQueries(access: .reader(try call.queries(), call.source(), call.work))))
    }

    private static func edit(_ call: Call) async throws -> Reply {
        let view = try view(call)
        let form = try call.form()
        let namespace = try required("namespace", in: form)
        let group = try required("group", in: form)
        let action = form["action"] ?? ""
        let edit: RuleEdit
        switch action {
        case "add": edit = .add(try definition(form, call))
        case "replace": edit = .replace(revision: try required("revision", in: form), try definition(form, call))
        case "pause", "resume": edit = .setPaused(revision: try required("revision", in: form), action == "pause")
        case "delete": edit = .remove(revision: try required("revision", in: form))
        default: throw APIError(400, "invalid action \(GoQuote.quoted(action)): expected add, replace, pause, resume or delete\n")
        }
        let ruler = try call.ready().ruler
        let known = ruler.group(view, namespace: namespace, name: group)
        let rule = edit.newRule ?? known?.rules.first { known?.revision(of: $0) == form["revision"] }
        call.trace.update { facts in
            facts.object = "\(action) \(namespace)/\(group)/\(rule?.name ?? "")"
            facts.queries = rule.map { [$0.bareExpression] } ?? []
        }
        try await ruler.edit(edit, in: view, namespace: namespace, group: group)
        return Reply(.noContent)
    }

    private static func required(_ name: String, in form: FormValues) throws(APIError) -> String {
        guard let value = form[name], !value.isEmpty, !value.utf8.contains(0) else {
            throw APIError(400, "invalid \(name): expected a non-empty string without NUL bytes\n")
        }
        return value
    }

    private static func definition(_ form: FormValues, _ call: Call) throws(APIError) -> RuleGroup {
        let text = try required("definition", in: form)
        let group = try call.ruleGroup(Array(text.utf8))
        guard group.rules.count == 1 else { throw APIError(400, "invalid definition: expected a group with exactly one rule\n") }
        return group
    }
}
