import LogAnalysis
import LogEngine
import LogModel
import LokiAPI

/// The bodies of the routes below `/sigyn/api/v1/services/`.
extension JSONObject {
    mutating func describe(_ grid: ServiceGrid) {
        time("start", grid.time.start)
        time("end", grid.time.end)
        time("origin", grid.origin)
        int("stepSeconds", Int(grid.step / .nanosecondsPerSecond))
    }

    mutating func describe(_ id: ServiceID) {
        string("name", id.name)
        string("service", id.service)
        string("environment", id.environment)
        string("kind", id.kind.rawValue)
        labels("labels", id.labels)
    }

    mutating func describe(_ status: ServiceStatus, search: String) {
        let health = status.health
        describe(health.id)
        string("search", search)
        string("state", status.state.rawValue)
        string("reason", status.reason)
        string("version", health.version)
        time("lastLine", health.lastLine == .min ? nil : health.lastLine)
        int("openErrors", status.errors.count)
        int("newErrors", status.newErrors.count)
        int("lines", health.lines.reduce(0, +))
        counts("lineSteps", health.lines)
        if let bytes = health.bytes { int("bytes", bytes) }
        describe(health.outcomes)
        describe(status.activity)
        guard let operations = health.operations else { return }
        int("operationCount", health.operationCount)
        objects("operations", operations) { operation, object in
            object.string("name", operation.name)
            object.describe(operation.series)
            object.describe("slower", operation.slower)
            object.describe("failing", operation.failing)
        }
    }

    mutating func describe(_ deployment: Deployment) {
        describe(deployment.service)
        time("time", deployment.time)
        string("version", deployment.version)
        string("previousVersion", deployment.previousVersion)
        bool("rollback", deployment.isRollback)
        int("starts", deployment.starts)
        string("headline", deployment.headline)
        guard let effect = deployment.effect else { return }
        for (name, period) in [("before", effect.before), ("after", effect.after)] {
            object(name) { object in
                object.time("start", period.time.start)
                object.time("end", period.time.end)
                object.describe(period.outcomes, withSteps: false)
            }
        }
    }

    private mutating func describe(_ series: OutcomeSeries, withSteps: Bool = true) {
        int("outcomes", series.count)
        int("jobs", series.jobs)
        int("failures", series.failureCount)
        raw("failureRate", Self.number(series.failureRate))
        if series.durations.isEmpty { null("p95") }
        for (name, duration) in zip(["p95", "p50", "p99"], series.durations) {
            raw(name, Self.number(duration.overall))
            if withSteps { array(name + "Steps", duration.steps.map(Self.number)) }
        }
        guard withSteps && series.count > 0 else { return }
        counts("outcomeSteps", series.counts)
        counts("failureSteps", series.failures)
    }

    private mutating func describe(_ name: String, _ worsening: Worsening?) {
        guard let worsening else { return null(name) }
        object(name) { object in
            object.time("start", worsening.start)
            object.time("end", worsening.end)
            object.raw("usual", Self.number(worsening.usual))
            object.raw("during", Self.number(worsening.during))
        }
    }

    private mutating func counts(_ name: String, _ counts: [Int]) {
        array(name, counts.map { Array("\($0)".utf8) })
    }

    /// Seven digits are more than a percentile of a histogram has.
    private static func number(_ value: Double?) -> [UInt8] {
        Array((value.flatMap { Float($0).isFinite ? "\(Float($0))" : nil } ?? "null").utf8)
    }
}
