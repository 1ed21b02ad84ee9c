import Documents
import HTTPServer
import HTTPTypes
import IngestRules
import LogModel
import LogRetention
import LokiAPI
import ServerConfig
import ServerSupport
import TenantData
import WorkScheduling

/// A tenant's retention period, and its rules that drop or sample new lines.
enum VolumeSettingsRoutes {
    static let all = [
        Route("/sigyn/api/v1/volume_settings", [.get], .admin) { call in
            let tenant = try tenant(of: call)
            try await follow(call)
            return try reply(for: tenant, call)
        },
        Route("/sigyn/api/v1/retention", [.post], .admin) { try await setRetention($0) },
        Route("/sigyn/api/v1/ingest_rules", [.post], .admin) { try await addRule($0) },
        Route("/sigyn/api/v1/ingest_rules/applied/*", [.post, .delete], .admin) {
            try await changeRule($0)
        },
    ].auditingChanges(as: .volumeSettings)

    private static let selectorBytesMax = 2048

    private static func setRetention(_ call: Call) async throws -> Reply {
        guard let text = try call.form()["period"] else {
            throw APIError(400, "invalid period: expected a duration such as 30d, 0 or default\n")
        }
        let period: Int64?
        do throws(ConfigError) {
            period = text == "default" ? nil : try VolumeSettings.retentionPeriod(parsing: text)
        } catch { throw APIError(400, error.problem + "\n") }
        if let mistake = period.flatMap(MonthMistake.warning) {
            throw APIError(400, "invalid period: \(mistake)\n")
        }
        call.trace.update { $0.object = "retention \(text)" }
        return try await change(call) { (settings, configured) throws(APIError) in
            guard configured.periodSource != .file || period == nil else {
                throw APIError(
                    409, "cannot set the period: the overrides file sets it, so change it there\n")
            }
            settings.retentionPeriod = period
        }
    }

    private static func addRule(_ call: Call) async throws -> Reply {
        let form = try call.form()
        let given = RulePreview.settings(in: form)
        if let other = given.first(where: { !VolumeSettings.Rule.keys.contains($0.key) }) {
            throw APIError(
                400, "invalid key `\(other.key)`: put such a rule into the overrides file\n")
        }
        guard given.flatMap(\.values).reduce(0, { $0 + $1.utf8.count }) <= selectorBytesMax else {
            throw APIError(400, "a rule may have at most \(selectorBytesMax) bytes\n")
        }
        let rule = VolumeSettings.Rule(
            settings: Dictionary(given) { $1 }, author: call.scope.identity.author,
            updated: try call.ready().clock.now())
        call.trace.update { facts in
            let words = [form["action"], form["rate"]].compactMap(\.self).joined(separator: " ")
            facts.object = "add ingest rule \(rule.name): \(words)"
            facts.queries = rule.settings["selector"] ?? []
        }
        return try await change(call) { (settings, configured) throws(APIError) in
            if settings.rules.contains(where: { $0.name == rule.name }) {
                throw APIError(409, "cannot add the rule `\(rule.name)`: the name is taken\n")
            }
            settings.rules.append(rule)
            try validate(settings, over: configured)
        }
    }

    private static func changeRule(_ call: Call) async throws -> Reply {
        let name = call.name
        let enabled = try call.form()["enabled"]
        let isRemoval = call.request.method == .delete
        guard isRemoval || enabled == "true" || enabled == "false" else {
            throw APIError(400, "invalid enabled: expected true or false\n")
        }
        let verb = isRemoval ? "remove" : enabled == "true" ? "switch on" : "switch off"
        call.trace.update { $0.object = "\(verb) ingest rule \(name)" }
        let author = call.scope.identity.author
        let now = try call.ready().clock.now()
        return try await change(call) { (settings, configured) throws(APIError) in
            guard let index = settings.rules.firstIndex(where: { $0.name == name }) else {
                throw APIError(404, "there is no applied rule \(GoQuote.quoted(name))\n")
            }
            settings.rules[index].isEnabled = enabled == "true"
            settings.rules[index].author = author
            settings.rules[index].updated = now
            if isRemoval {
                settings.rules.remove(at: index)
            } else if enabled == "true" {
                try validate(settings, over: configured)
            }
        }
    }

    private static func validate(
        _ settings: VolumeSettings, over configured: TenantLimits
    ) throws(APIError) {
        do throws(ConfigError) {
            try IngestRuleReader.checkCount(settings.rules.count)
            _ = try configured.adding(settings)
        } catch { throw APIError(400, error.problem + "\n") }
    }

    private static func change(
        _ call: Call,
        _ edit: @escaping @Sendable (inout VolumeSettings, TenantLimits) throws(APIError) -> Void
    ) async throws -> Reply {
        let tenant = try tenant(of: call)
        let services = try call.ready()
        try services.requireActive(to: "change retention or ingest rules")
        try await follow(call)
        let configured = call.server.tenants.configuredLimits(of: tenant)
        try await services.documents.change { () throws(APIError) in
            var settings = services.volumeSettings.settings(of: tenant)
            try edit(&settings, configured)
            try services.volumeSettings.set(settings, of: tenant)
        }
        return try reply(for: tenant, call)
    }

    /// Like the overrides file, these settings belong to the administrators of the whole server.
    private static func tenant(of call: Call) throws(APIError) -> String {
        guard call.scope.mayReadAuditLog else {
            throw APIError(
                403, "retention and ingest rules need an administrator of the whole server\n")
        }
        return try call.tenant()
    }

    private static func follow(_ call: Call) async throws(APIError) {
        guard try await call.ready().documents.follow() else {
            throw APIError(503, "cannot read the settings: the catalog is unavailable\n")
        }
    }

    private static func reply(for tenant: String, _ call: Call) throws(APIError) -> Reply {
        let services = try call.ready()
        let tenants = call.server.tenants
        let limits = tenants.limits(of: tenant)
        let configured = tenants.configuredLimits(of: tenant)
        func text(_ period: Int64) -> String { period == 0 ? "0" : DurationText.prometheus(period) }
        var object = JSONObject()
        object.object("retention") { object in
            object.string("period", text(limits.config.retention.period))
            object.string("source", limits.periodSource.rawValue)
            object.string("default", text(configured.config.retention.period))
            object.string("gracePeriod", text(services.config.retention.gracePeriod))
        }
        object.objects("rules", services.volumeSettings.settings(of: tenant).rules) {
            rule, object in
            for key in VolumeSettings.Rule.keys {
                object.string(key, rule.settings[key]?.joined(separator: ",") ?? "")
            }
            object.bool("enabled", rule.isEnabled)
            object.string("author", rule.author)
            object.time("updated", rule.updated)
        }
        var warnings = limits.ruleMistakes.filter { !configured.ruleMistakes.contains($0) }
        warnings += [tenants.storedMistake(of: tenant)].compactMap(\.self)
        if services.volumeSettings.isUnreadable(tenant) {
            warnings.append(
                "the stored settings are corrupt, so all lines are kept: set them again")
        }
        object.strings("warnings", warnings)
        return .json(object.closed)
    }
}
