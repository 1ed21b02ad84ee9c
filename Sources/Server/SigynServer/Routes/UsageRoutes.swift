import HTTPServer
import HTTPTypes
import IngestRules
import LineRules
import LogModel
import LogQL
import LokiAPI
import Rules
import ServerConfig
import SigynAPI
import TenantData
import WorkScheduling

/// What tenants and services cost, and what of it nobody reads.
enum UsageRoutes {
    static let all = [
        Route("/sigyn/api/v1/usage", [.get], .query, .anyTenants) { try await usage($0) },
        Route("/sigyn/api/v1/usage/patterns", [.get], .query, .anyTenants) { try await patterns($0) },
        Route("/sigyn/api/v1/usage/unqueried", [.get], .query, .anyTenants) { try await unqueried($0) },
        Route("/sigyn/api/v1/ingest_rules/preview", [.get, .post], .query) { .json(try await RulePreview($0).json()) },
    ]

    private static let serviceLabel = "service_name"
    /// Passes the levels that a proposed rule may drop.
    private static let belowWarning = Matcher("detected_level", .notMatches, "(?i)(warn|err|crit|fatal|panic|alert|emerg).*")
    private static let rowsMax = 10_000

    private static func usage(_ call: Call) async throws -> Reply {
        let form = try call.form()
        let label = try label(form)
        let limit = try form.number("limit", within: 1...rowsMax, default: 100)
        let request = try await UsageRequest(call, form: form, days: 30)
        let groups = try await request.groups(by: label, includesAuditLog: true)
        var report = UsageReport()
        report.days = request.days
        report.by = label
        report.total.add(groups)
        report.rows = groups.prefix(limit).map { group in
            var row = UsageReport.Row(group)
            row.linesPerDay = group.linesPerDay
            row.bytesPerDay = group.bytesPerDay
            return row
        }
        if groups.count > limit {
            report.other = UsageReport.Sum(rows: groups.count - limit)
            report.other?.add(groups.dropFirst(limit))
        }
        let usage = try call.ready().usage
        let stored = usage.storedBytes
        let datedToday = request.bytesDatedToday(in: groups)
        for scope in request.scopes where scope.seesAll(of: scope.tenants[0]) {
            let name = scope.tenants[0]
            var tenant = UsageReport.Tenant()
            tenant.tenant = name
            tenant.dailyQuotaBytes = scope.limits.dailyIngestionQuota
            // Nodes exchange and store their counts only for tenants with a quota.
            let atLeast = scope.limits.dailyIngestionQuota > 0 ? 0 : datedToday[name, default: 0]
            tenant.ingestedTodayBytes = max(atLeast, usage.ledger.usedBytes(of: name))
            tenant.sizeMaxBytes = scope.limits.maxStoredBytes
            tenant.storedBytes = max(0, stored[name, default: 0] - usage.exemptBytes(of: name))
            let limits = call.server.tenants.limits(of: name)
            let rules = limits.ingestRules.rules + limits.ageRules.flatMap(\.rules)
            tenant.ingestRules = rules.map { UsageReport.Rule($0) }
            report.tenants.append(tenant)
        }
        report.trackedSince = WireTime(request.trackedSince)
        return .json(try report.json())
    }

    private static func patterns(_ call: Call) async throws -> Reply {
        let form = try call.form()
        let label = try label(form) ?? serviceLabel
        let count = try form.number("services", within: 1...100, default: 10)
        let limit = try form.number("limit", within: 1...100, default: 5)
        let request = try await UsageRequest(call, form: form, days: 2)
        let wanted = form.all("value").first
        let groups = try await request.groups(by: label, includesAuditLog: false).filter { wanted == nil || $0.value == wanted }
        var report = UsagePatterns(by: label)
        for group in groups.prefix(count) {
            guard let scope = request.scopes.first(where: { $0.tenants == [group.tenant] }), !scope.limits.areQueriesDisabled else {
                continue
            }
            let source = call.source(in: scope, countsAsQueried: false)
            let queries = try call.queries().within(scope.limits)
            let shares = try await queries.patternShares(of: selector(label, group), in: request.time, over: source, in: call.work)
            var service = UsagePatterns.Service()
            service.tenant = group.tenant
            service.value = group.value
            service.selector = LogQuery(matchers: selector(label, group)).description
            service.add([group])
            service.patterns = shares.prefix(limit).map { found in
                var pattern = UsagePatterns.Pattern()
                pattern.pattern = found.pattern
                var query = found.query(in: selector(label, group))
                pattern.selector = query?.description
                query?.stages += [.labelFilter(.string(belowWarning)), .notErrors]
                pattern.ruleSelector = query?.description
                pattern.lines = found.lines
                pattern.bytes = found.bytes
                pattern.storedBytes = Int(found.share * Double(group.storedBytes))
                pattern.share = found.share
                return pattern
            }
            report.services.append(service)
        }
        return .json(try report.json())
    }

    private static func unqueried(_ call: Call) async throws -> Reply {
        let form = try call.form()
        let label = try label(form) ?? serviceLabel
        let days = try form.number("days", within: 1...QueryHistory.daysKept, default: 30)
        let limit = try form.number("limit", within: 1...rowsMax, default: 100)
        let request = try await UsageRequest(call, form: form, days: days + 1)
        let oldest = request.now - Int64(days) * UTCDay.nanoseconds
        let groups = try await request.groups(by: label, includesAuditLog: false).filter { $0.lastQueried ?? .min < oldest }
        var report = UnqueriedServices()
        report.by = label
        report.days = days
        report.trackedSince = WireTime(request.trackedSince)
        report.services = groups.prefix(limit).map { group in
            var row = UsageReport.Row(group)
            row.selector = LogQuery(matchers: selector(label, group)).description
            return row
        }
        return .json(try report.json())
    }

    private static func selector(_ label: String, _ group: UsageGroup) -> [Matcher] { [Matcher(label, .equal, group.value ?? "")] }

    /// The name becomes part of selectors, so it must be one that LogQL reads back.
    private static func label(_ form: FormValues) throws(APIError) -> String? {
        guard let name = form["by"] else { return nil }
        guard (try? Query.parseMatchers("{\(name)=\"x\"}")) == [Matcher(name, .equal, "x")] else {
            throw APIError(400, "invalid by \(GoQuote.quoted(name)): expected a label name\n")
        }
        return name
    }
}

extension JSONObject {
    /// As a string, because JavaScript's numbers cannot hold nanoseconds.
    mutating func time(_ name: String, _ time: Timestamp?) { optional(name, time.map(String.init)) }
}

extension UsageAmounts {
    fileprivate mutating func add(_ groups: some Collection<UsageGroup>) {
        for group in groups {
            lines += group.lines
            bytes += group.bytes
            storedBytes += group.storedBytes
        }
    }
}

extension UsageReport.Row {
    fileprivate init(_ group: UsageGroup) {
        self.init()
        tenant = group.tenant
        value = group.value
        lastQueried = group.lastQueried.map { WireTime($0) }
        add([group])
    }
}

extension UsageReport.Rule {
    /// The selector of a redaction may contain the text that it hides, so it is left out.
    fileprivate init(_ rule: IngestRule) {
        self.init()
        name = rule.name
        action = rule.action.kind.rawValue
        if rule.action.kind != .redact { selector = rule.selector?.query.description }
        if case .sample(let sampler) = rule.action { rate = sampler.rate }
        after = rule.age.map { DurationText.prometheus($0) }
    }
}
