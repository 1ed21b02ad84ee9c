import LogModel
import LogQL
import Testing

@testable import Rules

/// Three groups, and receivers of every kind. Times are minutes.
struct IncidentWorld {
    enum Kind: String {
        case outage, route, slow
        /// A user's rule that counts lines.
        case own
    }

    struct Failure {
        let kind: Kind
        let service: String
        let minutes: Range<Int>
        let onset: Int
        let share: Double
        /// The errors that are blamed for it, separated by spaces.
        let cause: String?

        init(
            _ kind: Kind, _ service: String, _ minutes: Range<Int>, onset: Int, share: Double = 0.5,
            cause: String? = nil
        ) {
            self.kind = kind
            self.service = service
            self.minutes = minutes
            self.onset = onset
            self.share = share
            self.cause = cause
        }

        var series: Labels {
            let route = kind == .route ? [Label("operation", "GET /x")] : []
            return Labels([Label("service_name", service)] + route)
        }
    }

    enum Step {
        case silence(String, Range<Int>)
        case error(String, at: Int, first: Int)
        case remind(after: Int)
        case causesFail
        /// Each group sees the others as they were a minute before.
        case lag
    }

    private static let minute = 60 * Timestamp.nanosecondsPerSecond

    private let failures: [Failure]
    private let steps: [Step]
    private var routes = AlertRoutes()
    private var runs: [GroupRun]
    private var readsCauses = true
    private var lags = false
    private var now = 0
    private(set) var sent: [String: [(minute: Int, notice: AlertNotice)]] = [:]

    init(_ failures: [Failure], _ steps: [Step] = []) throws {
        self.failures = failures
        self.steps = steps
        func rule(_ name: String, by: String, _ severity: String) -> String {
            """
            - {alert: \(name), search: '{job="\(name.lowercased())"}', by: '\(by)', above: 5%, \
            measure: 'count("x") / count() as error_rate', labels: {severity: \(severity)}}

            """
        }
        let groups = [
            rule("Outage", by: "service", "page") + rule("Route", by: "service, operation", "page"),
            rule("Slow", by: "service", "warning"),
            """
            - {alert: Own, search: '{job="own"}', by: service, above: 0, labels: {severity: page}, \
            annotations: {summary: its own text}}
            """,
        ]
        runs = try groups.map { rules in
            let yaml = "name: g\nrules:\n" + rules
            return try GroupRun(RuleGroupReader().group(Array(yaml.utf8)).group)
        }
        try add("pager", #"{severity="page"}"#) { $0.hasIncidents = true }
        try add("everything") { $0.hasIncidents = true }
        try add("api", #"{service="api"}"#) { $0.hasIncidents = true }
        try add("proxy", #"{service="proxy"}"#) { $0.hasIncidents = true }
        try add("chat") { _ in }
        try add("warnings", #"{severity="warning"}"#) { _ in }
        try add("hook") { $0.wantsContext = true }
        try add("grouped") {
            $0.hasIncidents = true
            $0.groupBy = ["service"]
        }
        for step in steps {
            switch step {
            case .remind(let minutes): routes.directResendDelay = Int64(minutes) * Self.minute
            case .causesFail: readsCauses = false
            case .lag: lags = true
            case .silence, .error: break
            }
        }
    }

    private mutating func add(
        _ name: String, _ selector: String? = nil, _ change: (inout DirectReceiver) -> Void
    ) throws {
        var receiver = DirectReceiver(name: name)
        change(&receiver)
        routes.direct.append(receiver)
        guard let selector else { return }
        let matchers = try Query.parseMatchers(selector, allowEmpty: true)
        routes.byName[name] = AlertRoute(matching: try LabelMatching(matchers))
    }

    private static func time(_ minutes: Int) -> Timestamp { (30_000_000 + Int64(minutes)) * minute }

    mutating func pass(until end: Int) async throws {
        while now < end {
            now += 1
            let before = runs
            for number in runs.indices {
                var others = lags ? before : runs
                others.remove(at: number)
                try await evaluate(number, beside: others)
            }
        }
    }

    private mutating func evaluate(_ number: Int, beside others: [GroupRun]) async throws {
        let time = Self.time(now)
        let present = failures.filter { [now] in $0.minutes.contains(now) }
        let evaluation = RuleEvaluation(clock: WallClock { 0 }) { query, _ in
            .samples(Self.samples(of: present, for: query))
        }
        var run = runs[number]
        _ = await run.evaluate(at: time, evaluation)
        var events = number == runs.count - 1 ? self.events : []
        let members = others.flatMap(\.incidentMembers)
        await IncidentAssignment.assign(
            &run, events: &events, others: { members }, at: time,
            lookup: { [failures, readsCauses] in readsCauses ? Self.causes(of: $0, failures) : [:] }
        )
        var planner = NotificationPlanner(routes, at: time, interval: Self.minute)
        planner.silences = try silences()
        planner.otherAlerts = { others.flatMap(\.allAlerts) }
        planner.otherMembers = { members }
        let planned = planner.plan(&run)
        for notification in planned + planner.plan(events: events, members: run.incidentMembers) {
            for name in notification.receivers {
                sent[name, default: []] += notification.notices.map { [now] in (now, $0) }
            }
        }
        let text = try #require(GroupSnapshot(run).text)
        runs[number] = try GroupSnapshot(restoring: text, into: run).run
    }

    private static func samples(of failures: [Failure], for query: MetricQuery) -> [RuleSample] {
        failures.filter { query.description.contains("\"\($0.kind.rawValue)\"") }.map {
            RuleSample($0.series, $0.share, onset: time($0.onset))
        }
    }

    private static func causes(of queries: [CauseQuery], _ failures: [Failure]) -> [CauseQuery:
        Cause]
    {
        var causes: [CauseQuery: Cause] = [:]
        for query in queries {
            let failure = failures.first {
                $0.series == query.series && time($0.minutes.lowerBound) == query.since
            }
            var cause = Cause()
            cause.errors = (failure?.cause ?? "").split(separator: " ").map { name in
                Cause.CountedError(
                    quote: Quote("no " + name), service: "db", term: String(name), count: 9,
                    change: .new)
            }
            causes[query] = cause
        }
        return causes
    }

    private var events: [ErrorEvent] {
        steps.compactMap { step in
            guard case .error(let service, now, let first) = step else { return nil }
            let labels = [
                Label("alertname", "NewError"), Label("service_name", service),
                Label("severity", "warning"),
            ]
            var alert = Alert(
                labels: Labels(labels), annotations: [], value: 1, activeAt: Self.time(now))
            alert.state = .firing
            alert.onset = Self.time(first)
            return ErrorEvent(alert: alert, facts: .init(kind: .new, term: "t"), lines: nil)
        }
    }

    private func silences() throws -> [Silence] {
        try steps.compactMap { step in
            guard case .silence(let selector, let minutes) = step, minutes.contains(now) else {
                return nil
            }
            let json = #"{"matchers":\#(GoQuote.quoted(selector)),"duration":"1m","comment":"x"}"#
            return try Silence(id: "1", json: Array(json.utf8), now: Self.time(now))
        }
    }

    /// Returns what remains of a notice of the first group that has waited until now.
    func withdrawal(of notice: AlertNotice, to name: String) throws -> Withdrawal {
        Withdrawal(
            [notice], to: name, from: runs[0], routes: routes, silences: try silences(),
            now: Self.time(now)
        ) { runs.dropFirst().flatMap(\.allAlerts) }
    }

    func log(of receiver: String) -> String {
        var open: Set<String> = []
        let entries = sent[receiver, default: []].map { minute, notice in
            var sign = "!"
            if notice.isResolved {
                sign = open.remove(notice.incidentKey) == nil ? "?" : "-"
            } else if notice.event == nil {
                sign = open.insert(notice.incidentKey).inserted ? "+" : "~"
            }
            return "\(minute)\(sign)\(notice.labels["service_name"] ?? "")"
        }
        return entries.joined(separator: " ")
    }
}
