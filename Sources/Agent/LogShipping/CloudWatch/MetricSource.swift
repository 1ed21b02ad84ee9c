import AWS
import LogModel
import LogParsing
import LokiAPI
import ObjectStores

/// Polls CloudWatch metrics. Each poll reads `look_back` again, and sends the data points that are new or revised: the server keeps the
/// highest revision of each timestamp. So the only state on disk is the time before which all is stored.
final class MetricSource: Source {
    private struct Sent {
        var value: Double
        var revision: Int
    }

    private static let hour: Int64 = 3600 * .nanosecondsPerSecond
    /// CloudWatch keeps data points of one minute for 15 days, and lists metrics for 14.
    private static let ageMax = 14 * 24 * hour
    /// Progress is saved after each such part of a long range.
    private static let stepMax = 24 * hour
    private static let listingInterval = hour / 12
    private static let remedy = "begin at `start_from` again"

    private let options: MetricOptions
    private let client: MetricsClient
    private let region: String
    private let path: String
    private let isDelivered: @Sendable () -> Bool
    private var flow: SourceFlow
    private var completeUntil: Timestamp
    private var listing: (queries: [MetricsClient.Query], time: Timestamp)?
    /// The data points that the next poll reads again.
    private var sent: [MetricsClient.Query: [Timestamp: Sent]] = [:]
    /// True from a restart until the first poll has ended.
    private var mayHaveSentBefore = false
    /// Whether ``completeUntil`` is the result of a poll, rather than of `start_from`.
    private var hasProgress = false
    /// The names of the expectations that the last listing has not met.
    private var unmatched: Set<String> = []

    init(_ options: MetricOptions, _ place: SourcePlace) throws {
        let clients = try AWSClients(options.aws)
        self.options = options
        client = try clients.metrics()
        region = clients.region
        flow = place.flow
        isDelivered = place.isDelivered
        path = "\(place.stateFolder)/\(place.flow.name).metrics.json"
        completeUntil = place.flow.world.clock.now() - Int64(options.startSeconds * 1e9)
        guard let bytes = try flow.world.disk.readWhole(path) else { return }
        guard let saved = try StateFile.read(bytes, path: path, version: 1, remedy: Self.remedy)["complete_until"]?.integer else {
            throw ConfigError("\(path) is corrupt; remove it to \(Self.remedy)")
        }
        completeUntil = saved
        hasProgress = true
        mayHaveSentBefore = true
    }

    func run() {
        while !flow.isOver {
            let began = flow.world.clock.monotonic()
            var problem: SourceProblem?
            do throws(AWSError) { try poll() } catch {
                problem = SourceProblem(aws: error, needs: "cloudwatch:ListMetrics and cloudwatch:GetMetricData")
                flow.metrics.add("logship_listing_failures_total", [("source", flow.name)])
                flow.world.say("source \(flow.name): \(error)")
            }
            flow.health.record(.read, of: "CloudWatch metrics in \(region)", problem)
            flow.finish()
            while !flow.isOver && flow.world.clock.monotonic() - began < Int64(options.pollSeconds * 1e9) { OwnThread.sleep(seconds: 0.1) }
        }
    }

    private func poll() throws(AWSError) {
        let now = flow.world.clock.now()
        let period = Int64(options.periodSeconds) * .nanosecondsPerSecond
        // CloudWatch returns partial values for the periods that are still filling.
        let end = (now - Int64(min(options.delaySeconds, 86_400) * 1e9)) / period * period
        let open = now - Int64(options.lookBackSeconds * 1e9)
        if completeUntil < now - Self.ageMax - Self.hour {
            flow.world.say("source \(flow.name): skipping data points older than 14 days, for which CloudWatch lists no metrics")
            let gap = Gap(
                cause: .expired, subject: "CloudWatch metrics in \(region)", error: "unread data points older than 14 days are skipped",
                remedy: "Keep logship running", size: (now - Self.ageMax).saturatingSubtract(completeUntil) / .nanosecondsPerSecond,
                unit: .seconds)
            if hasProgress { flow.gaps.record(gap) }
        }
        // The saved time lies in the future if the clock was set back.
        var start = max(min(completeUntil, end - period), now - Self.ageMax) / period * period
        let queries = try list(at: now, isRecent: open - start < Self.hour)
        while start < end {
            let time = TimeRange(start: start, end: min(end, start + Self.stepMax))
            for first in stride(from: 0, to: queries.count, by: MetricsClient.queriesMax) where !flow.isOver {
                let batch = Array(queries[first...].prefix(MetricsClient.queriesMax))
                try client.read(batch, in: time, periodSeconds: options.periodSeconds) { points in
                    if let query = points.first?.query { send(points, of: batch[query], rememberingFrom: open - period) }
                }
            }
            flow.finish()
            guard !flow.isOver, flow.batcher.ledger.settle(unless: isDelivered) else { return }
            save(completeUntil: max(start, min(time.end, open)))
            start = time.end
        }
        sent = sent.mapValues { $0.filter { $0.key >= open - period } }.filter { !$0.value.isEmpty }
        mayHaveSentBefore = false
    }

    /// - Parameter isRecent: metrics without data in the last three hours are not needed, and would be charged for.
    private func list(at now: Timestamp, isRecent: Bool) throws(AWSError) -> [MetricsClient.Query] {
        // A metric may be listed only 15 minutes after its first data point; `look_back` then finds that.
        let interval = min(Self.listingInterval, Int64(options.lookBackSeconds * 1e9) / 4)
        if let listing, isRecent, (0..<interval).contains(now - listing.time) { return listing.queries }
        let isRecent = isRecent && options.lookBackSeconds <= 7200
        var queries = Set<MetricsClient.Query>()
        var empty = Set<MetricSelection>()
        for wanted in options.metrics where !flow.isOver {
            let found = try client.metrics(in: wanted.namespace, named: wanted.name, dimensions: wanted.dimensions, isRecent: isRecent)
            queries.formUnion(found.map { MetricsClient.Query($0, statistic: wanted.statistic) })
            if found.isEmpty { empty.insert(wanted) }
        }
        reportUnmatched(empty)
        listing = (Array(queries), now)
        return Array(queries)
    }

    private func reportUnmatched(_ empty: Set<MetricSelection>) {
        let names = options.expectations.filter { $0.metrics.allSatisfy(empty.contains) }.map(\.name)
        for name in names where !unmatched.contains(name) {
            flow.world.say(
                "source \(flow.name): CloudWatch in \(region) lists no recent metric for \(name); "
                    + "check the region, the spelling, and that `dimensions` names all dimensions of the metric")
        }
        unmatched = Set(names)
        flow.health.setNotes(names.map { "No recent metric for \($0)" })
    }

    private func send(_ points: [MetricsClient.Point], of query: MetricsClient.Query, rememberingFrom oldest: Timestamp) {
        var labels = Fields([("region", region)])
        labels.merge(flow.baseLabels)
        labels.merge(query.labels)
        var known = sent.removeValue(forKey: query) ?? [:]
        var record = Record()
        // The time orders the revisions across restarts without any state.
        let seconds = Int(flow.world.clock.now() / .nanosecondsPerSecond)
        for point in points where known[point.time]?.value.bitPattern != point.value.bitPattern {
            let least = known[point.time].map { $0.revision + 1 } ?? (mayHaveSentBefore ? 0 : nil)
            let revision = least.map { max($0, seconds) } ?? 0
            if point.time >= oldest { known[point.time] = Sent(value: point.value, revision: revision) }
            flow.begin(&record, labels: labels, time: point.time)
            record.line = Array(SampleLine.text(point.value, revision: revision).utf8)
            flow.take(&record)
        }
        sent[query] = known
        flow.tick()
    }

    private func save(completeUntil time: Timestamp) {
        completeUntil = time
        hasProgress = true
        let bytes = StateFile.bytes(version: 1, [("complete_until", .number("\(time)"))])
        _ = StateFile.write(bytes, to: path, source: flow.name, flow.delivery)
    }
}
