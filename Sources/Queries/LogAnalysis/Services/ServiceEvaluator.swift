import LogEngine
import LogModel
import LogQL

/// Runs a ``ServiceRequest``.
struct ServiceEvaluator {
    /// The latest minutes are the fewest from 3 on that have 20 outcomes, but at most 30.
    private static let recentMinutes = 3...30
    private static let recentCountMin = 20
    /// The latest minutes of late logs are looked for so far back.
    private static let latenessMax = 90 * ServiceGrid.minute

    let request: ServiceRequest
    let context: QueryContext

    func run() async throws(QueryError) -> [ServiceHealth] {
        var all: [ServiceHealth] = []
        for (matchers, services) in request.batches {
            all += try await read(services, matching: matchers)
        }
        let versions = try await StatedVersion.latest(
            of: all.map { ($0.id, $0.lastLine) }, oldest: request.oldest, context)
        for index in all.indices { all[index].version = versions[all[index].id]?.version ?? "" }
        return all
    }

    private func read(
        _ services: [ServiceID], matching matchers: [Matcher]
    ) async throws(QueryError) -> [ServiceHealth] {
        let grid = request.grid
        let names = services[0].shape
        let scans = OutcomeScans(matchers: matchers, grid: grid, context: context)
        let ranks = request.isDetailed ? [0.95, 0.5, 0.99] : [0.95]
        let outcomes = try await scans.series(by: names, ranks: ranks)
        let lines = try await scans.lines(by: names)
        let earliest =
            request.now - Self.latenessMax - Int64(Self.recentMinutes.upperBound)
            * ServiceGrid.minute
        let latest = ServiceGrid(
            TimeRange(start: max(earliest, request.oldest), end: request.now), stepsMax: .max / 2)
        let recent = try await OutcomeScans(matchers: matchers, grid: latest, context: context)
            .counts(by: names)
        let bytes = request.readsBytes ? try await bytes(of: matchers, by: names) : nil

        var all: [ServiceHealth] = []
        for id in services {
            let presence = request.services[id] ?? ServicePresence()
            let none = OutcomeSeries(steps: grid.count)
            var health = ServiceHealth(
                id: id, lastLine: presence.lastLine, lines: lines[id.labels] ?? none.counts,
                outcomes: outcomes[id.labels] ?? none)
            health.hasStopped = presence.hasStopped(
                at: request.now, pauses: pauses(in: health.lines))
            if let series = recent[id.labels] {
                health.recent = Self.latest(of: series, on: latest, until: presence.lastLine)
            }
            health.bytes = bytes.map { $0[id.labels] ?? 0 }
            if request.isDetailed && health.outcomes.count > 0 {
                let found = try await OperationSearch(
                    scans: OutcomeScans(matchers: id.matchers, grid: grid, context: context)
                ).run()
                health.operations = found.listed
                health.operationCount = found.count
            }
            all.append(health)
        }
        return all
    }

    /// The longest that the pauses between the steps with lines can have been.
    private func pauses(in lines: [Int]) -> [Int64] {
        let active = lines.indices.filter { lines[$0] > 0 }
        return zip(active, active.dropFirst()).filter { $1 - $0 > 1 }.map {
            Int64($1 - $0) * request.grid.step
        }
    }

    private static func latest(
        of series: OutcomeSeries, on grid: ServiceGrid, until lastLine: Timestamp
    ) -> ServiceHealth.Recent {
        var recent = ServiceHealth.Recent()
        let steps = series.counts.indices.filter { grid.start(of: $0) <= lastLine }
        for step in steps.reversed().prefix(recentMinutes.upperBound) {
            recent.count += series.counts[step]
            recent.failures += series.failures[step]
            recent.minutes += 1
            if recent.minutes >= recentMinutes.lowerBound && recent.count >= recentCountMin {
                break
            }
        }
        return recent
    }

    private func bytes(of matchers: [Matcher], by names: [String]) async throws(QueryError)
        -> [Labels: Int]
    {
        var volume = VolumeRequest(
            matchers: matchers, time: request.grid.time, step: nil, targetLabels: names)
        volume.limit = request.services.count
        guard
            case .vector(let samples) = try await VolumeEvaluator(request: volume, context: context)
                .run()
        else { return [:] }
        return Dictionary(samples.map { ($0.labels, Int($0.value)) }, uniquingKeysWith: +)
    }
}
