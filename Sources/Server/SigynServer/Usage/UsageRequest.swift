import APIParameters
import LogModel
import LogScan
import LogStorage
import LokiAPI
import ServerConfig
import ServerSupport
import TenantData

/// The tenants and days that a usage route reports on.
struct UsageRequest {
    private static let daysMax: Int64 = 400

    /// One for each tenant.
    let scopes: [AccessScope]
    /// Whole UTC days.
    let time: TimeRange
    let now: Timestamp
    private let services: Services
    private let warnings: ResponseWarnings

    /// - Parameter days: how many days, up to and including the last one, are reported unless the form has a start.
    init(_ call: Call, form: FormValues, days: Int) async throws {
        services = try call.ready()
        warnings = call.warnings
        now = services.clock.now()
        let asked = try DetectedLabelsParameters(form, now: now).range
        let lastDay = UTCDay.number(asked.end - 1)
        let firstDay = form["start"] == nil && form["since"] == nil ? lastDay - Int64(days - 1) : UTCDay.number(asked.start)
        guard lastDay - firstDay < Self.daysMax else { throw APIError(400, "invalid range: expected at most \(Self.daysMax) days\n") }
        time = TimeRange(start: UTCDay.start(firstDay), end: UTCDay.end(lastDay))
        try await services.refreshUsage()
        scopes = Self.scopes(of: call.tenants.isEmpty ? await Self.allTenants(call, services) : call.tenants, call)
    }

    private static func allTenants(_ call: Call, _ services: Services) async -> [String] {
        if case .only(let own) = call.scope.identity.tenants { return Set(own).sorted() }
        var names = Set(services.store.tenants())
        guard services.config.authEnabled else {
            return names.intersection([Config.Audit.tenant]).union([TenantHeader.withoutAuthentication]).sorted()
        }
        if let cluster = services.cluster {
            // A new tenant may have only unflushed entries on other nodes.
            let ofPeers = await Blocking.run { () throws(Never) in cluster.tenants(in: services.store) }.get()
            names.formUnion(ofPeers.items)
            call.warnings.add(ofPeers.problems)
        }
        return names.filter { !InternalTenant.isInternal($0) }.sorted()
    }

    private static func scopes(of names: [String], _ call: Call) -> [AccessScope] {
        // Tenants that the caller may not read are left out.
        names.compactMap { try? call.scope.only($0, table: call.server.tenants) }
    }

    var days: [String] {
        (UTCDay.number(time.start)...UTCDay.number(time.end - 1)).map { String(RFC3339.text(UTCDay.start($0)).prefix { $0 != "T" }) }
    }

    var trackedSince: Timestamp { services.usage.history.trackedSince(now: now) }

    /// Returns the raw bytes of today's entries by tenant; empty if the range ends before today.
    func bytesDatedToday(in groups: [UsageGroup]) -> [String: Int] {
        guard time.contains(now) else { return [:] }
        let day = Int(UTCDay.number(now) - UTCDay.number(time.start))
        return Dictionary(groups.map { ($0.tenant, $0.bytesPerDay[day]) }, uniquingKeysWith: +)
    }

    /// Returns the groups of all tenants, the largest first. Only one tenant's snapshot is held at a time.
    func groups(by label: String?, includesAuditLog: Bool) async throws(APIError) -> [UsageGroup] {
        var groups: [UsageGroup] = []
        for scope in scopes where includesAuditLog || scope.tenants != [Config.Audit.tenant] {
            let data = try await services.source.data(
                in: scope.forAdministration, for: RowDemand([], in: time, .lengths), countsAsQueried: false, warningsIn: time)
            warnings.add(data.tenants.flatMap(\.warnings))
            groups += try data.usage(by: label, in: time, history: services.usage.history)
        }
        let sizes = groups.map { (stored: $0.storedBytes, raw: $0.bytes) }
        let order = groups.indices.sorted { a, b in
            sizes[a] == sizes[b]
                ? (groups[a].tenant, groups[a].value ?? "") < (groups[b].tenant, groups[b].value ?? "") : sizes[a] > sizes[b]
        }
        return order.map { groups[$0] }
    }
}
