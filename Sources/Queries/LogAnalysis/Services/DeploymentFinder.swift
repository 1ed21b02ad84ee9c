import LogEngine
import LogModel
import LogQL
import LogScan

/// A new version of a service, or a start of one that states no version.
public struct Deployment: Sendable {
    public let service: ServiceID
    public let time: Timestamp
    /// Empty if the service states none.
    public var version = ""
    public var previousVersion = ""
    /// Whether it is the return of a version that another one had replaced.
    public var isRollback = false
    /// The starts that followed each other closely, as of several processes or in a crash loop.
    public var starts = 0
    /// The headline of its first start line.
    public var headline = ""
    /// The minutes before and after it; only the latest deployments have them.
    public var effect: (before: Period, after: Period)?

    fileprivate var minute: Timestamp { time - time % ServiceGrid.minute }

    public struct Period: Sendable {
        public let time: TimeRange
        public let outcomes: OutcomeSeries
    }
}

/// Finds the deployments of a ``ServiceRequest``: in start lines, and for a detailed request also
/// in the versions that ordinary lines state.
struct DeploymentFinder {
    private static let comparedMax = 5
    private static let comparedTime = 15 * ServiceGrid.minute
    private static let deploymentBytes = 512
    private static let versionsMax = 50

    let request: ServiceRequest
    let context: QueryContext

    /// Returns the newest first.
    func run() async throws(QueryError) -> [Deployment] {
        var all = try await starts()
        if request.isDetailed, let (id, presence) = request.services.first {
            let versions = try await statedVersions(of: id, lastLine: presence.lastLine)
            all.removeAll { start in
                versions.contains { abs($0.time - start.time) <= StartHistory.rolloutTime }
            }
            all = (all + versions).sorted { $0.time > $1.time }
        }
        for index in all.indices.prefix(Self.comparedMax) {
            let id = all[index].service
            // The minute of the deployment has requests of both versions, and counts as after it.
            let minute = all[index].minute
            let previous = all[(index + 1)...].first { $0.service == id }?.minute
            let next = all[..<index].last { $0.service == id }?.minute
            let start = max(minute - Self.comparedTime, previous ?? .min, request.oldest)
            let end = min(minute + Self.comparedTime, next ?? .max, request.now)
            guard start < minute, minute < end else { continue }
            all[index].effect = (
                try await period(TimeRange(start: start, end: minute), of: id),
                try await period(TimeRange(start: minute, end: end), of: id)
            )
        }
        return all
    }

    private func period(_ time: TimeRange, of id: ServiceID) async throws(QueryError)
        -> Deployment.Period
    {
        let grid = ServiceGrid(time, stepsMax: 1)
        let series = try await OutcomeScans(matchers: id.matchers, grid: grid, context: context)
            .series(by: [])
        return Deployment.Period(time: time, outcomes: series[Labels()] ?? OutcomeSeries(steps: 0))
    }

    private func starts() async throws(QueryError) -> [Deployment] {
        let services = request.services.keys.filter { $0.kind == .service }
        if services.isEmpty { return [] }
        let matchers =
            services.count == 1
            ? services[0].matchers : [Matcher(services: services.map(\.service))]
        var found: [ServiceID: StartHistory] = [:]
        try await context.forEachStartList(matching: matchers, in: request.grid.time) {
            (list, streams) throws(QueryError) in
            let wordings = list.texts.map(StartHistory.wording)
            var byService: [ServiceID: [StartList.Start]] = [:]
            for (stream, starts) in Dictionary(grouping: list.starts, by: \.stream).sorted(by: {
                streams[$0.key] < streams[$1.key]
            }) {
                byService[ServiceID(ofStream: streams[stream]), default: []] += starts
            }
            for (id, starts) in byService where request.services[id] != nil {
                var history = found.removeValue(forKey: id) ?? StartHistory(of: id)
                let before = history.deployments.count
                for start in starts.sorted(by: { $0.time < $1.time }) {
                    history.add(
                        at: start.time, headline: list.texts[start.headline],
                        wording: wordings[start.headline], version: list.texts[start.version])
                }
                try context.reserve(Self.deploymentBytes * (history.deployments.count - before))
                found[id] = history
            }
        }
        return found.values.flatMap(\.deployments).sorted {
            ($1.time, $0.service) < ($0.time, $1.service)
        }
    }

    /// A version begins with its first lines, and again when it outlasts the one that replaced it.
    private func statedVersions(of id: ServiceID, lastLine: Timestamp) async throws(QueryError)
        -> [Deployment]
    {
        guard
            let stated = try await StatedVersion.latest(
                of: [(id, lastLine)], oldest: request.oldest, context)[id]
        else { return [] }
        let grid = ServiceGrid(request.grid.time, stepsMax: 1500)
        let parser: [Stage] = stated.needsParser ? [.autoparse] : []
        let counts = try await OutcomeScans(matchers: id.matchers, grid: grid, context: context)
            .lines(by: stated.field, after: parser).filter { !$0.key.isEmpty }
        guard counts.count <= Self.versionsMax else { return [] }
        var lastSteps: [String: Int] = [:]
        var begun: [(version: String, step: Int)] = []
        for step in 0..<grid.count {
            let present = counts.filter { $1[step] > 0 }.keys.sorted()
            let newest = begun.last?.version
            for version in present {
                let hasOutlasted =
                    newest.map { version != $0 && !present.contains($0) && lastSteps[$0] != nil }
                    ?? false
                if lastSteps[version] == nil || hasOutlasted && begun.last?.version == newest {
                    begun.append((version, step))
                }
                lastSteps[version] = step
            }
        }
        // What runs in the first step with lines was deployed before the range.
        let changes = begun.indices.filter { begun[$0].step > begun[0].step }.suffix(
            Self.versionsMax)
        let requests = changes.map { index in
            let (version, step) = begun[index]
            let filter = Stage.labelFilter(.string(Matcher(stated.field, .equal, version)))
            let time = TimeRange(start: grid.start(of: step), end: grid.start(of: step + 1))
            return LogQueryRequest(
                query: LogQuery(matchers: id.matchers, stages: parser + [filter]), time: time,
                limit: 1, direction: .forward)
        }
        var found: [Deployment] = []
        try await context.forEachResult(of: requests) { number, lines in
            let index = changes[changes.startIndex + number]
            var deployment = Deployment(
                service: id, time: lines.first?.entry.time ?? requests[number].time.start)
            deployment.version = begun[index].version
            deployment.previousVersion = begun[index - 1].version
            deployment.isRollback = begun[..<index].contains { $0.version == deployment.version }
            found.append(deployment)
        }
        return found
    }
}
