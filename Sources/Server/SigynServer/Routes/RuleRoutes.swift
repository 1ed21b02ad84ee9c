import Documents
import HTTPServer
import HTTPTypes
import LogStorage
import LokiAPI
import NIOCore
import Ruler
import Rules
import ServerConfig
import TenantData
import WorkScheduling

/// Rules, as Grafana's alerting pages, lokitool and Terraform ask for them.
enum RuleRoutes {
    /// The two prefixes of Loki's rule API.
    private enum API: String, CaseIterable {
        case full = "/loki/api/v1/rules"
        /// Grafana's. It lists only Loki's keys, and a save keeps the others.
        case lokiKeys = "/api/prom/rules"

        /// Tools read back what they have written, whereas Grafana matches each rule with its state.
        func listed(_ group: RuleGroup, _ ruler: Ruler, _ tenant: String, _ namespace: String) -> RuleGroup {
            self == .full ? ruler.written(group, of: tenant, namespace: namespace) : group.withLokiKeys
        }
    }

    static let all =
        API.allCases.flatMap(management).auditingChanges(as: .rule)
        .refusingTenants { $0.status == 401 ? $0 : noTenant() }
        + state("/prometheus").refusingTenants { error in
            switch error.status {
            case 401: error
            case _ where error.message.hasPrefix("multiple"): badData("too many org ids found")
            default: noTenant("no valid org id found")
            }
        }

    /// JSON, but sent as text, as the one below.
    private static func badData(_ message: String) -> APIError {
        APIError(400, String(decoding: RuleResponses.failure(message), as: UTF8.self))
    }

    private static func noTenant(_ message: String = "no org id") -> APIError {
        APIError(500, #"{"status":"error","data":null,"errorType":"server_error","error":"\#(message)"}"# + "\n")
    }

    /// Grafana reads the words of a 404 here: they mean that rules are supported, and that there are none.
    private static let noGroups = APIError(404, "no rule groups found\n")
    private static let noGroup = APIError(404, "group does not exist\n")

    private static func management(_ api: API) -> [Route] {
        let prefix = api.rawValue
        return [
            Route(prefix, [.get], .admin) { call in try await groups(call, api, tenant(call), namespace: nil) },
            Route(prefix + "/*", [.get, .post, .delete], .admin, toChange: .rules) { call in
                let names = try names(call)
                // A slash in a name cannot be told from one between two.
                if names.count == 2 { return call.request.method == .post ? .methodNotAllowed : try await group(call, api, names) }
                guard names.count == 1 else { return .notFound }
                let tenant = try tenant(call)
                switch call.request.method {
                case .post: return try await set(call, api, tenant, names[0])
                case .delete:
                    guard try await ruler(call).remove(in: call.ruleView(tenant), namespace: names[0], name: nil) else {
                        throw APIError(404, "group namespace does not exist\n")
                    }
                    return accepted
                default: return try await groups(call, api, tenant, namespace: names[0])
                }
            },
            Route(prefix + "/*/*", [.get, .delete], .admin, toChange: .rules) { call in
                let names = try names(call)
                return names.count == 2 ? try await group(call, api, names) : .notFound
            },
        ]
    }

    /// Those of the path. Loki decodes them twice, so that a slash within ends one.
    private static func names(_ call: Call) throws(APIError) -> [String] {
        guard call.server.loaded.config.ruler.enableAPI else { throw APIError.pageNotFound }
        var names: [String] = []
        for part in call.names.joined(separator: "/").split(separator: "/", omittingEmptySubsequences: false) {
            do throws(APIError) { names.append(try URLEscape.unescaped(path: part)) } catch { throw APIError(500, error.message + "\n") }
        }
        if names.contains(where: { $0.utf8.contains(0) }) { throw APIError(400, "a name must not contain a NUL byte\n") }
        return names.contains("") ? [] : names
    }

    static func tenant(_ call: Call) throws(APIError) -> String {
        guard call.server.loaded.config.ruler.enableAPI else { throw APIError.pageNotFound }
        guard call.tenants.count == 1 else { throw noTenant() }
        return call.tenants[0]
    }

    private static let accepted = Reply(.accepted, contentType: "application/json", body: .bytes(RuleResponses.done))

    private static func yaml(_ text: String) -> Reply { Reply(.ok, contentType: "application/yaml", body: .bytes(Array(text.utf8))) }

    /// With what other servers have changed.
    static func ruler(_ call: Call) async throws -> Ruler {
        let ruler = try call.ready().ruler
        await ruler.documents.follow()
        return ruler
    }

    private static func groups(_ call: Call, _ api: API, _ tenant: String, namespace: String?) async throws -> Reply {
        let ruler = try await ruler(call)
        let found = ruler.list(call.ruleView(tenant), namespace: namespace)
        if found.isEmpty { throw noGroups }
        return yaml(RuleGroup.yaml(found.map { name, groups in (name, groups.map { api.listed($0, ruler, tenant, name) }) }))
    }

    private static func group(_ call: Call, _ api: API, _ names: [String]) async throws -> Reply {
        let (ruler, view) = (try await ruler(call), call.ruleView(try tenant(call)))
        if call.request.method == .delete {
            _ = try await ruler.remove(in: view, namespace: names[0], name: names[1])
            return accepted
        }
        guard let group = ruler.group(view, namespace: names[0], name: names[1]) else { throw noGroup }
        return yaml(api.listed(group, ruler, view.tenant, names[0]).yaml)
    }

    private static func set(_ call: Call, _ api: API, _ tenant: String, _ namespace: String) async throws -> Reply {
        // A form's body is read as parameters: nothing is left of it.
        if FormValues.isForm(contentType: call.request.headers[.contentType]) {
            throw APIError(400, "group 0: Groupname must not be empty; send the group as application/yaml, not as a form\n")
        }
        let (ruler, view, body) = (try await ruler(call), call.ruleView(tenant), Array(call.body.readableBytesView))
        let listed = ruler.list(view).flatMap { name, groups in groups.map { api.listed($0, ruler, tenant, name) } }
        let editor = SearchEditor(stored: listed.flatMap(\.rules), allowsPlainRules: api == .full)
        let group = try call.ruleGroup(body, editor: editor)
        call.trace.update { facts in
            facts.object = group.name
            facts.queries = group.expressions
        }
        switch api {
        case .full: try await ruler.set(group, in: view, namespace: namespace)
        case .lokiKeys:
            let partial: PartialRuleGroup
            do throws(RuleMistake) { partial = try PartialRuleGroup(group, yaml: body) } catch { throw APIError(400, "\(error)\n") }
            try await ruler.set(partial, in: view, namespace: namespace)
        }
        return accepted
    }

    /// What Prometheus answers: an envelope of JSON, also around errors.
    private static func state(_ prefix: String) -> [Route] {
        [
            Route(prefix + "/api/v1/rules", [.get], .admin) { call in
                if let refusal = refusal(call) { return refusal }
                let form = try call.form()
                var filter = RuleFilter()
                if let type = form["type"], !type.isEmpty {
                    guard let kind = Rule.Kind(rawValue: type.lowercased()) else {
                        throw badData("not supported value \"\(type)\"")
                    }
                    filter.kind = kind
                }
                (filter.files, filter.groups, filter.names) = (form.all("file"), form.all("rule_group"), form.all("rule_name"))
                return json(RuleResponses.success("groups", try await ruler(call).states(call.ruleView(call.tenants[0]), filter)))
            },
            Route(prefix + "/api/v1/alerts", [.get], .admin) { call in
                if let refusal = refusal(call) { return refusal }
                return json(RuleResponses.success("alerts", try await ruler(call).alerts(call.ruleView(call.tenants[0]))))
            },
        ]
    }

    private static func refusal(_ call: Call) -> Reply? {
        if !call.server.loaded.config.ruler.enableAPI { return .notFound }
        return call.tenants.count == 1 ? nil : Reply(badData("too many org ids found"))
    }

    private static func json(_ body: [UInt8]) -> Reply { Reply(.ok, contentType: "application/json", body: .bytes(body)) }
}

extension Call {
    /// Whether every stream of the tenant gets a `service_name` at ingestion.
    var hasServiceNames: Bool { !scope.limits.push.discoverServiceName.isEmpty }

    /// Reads a group that is to be stored.
    func ruleGroup(_ yaml: [UInt8], editor: SearchEditor? = nil) throws(APIError) -> RuleGroup {
        let group: RuleGroup
        do throws(RuleMistake) { group = try RuleGroupReader(hasServiceNames: hasServiceNames, editor: editor).group(yaml).group } catch {
            throw APIError(400, "\(error)\n")
        }
        return group
    }
}

extension RuleGroup {
    /// For the audit log, which leaves out labels and annotations because links in them may hold secrets.
    var expressions: [String] { rules.map(\.expression) }
}
