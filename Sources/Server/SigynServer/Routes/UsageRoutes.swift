import HTTPServer
import HTTPTypes
import IngestRules
import LineRules
import LogModel
import LogQL
import LokiAPI
import Rules
import ServerConfig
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
        let limit = try number(form, "limit", default: 100, max: rowsMax)
        let request = try await UsageRequest(call, form: form, days: 30)
        let groups = try await request.groups(by: label, includesAuditLog: true)
        var object = JSONObject()
        object.strings("days", request.days)
        object.optional("by", label)
        object.object("total") { $0.sums(of: groups) }
        object.objects("rows", Array(groups.prefix(limit))) { group, row in
            row.string("tenant", group.tenant)
            row.optional("value", group.value)
            row.sums(of: [group])
            row.raw("linesPerDay", list(group.linesPerDay))
            row.raw("bytesPerDay", list(group.bytesPerDay))
            row.time("lastQueried", group.lastQueried)
        }
        if groups.count > limit {
            object.object("other") { other in
                other.int("rows", groups.count - limit)
                other.sums(of: groups.dropFirst(limit))
            }
        } else {
            object.null("other")
        }
        let usage = try call.ready().usage
        let stored = usage.storedBytes
        let datedToday = request.bytesDatedToday(in: groups)
        object.objects("tenants", request.scopes.filter { $0.seesAll(of: $0.tenants[0]) }) { scope, tenant in
            tenant.string("tenant", scope.tenants[0])
            tenant.int("dailyQuotaBytes", scope.limits.dailyIngestionQuota)
            // Nodes exchange and store their counts only for tenants with a quota.
            let atLeast = scope.limits.dailyIngestionQuota > 0 ? 0 : datedToday[scope.tenants[0], default: 0]
            tenant.int("ingestedTodayBytes", max(atLeast, usage.ledger.usedBytes(of: scope.tenants[0])))
            tenant.int("sizeMaxBytes", scope.limits.maxStoredBytes)
            tenant.int("storedBytes", max(0, stored[scope.tenants[0], default: 0] - usage.exemptBytes(of: scope.tenants[0])))
            let limits = call.server.tenants.limits(of: scope.tenants[0])
            let rules = limits.ingestRules.rules + limits.ageRules.flatMap(\.rules)
            tenant.objects("ingestRules", rules) { rule, object in object.describe(rule) }
        }
        object.time("trackedSince", request.trackedSince)
        return .json(object.closed)
    }

    private static func patterns(_ call: Call) async throws -> Reply {
        let form = try call.form()
        let label = try label(form) ?? serviceLabel
        let count = try number(form, "services", default: 10, max: 100)
        let limit = try number(form, "limit", default: 5, max: 100)
        let request = try await UsageRequest(call, form: form, days: 2)
        let wanted = form.all("value").first
        let groups = try await request.groups(by: label, includesAuditLog: false).filter { wanted == nil || $0.value == wanted }
        var services: [(group: UsageGroup, patterns: [PatternShare])] = []
        for group in groups.prefix(count) {
            guard let scope = request.scopes.first(where: { $0.tenants == [group.tenant] }), !scope.limits.areQueriesDisabled else {
                continue
            }
            let source = call.source(in: scope, countsAsQueried: false)
            let queries = try call.queries().within(scope.limits)
            let shares = try await queries.patternShares(of: selector(label, group), in: request.time, over: source, in: call.work)
            services.append((group, Array(shares.prefix(limit))))
        }
        var object = JSONObject()
        object.string("by", label)
        object.objects("services", services) { service, object in
            object.service(service.group, selector: selector(label, service.group))
            object.objects("patterns", service.patterns) { pattern, object in
                object.string("pattern", pattern.pattern)
                var query = pattern.query(in: selector(label, service.group))
                object.optional("selector", query?.description)
                query?.stages += [.labelFilter(.string(belowWarning)), .notErrors]
                object.optional("ruleSelector", query?.description)
                object.int("lines", pattern.lines)
                object.int("bytes", pattern.bytes)
                object.int("storedBytes", Int(pattern.share * Double(service.group.storedBytes)))
                object.double("share", pattern.share)
            }
        }
        return .json(object.closed)
    }

    private static func unqueried(_ call: Call) async throws -> Reply {
        let form = try call.form()
        let label = try label(form) ?? serviceLabel
        let days = try number(form, "days", default: 30, max: QueryHistory.daysKept)
        let limit = try number(form, "limit", default: 100, max: rowsMax)
        let request = try await UsageRequest(call, form: form, days: days + 1)
        let oldest = request.now - Int64(days) * UTCDay.nanoseconds
        let groups = try await request.groups(by: label, includesAuditLog: false).filter { $0.lastQueried ?? .min < oldest }
        var object = JSONObject()
        object.string("by", label)
        object.int("days", days)
        object.time("trackedSince", request.trackedSince)
        object.objects("services", Array(groups.prefix(limit))) { group, object in
            object.service(group, selector: selector(label, group))
            object.time("lastQueried", group.lastQueried)
        }
        return .json(object.closed)
    }

    private static func selector(_ label: String, _ group: UsageGroup) -> [Matcher] { [Matcher(label, .equal, group.value ?? "")] }

    private static func list(_ numbers: [Int]) -> [UInt8] { Array("[\(numbers.map(String.init).joined(separator: ","))]".utf8) }

    /// The name becomes part of selectors, so it must be one that LogQL reads back.
    private static func label(_ form: FormValues) throws(APIError) -> String? {
        guard let name = form["by"] else { return nil }
        guard (try? Query.parseMatchers("{\(name)=\"x\"}")) == [Matcher(name, .equal, "x")] else {
            throw APIError(400, "invalid by \(GoQuote.quoted(name)): expected a label name\n")
        }
        return name
    }

    static func number(_ form: FormValues, _ name: String, default value: Int, max: Int) throws(APIError) -> Int {
        guard let text = form[name] else { return value }
        guard let number = Int(text), (1...max).contains(number) else {
            throw APIError(400, "invalid \(name) \(GoQuote.quoted(text)): expected a number from 1 to \(max)\n")
        }
        return number
    }
}

extension JSONObject {
    /// As a string, because JavaScript's numbers cannot hold nanoseconds.
    mutating func time(_ name: String, _ time: Timestamp?) { optional(name, time.map(String.init)) }

    /// The selector of a redaction may contain the text that it hides, so it is left out.
    fileprivate mutating func describe(_ rule: IngestRule) {
        string("name", rule.name)
        string("action", rule.action.kind.rawValue)
        optional("selector", rule.action.kind == .redact ? nil : rule.selector?.query.description)
        if case .sample(let sampler) = rule.action { double("rate", sampler.rate) }
        if let age = rule.age { string("after", DurationText.prometheus(age)) }
    }

    fileprivate mutating func sums(of groups: some Collection<UsageGroup>) {
        int("lines", groups.reduce(0) { $0 + $1.lines })
        int("bytes", groups.reduce(0) { $0 + $1.bytes })
        int("storedBytes", groups.reduce(0) { $0 + $1.storedBytes })
    }

    fileprivate mutating func service(_ group: UsageGroup, selector: [Matcher]) {
        string("tenant", group.tenant)
        optional("value", group.value)
        string("selector", LogQuery(matchers: selector).description)
        sums(of: [group])
    }
}
