import AWS
import Delivery
import HTTPTransport
import LogModel

/// Tells the targets of one configuration how the agent is doing (decision 0075).
///
/// Each target has a thread and a connection for that, so a report never waits for a push.
public final class AgentReporter: Sendable {
    private struct State {
        var lastReport: AgentReport?
        var threads = 0
    }

    private static let second = Timestamp.nanosecondsPerSecond
    /// The pause for a target that has only ever rejected reports, as Loki does.
    private static let unsupportedPause = 120 * second
    private static let retryPause = 5 * second
    /// The longest delay of an exit.
    private static let exitPatience = 2 * second

    private let config: ShipConfig
    private let delivery: Delivery
    private let identity: AgentReport
    private let state = Monitor(State())

    /// - Parameter hostname: applies unless the configuration has the label `host` or `node`.
    public init(_ config: ShipConfig, delivery: Delivery, hostname: String, version: String) {
        self.config = config
        self.delivery = delivery
        let labels = Labels(config.labels)
        let host = labels["host"] ?? labels["node"] ?? hostname
        // An ID in a file would be cloned with a machine image.
        let name = "\(host) \(Nearby.realpath(config.stateFolder))"
        let id = Hex.text(Array(CryptoHash.sha256.digest(Array(name.utf8)).prefix(8)))
        var identity = AgentReport(id: id, host: host, version: version)
        identity.isEphemeral =
            config.isEphemeral || config.sources.contains { type(of: $0.kind).type == "kubernetes" }
        self.identity = identity
    }

    public func start() {
        for target in delivery.targets {
            guard let url = target.options.reportURL else { continue }
            state.withLock { $0.threads += 1 }
            OwnThread.start { [self] in
                run(target, url: url)
                state.change { $0.threads -= 1 }
            }
        }
    }

    /// Reports an intended stop, after which the server expects no more reports.
    public func stop() {
        end(with: report(.stopped))
        waitForThreads()
    }

    /// Reports why the agent cannot start. Call it instead of ``start()``.
    public func fail(_ error: any Error) {
        // The agent that holds the lock has the same ID, and is running.
        if "\(error)".contains(SharedResources.lockedText) { return }
        var report = report(.failed)
        report.error = ReportedText.cleaned("\(error)")
        end(with: report)
        start()
        waitForThreads()
    }

    private func end(with report: AgentReport) {
        state.change { $0.lastReport = report }
    }

    private func waitForThreads() {
        _ = state.wait(nanoseconds: Self.exitPatience) { $0.threads == 0 ? true : nil }
    }

    private func report(_ state: AgentReport.State) -> AgentReport {
        var report = identity
        report.state = state
        report.sources = config.sources.map {
            delivery.health(of: $0.name).report(name: $0.name, type: type(of: $0.kind).type)
        }
        // A buffer is listed like a source, but only while it has something to report.
        let buffers = delivery.bufferGaps.map { $0.health.report(name: $0.source, type: "buffer") }
        report.sources += buffers.filter { !$0.failures.isEmpty }
        report.shrink()
        return report
    }

    private var gapReporters: [GapReporter] {
        config.sources.map { delivery.gaps(of: $0.name) } + delivery.bufferGaps
    }

    /// Sends each change, and repeats the report at its interval.
    private func run(_ target: Target, url: String) {
        let http = HTTPClient(connectionsMax: 1, tls: target.options.tls)
        let clock = delivery.world.clock
        let interval = identity.intervalSeconds * Self.second
        // One thread keeps the file.
        var unreported: UnreportedGaps?
        if target === delivery.targets.first(where: { $0.options.reportURL != nil }) {
            unreported = UnreportedGaps(
                stateFolder: config.stateFolder, world: delivery.world, reporters: gapReporters)
        }
        var accepted: AgentReport?
        var isAccepting = false
        var isUnsupported = false
        var due = Int64.min
        var last = state.withLock { $0.lastReport }
        while last == nil {
            let current = report(.running)
            if clock.monotonic() >= due || isAccepting && current != accepted {
                let status = target.put(current, to: url, with: http)
                isAccepting = status == 202
                if isAccepting { accepted = current }
                let isUnavailable = [nil, 502, 503, 504].contains(status)
                if isUnavailable {
                    for reporter in gapReporters { reporter.health.prolongGaps() }
                    unreported?.save()
                } else {
                    unreported?.remove()
                }
                isUnsupported = accepted == nil && !isUnavailable && ![401, 429].contains(status)
                let pause = isUnavailable ? Self.retryPause : interval
                due = clock.monotonic() + (isUnsupported ? Self.unsupportedPause : pause)
            }
            last = state.wait(nanoseconds: Self.second) { $0.lastReport }
        }
        guard let last, !isUnsupported else { return }
        // Before the request, which may outlast the process.
        if !isAccepting { unreported?.save() }
        if target.put(last, to: url, with: http) == nil { unreported?.save() }
    }
}

extension TargetOptions {
    /// Nil if reports are disabled, or if the push URL is not one of Sigyn's.
    var reportURL: String? {
        let address = url.revealed.prefix { $0 != "?" }
        let path = ["/loki/api/v1/push", "/api/prom/push"].first { address.hasSuffix($0) }
        guard sendsReports, let path else { return nil }
        let query = url.revealed[address.endIndex...]
        return "\(address.dropLast(path.count))\(AgentReport.path)\(query)"
    }
}
