import LineReading
import LineStages
import LogEngine
import LogModel
import LogQL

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
    /// Starts that are closer to each other are one deployment.
    private static let rolloutTime = 2 * ServiceGrid.minute
    private static let versionsMax = 50

    let request: ServiceRequest
    let context: QueryContext

    /// Returns the newest first.
    func run() async throws(QueryError) -> [Deployment] {
        var all = try await starts()
        if request.isDetailed, let (id, presence) = request.services.first {
            let versions = try await statedVersions(of: id, lastLine: presence.lastLine)
            all.removeAll { start in
                versions.contains { abs($0.time - start.time) <= Self.rolloutTime }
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
        let lines = try await StartLineSearch(request: request, context: context).run()
        var found: [ServiceID: [(deployment: Deployment, lastStart: Timestamp)]] = [:]
        for line in lines.sorted(by: { $0.entry.time < $1.entry.time }) {
            let (id, summary) = (ServiceID(ofStream: line.labels), line.summary)
            guard request.services[id] != nil, summary.exception == nil else { continue }
            let version =
                line.applicationVersion ?? ApplicationVersion.mentioned(in: summary.headline) ?? ""
            var own = found[id] ?? []
            if own.last.map({ line.entry.time - $0.lastStart > Self.rolloutTime }) ?? true {
                var deployment = Deployment(service: id, time: line.entry.time)
                deployment.headline = summary.headline
                deployment.previousVersion = own.last?.deployment.version ?? ""
                own.append((deployment, line.entry.time))
            }
            let last = own.count - 1
            own[last].lastStart = line.entry.time
            if Self.wording(summary.headline) == Self.wording(own[last].deployment.headline) {
                own[last].deployment.starts += 1
            }
            if own[last].deployment.version.isEmpty && !version.isEmpty {
                own[last].deployment.version = version
                own[last].deployment.isRollback =
                    version != own[last].deployment.previousVersion
                    && own.dropLast().contains { $0.deployment.version == version }
            }
            found[id] = own
        }
        return found.values.joined().map(\.deployment).sorted {
            ($1.time, $0.service) < ($0.time, $1.service)
        }
    }

    /// The same in each process that logs a line.
    private static func wording(_ headline: String) -> String { headline.filter(\.isLetter) }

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
