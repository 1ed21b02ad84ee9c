import LogEngine
import LogModel
import LogQL
import LogScan
import LokiAPI
import Testing

@testable import Rules

/// A rule group, a chat, and services whose agents deliver late or after an outage. Times are minutes.
final class UndecidedWorld: @unchecked Sendable {
    // Sendable: the test and the queries that it awaits run one at a time.
    enum Server {
        case up, rejecting, frozen, down
    }

    enum Mood {
        case healthy, failing, dead
    }

    struct Service {
        var name: String
        var lateness = 0
        /// The minutes that its agent needs after an outage.
        var retryTime = 0
        var retries = true
        /// The minutes in which its agent is stopped, which the server does not know.
        var agentOutage = 0..<0
        /// Whether the server knows of its lateness.
        var isMeasured = true
        var mood: @Sendable (Int) -> Mood = { _ in .healthy }
        /// The first minute whose lines it has not delivered.
        var next = -30

        var stream: Labels { Labels([Label("job", "app"), Label("service_name", name)]) }
    }

    struct Incident {
        /// The rule, the service, and the minute in which the condition began to hold.
        var name: String
        var pagedAt: Int
        var isAboutPast: Bool
        var closedAt: Int?
    }

    static let minute = 60 * Timestamp.nanosecondsPerSecond
    private static let engine = QueryEngine(threads: 1, limits: QueryLimits())

    var services: [Service]
    var imports: [ImportRange] = []
    /// Queries for these minutes fail.
    var broken = 0..<0
    /// The minutes by which the server's clock is ahead.
    var clockError = 0
    var expectsRuleErrors = false
    /// The setting `ruler.wait_for_late_lines`.
    var waitsByDefault = true
    private var deleteRequests: [Int] = []
    private(set) var run: GroupRun
    private(set) var now = 0
    private(set) var incidents: [Incident] = []
    /// What remote write has got.
    private(set) var recorded: [Labels: [RecordedSample]] = [:]
    /// By stream and time, the sample or end marker with the highest revision.
    private(set) var stored: [Labels: [Timestamp: RecordedSample]] = [:]
    private(set) var revisionCount = 0
    private(set) var queries = 0
    private let limit: Int
    private var open: [Labels: Int] = [:]
    private var streams: [Labels: [TestSnapshot.Entry]] = [:]
    private var snapshot = TestSnapshot([:])
    private var arrivals = Arrivals(since: 0)
    /// By stream, the last minute in which it has delivered late lines.
    private var lateAt: [Labels: Int] = [:]
    private var seriesArrivals = Arrivals(since: 0)
    private var evidence = SourceEvidence()
    private var lastOutage = Int.min
    /// The mark of the arrivals at which the rules were loaded.
    private var loadedAt: UInt64 = 0

    init(_ yaml: String, _ services: [Service], limit: Int = 60) throws {
        run = try GroupRun(RuleGroupReader().group(Array("name: g\n\(yaml)".utf8)).group)
        self.services = services
        self.limit = limit
        deliver()
        arrivals = Arrivals(since: 0)
    }

    static func time(_ minutes: Int) -> Timestamp { (30_000_000 + Int64(minutes)) * minute }

    func pass(until end: Int, _ server: Server = .up) async throws {
        if server != .up {
            evidence.outages.append(TimeRange(start: Self.time(now), end: Self.time(end)))
            lastOutage = end
        }
        if server == .down { try restart() }
        while now < end {
            now += 1
            deliver()
            if server == .up || server == .rejecting { await evaluate() }
        }
    }

    /// - Parameter edit: changes the stored state.
    func restart(edit: (String) -> String = { $0 }) throws {
        let text = try #require(GroupSnapshot(run).text)
        run = try GroupSnapshot(restoring: edit(text), into: run).run
        arrivals = Arrivals(since: 0)
        seriesArrivals = Arrivals(since: 0)
        loadedAt = 0
    }

    /// Replaces the group's rules.
    func edit(_ yaml: String) throws {
        var edited = try GroupRun(RuleGroupReader().group(Array("name: g\n\(yaml)".utf8)).group)
        edited.inherit(run, at: Self.time(now))
        run = edited
        loadedAt = arrivals.mark
    }

    /// Removes all lines, as a delete request does.
    func deleteLines() {
        streams = [:]
        deleteRequests.append(deleteRequests.count)
        arrivals.add(.all, mark: arrivals.mark + 1)
    }

    /// By stream, the stored values and the ends that follow one, up to a minute.
    func series(until minute: Int) -> [Labels: [String]] {
        stored.compactMapValues { samples in
            var lines: [String] = []
            var isOpen = false
            for (time, sample) in samples.sorted(by: { $0.key < $1.key })
            where time <= Self.time(minute) && (isOpen || !sample.isEnd) {
                isOpen = !sample.isEnd
                let value = isOpen ? "\(sample.value)" : "end"
                lines.append("\((time - Self.time(0)) / Self.minute): \(value)")
            }
            return lines.isEmpty ? nil : lines
        }
    }

    private func deliver() {
        evidence.backlogs = []
        evidence.late = []
        for (index, service) in services.enumerated() where !service.agentOutage.contains(now) {
            let end = max(service.next, now - service.lateness)
            if service.lateness > 0 && service.isMeasured {
                let lateness = Int64(service.lateness) * Self.minute
                evidence.late.append(
                    .init(stream: service.stream, lateness: lateness, completeUntil: Self.time(end))
                )
            }
            guard now > lastOutage + service.retryTime else {
                evidence.backlogs.append(
                    .init(
                        stream: service.stream, completeUntil: Self.time(service.next),
                        reason: "a test"))
                continue
            }
            let first = service.retries ? service.next : max(service.next, lastOutage)
            if first > service.next {
                let lost = TimeRange(start: Self.time(service.next), end: Self.time(first))
                evidence.holes.append(.init(stream: service.stream, time: lost))
            }
            push(first..<end, of: service)
            services[index].next = end
        }
        snapshot = TestSnapshot(streams)
    }

    /// Three requests a minute.
    func push(_ minutes: Range<Int>, of service: Service) {
        let entries = minutes.filter { service.mood($0) != .dead }.flatMap { minute in
            let line = service.mood(minute) == .failing ? "502" : "200"
            return (1...3).map {
                TestSnapshot.Entry(
                    time: Self.time(minute) + $0 * Self.minute / 4, line: line, metadata: [])
            }
        }
        if entries.isEmpty { return }
        streams[service.stream, default: []] += entries
        if minutes.lowerBound < now - 1 { lateAt[service.stream] = now }
        arrivals.add(times: entries.map(\.time), mark: arrivals.mark + 1)
    }

    private func store(_ sample: RecordedSample) {
        if sample.revision == 0 {
            recorded[sample.labels, default: []].append(sample)
        } else {
            revisionCount += 1
        }
        seriesArrivals.add(times: [sample.time], mark: seriesArrivals.mark + 1)
        guard sample.revision >= stored[sample.streamLabels]?[sample.time]?.revision ?? 0 else {
            return
        }
        stored[sample.streamLabels, default: [:]][sample.time] = sample
    }

    private var seriesStreams: [Labels: [TestSnapshot.Entry]] {
        stored.mapValues { samples in
            samples.values.filter { !$0.isEnd }.map {
                TestSnapshot.Entry(time: $0.time, line: SampleLine.text($0.value), metadata: [])
            }
        }
    }

    private static func selects(_ selectors: [[Matcher]], _ stream: Labels) -> Bool {
        selectors.contains { $0.allSatisfy { stream[$0.name] == $0.value } }
    }

    private static func selectsSeries(_ matchers: [Matcher]) -> Bool {
        matchers.contains { $0.name == InternalStream.series.label }
    }

    private func evaluate() async {
        let time = Self.time(now + clockError)
        let evaluation = evaluation
        for sample in await run.evaluate(at: time, evaluation).samples
        where !sample.labels.has("alertname") {
            store(sample)
        }
        #expect(
            run.rules.allSatisfy { $0.health == .ok } || broken.contains(now) || expectsRuleErrors,
            "\(run.rules.map(\.lastError))")
        var routes = AlertRoutes()
        routes.direct = [DirectReceiver(name: "chat")]
        let notices = NotificationPlanner(routes, at: time, interval: Self.minute).plan(&run)
            .flatMap(\.notices)
        for notice in notices where !notice.isRepeat {
            if notice.isResolved {
                if let place = open.removeValue(forKey: notice.labels) {
                    incidents[place].closedAt = now
                }
            } else if let alert = run.allAlerts.first(where: { $0.labels == notice.labels }) {
                let name =
                    "\(alert.name) \(alert.labels["service_name"] ?? "all") \((alert.activeAt - Self.time(0)) / Self.minute)"
                open[notice.labels] = incidents.count
                incidents.append(
                    Incident(
                        name: name, pagedAt: now,
                        isAboutPast: notice.annotation("sigyn_period_end") != nil))
            }
        }
    }

    private var evaluation: RuleEvaluation {
        var evaluation = RuleEvaluation(clock: WallClock { 0 }) { [self] metric, time in
            guard case .samples(let steps)? = try? await range(metric, time, Self.minute, 1) else {
                return .failed("bad query")
            }
            return .samples(steps[0])
        }
        let probe = LineProbe(
            newest: { _, _, _ in [] },
            streams: { [self] matchers, time in
                (Self.selectsSeries(matchers) ? seriesStreams : streams)
                    .filter { $0.value.contains { time.contains($0.time) } }.map(\.key)
            })
        var data = RuleData(
            arrivalMark: { [self] in loadedAt },
            history: { [self] demand in
                let isSeries = Self.selectsSeries(demand.selections[0].matchers)
                let read = isSeries ? seriesArrivals : arrivals
                return SnapshotHistory(
                    tenant: "t", arrivals: read, mark: read.mark, now: Self.time(now)
                ).variant(deleteRequests)
            },
            range: { [self] in try await range($0, $1, $2, $3) }, probe: probe)
        data.sources = { [self] selectors, _ in
            var selected = evidence
            selected.late.removeAll { !Self.selects(selectors, $0.stream) }
            return selected
        }
        data.werePunctual = { [self] selectors, _, since in
            !lateAt.contains { Self.time($1 + clockError) >= since && Self.selects(selectors, $0) }
        }
        evaluation.late = LateSource(data, interval: Self.minute) { [self] in imports }
        evaluation.late?.limit = Int64(limit) * Self.minute
        evaluation.late?.waitsByDefault = waitsByDefault
        let unwritten = run.unwrittenSeries
        evaluation.late?.unwrittenSeries = { unwritten }
        return evaluation
    }

    private func range(_ metric: MetricQuery, _ start: Timestamp, _ step: Int64, _ count: Int)
        async throws -> Backtest.RangeResult
    {
        queries += 1
        let first = Int((start - Self.time(0)) / Self.minute)
        if broken.overlaps(first..<first + count) { return .failed("bad line") }
        let request = MetricQueryRequest(
            query: metric, start: start, end: start + step * Int64(count - 1), step: step)
        let plan =
            try count == 1
            ? QueryPlan(InstantQueryRequest(query: metric, time: start)) : QueryPlan(request)
        let readsSeries = metric.rangeAggregations.contains { Self.selectsSeries($0.log.matchers) }
        let read = readsSeries ? TestSnapshot(seriesStreams) : snapshot
        let result = try await Self.engine.run(plan, over: read).0
        return Backtest.RangeResult(result, start: start, step: step, count: count)
    }
}
