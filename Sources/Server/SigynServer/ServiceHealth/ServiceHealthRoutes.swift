import APIParameters
import Documents
import HTTPServer
import HTTPTypes
import LogAnalysis
import LogEngine
import LogModel
import LogQL
import LogScan
import LokiAPI
import Ruler
import Rules
import ServerConfig
import TenantData
import WorkScheduling

/// The home page and a service's page: whether each service works, and what was deployed.
enum ServiceHealthRoutes {
    static let all = [
        Route("/sigyn/api/v1/services/health", [.get, .post], .query) { try await health($0) },
        Route("/sigyn/api/v1/services/deployments", [.get, .post], .query) {
            try await deployments($0)
        },
    ]

    private static let servicesMax = 2000
    private static let deploymentsMax = 200
    /// A service that has stopped stays in the list for so long.
    private static let memory = 7 * UTCDay.nanoseconds
    private static let stepsMax: (list: Int64, detail: Int64) = (48, 120)
    /// Within these years, the arithmetic of steps cannot overflow.
    private static let times = TimeRange(start: 0, end: 1 << 62)

    /// What a request asks about.
    private struct Selection {
        var request: ServiceRequest
        let lines: CheckedQuery<LogQueryRequest>
        /// The services that share a name with the chosen ones, or all.
        let known: [ServiceID: ServicePresence]
        let activities: [ServiceKey: ServiceActivity]
        let form: FormValues
    }

    private static func health(_ call: Call) async throws -> Reply {
        var selection = try await select(call)
        selection.request.readsBytes =
            selection.request.isDetailed || selection.form["bytes"] == "true"
        var all = try await health(selection.request, among: selection.lines, call)
        let listed = selection.request.services
        if selection.request.isDetailed && selection.known.count > 1 {
            // An alert about the whole service may be due to another environment.
            var others = ServiceRequest(
                grid: selection.request.grid, now: selection.request.now,
                services: selection.known.filter { listed[$0.key] == nil })
            (others.isPlain, others.oldest) = (call.isPlain, selection.request.oldest)
            all += try await health(others, among: selection.lines, call)
        }
        let statuses = try await statuses(of: all, selection, call).filter {
            listed[$0.health.id] != nil
        }
        let namesakes = Dictionary(grouping: selection.known.keys, by: \.service)
        var object = JSONObject()
        object.describe(selection.request.grid)
        object.objects("services", statuses) { status, object in
            let id = status.health.id
            object.describe(status, search: id.search(among: namesakes[id.service] ?? []))
        }
        if selection.request.isDetailed {
            object.objects("namesakes", selection.known.keys.sorted()) { $1.describe($0) }
        }
        object.strings("warnings", Set(call.warnings.take()).sorted())
        return .json(object.closed)
    }

    private static func health(
        _ request: ServiceRequest, among lines: CheckedQuery<LogQueryRequest>, _ call: Call
    ) async throws -> [ServiceHealth] {
        let (all, statistics) = try await call.queries().health(
            request, among: lines, over: call.source(countsAsQueried: false), in: call.work)
        call.warnings.add(statistics.warnings)
        return all
    }

    private static func deployments(_ call: Call) async throws -> Reply {
        let selection = try await select(call)
        let (all, statistics) = try await call.queries().deployments(
            selection.request, among: selection.lines, over: call.source(countsAsQueried: false),
            in: call.work)
        call.warnings.add(statistics.warnings)
        var object = JSONObject()
        object.objects("deployments", Array(all.prefix(deploymentsMax))) { $1.describe($0) }
        object.int("total", all.count)
        object.strings("warnings", Set(call.warnings.take()).sorted())
        return .json(object.closed)
    }

    private static func select(_ call: Call) async throws -> Selection {
        let form = try call.form()
        let queries = try call.queries()
        let now = try call.ready().clock.now()
        let asked = try DetectedLabelsParameters(form, now: now).range.intersection(times)
        let wanted = try form["service"].map(Ruler.alertLabels)
        let name = wanted?[ErrorLabel.service] ?? ""
        let matcher =
            wanted == nil
            ? Matcher(ErrorLabel.service, .matches, ".*")
            : Matcher(ErrorLabel.service, .equal, name)
        let query = LogQuery(matchers: [matcher])
        call.trace.update { $0.query = query.description }
        let lines = try queries.checkScan(query, in: asked, plain: call.isPlain, origin: .request)
        guard !lines.request.time.isEmpty else {
            throw APIError(400, "invalid range: it is empty, or ends before max_query_lookback\n")
        }
        let grid = ServiceGrid(
            lines.request.time, stepsMax: wanted == nil ? stepsMax.list : stepsMax.detail)

        let start = max(min(grid.time.start, now - memory), queries.oldest)
        let days = TimeRange(start: start, end: max(grid.time.end, now)).wholeDays
        let data = try await call.data(for: RowDemand([], in: days, .lengths), in: grid.time)
        var services = try data.services(in: days).filter { $1.lastLine >= start }
        let activities = try await ServiceRoutes.activity(call)[call.tenants[0]]?.services ?? [:]
        // A service may have only rejected lines.
        let names = Set(services.keys.map(\.service))
        for name in activities.values.compactMap(\.name)
        where !names.contains(name) && seesActivity(of: name, call) {
            services[ServiceID(ofStream: Labels([Label(ErrorLabel.service, name)]))] =
                ServicePresence()
        }
        if wanted != nil { services = services.filter { $0.key.service == name } }
        let known = services
        if let wanted {
            let chosen = choose(wanted, among: services)
            services = services.filter { $0.key == chosen }
            if services.isEmpty { throw APIError(404, "no service has these labels\n") }
        } else if services.count > servicesMax {
            call.warnings.add([
                "only the largest \(servicesMax) of \(services.count) services are listed"
            ])
            let largest = services.sorted { ($1.value.lines, $0.key) < ($0.value.lines, $1.key) }
            services = Dictionary(uniqueKeysWithValues: Array(largest.prefix(servicesMax)))
        }
        var request = ServiceRequest(grid: grid, now: now, services: services)
        request.isDetailed = wanted != nil
        request.isPlain = call.isPlain
        request.oldest = queries.oldest
        return Selection(
            request: request, lines: lines, known: known, activities: activities, form: form)
    }

    /// Lateness and rejections are measured over all streams of a service in one tenant.
    private static func seesActivity(of service: String, _ call: Call) -> Bool {
        call.tenants.count == 1
            && ServiceRoutes.seesAll(of: service, in: call.tenants[0], call.scope)
    }

    /// Labels that fit several services, as those of an alert may, mean the busiest of them.
    private static func choose(
        _ wanted: Labels, among services: [ServiceID: ServicePresence]
    ) -> ServiceID? {
        if let exact = services.keys.first(where: { $0.labels == wanted }) { return exact }
        let fitting = services.filter { id, _ in
            wanted.pairs.allSatisfy { id.labels[$0.name] == $0.value }
        }
        return fitting.max { ($0.value.lines, $0.key) < ($1.value.lines, $1.key) }?.key
    }

    /// Adds errors, alerts and rejections, and sorts the worst first.
    private static func statuses(
        of all: [ServiceHealth], _ selection: Selection, _ call: Call
    ) async throws -> [ServiceStatus] {
        let services = try call.ready()
        let now = selection.request.now
        if !(await services.documents.follow()) {
            call.warnings.add([
                "the catalog is unavailable, so alerts and resolutions may be missing"
            ])
        }
        // Like the state, the errors are those of the present.
        let day = TimeRange(start: now - UTCDay.nanoseconds, end: now + 1)
        let lines = try call.queries().checkScan(
            selection.lines.request.query, in: day, plain: call.isPlain, origin: .openEnded)
        let (rows, statistics) = try await call.errors(
            among: lines, isIndexed: true, countsAsQueried: false
        ) { (triage) async throws(QueryError) in
            try await ErrorListing.rows(of: lines.request, includesEarlier: true, triage)
        }
        call.warnings.add(statistics.warnings)
        let errors = Dictionary(grouping: rows, by: \.key.service)
        var statuses = all.map { health in
            var status = ServiceStatus(health, errors: errors[health.id.service] ?? [])
            if seesActivity(of: health.id.service, call) {
                status.activity =
                    selection.activities[ServiceKey(health.id.service)] ?? ServiceActivity()
            }
            return status
        }
        var alerts = [[FiringAlert]](repeating: [], count: statuses.count)
        for alert in call.tenants.flatMap({
            services.ruler.firingAlerts(call.ruleView($0), at: now)
        }) {
            // An alert about a whole service concerns the environments whose lines show a problem.
            let named = statuses.indices.filter { statuses[$0].health.id.isNamed(by: alert.labels) }
            let troubled = named.filter { statuses[$0].showsTrouble(at: now) }
            let failing = named.filter { statuses[$0].health.recent.isFailing && !alert.isSilence }
            let concerned = [failing, troubled, named].first { !$0.isEmpty } ?? []
            for index in concerned { alerts[index].append(alert) }
        }
        // A view hides what it has had no time to check.
        try Budget.check()
        for index in statuses.indices { statuses[index].assess(alerts: alerts[index], at: now) }
        return statuses.sorted(by: ServiceStatus.isWorse)
    }
}
