import Delivery
import LogModel
import ServerSupport

/// Calls a receiver at its interval while the server works, so that an outside service notices when
/// it does not.
final class HeartbeatSender: Sendable {
    private struct State {
        var isStopping = false
        /// The monotonic time at which the server was last found healthy.
        var healthyAt: Int64?
    }

    static let request = ReceiverRequest(
        tenant: TenantHeader.withoutAuthentication, body: Array("{}".utf8))

    private static let pollInterval: Int64 = 250_000_000
    /// The health check runs every second. One that hangs, such as on a disk, confirms nothing.
    private static let healthAgeMax: Int64 = 1_500_000_000
    private static let retryInterval: Int64 = 10 * .nanosecondsPerSecond

    let channel: ReceiverChannel
    private let clock: WallClock
    private let state = Monitor(State())

    init(_ channel: ReceiverChannel, clock: WallClock) {
        self.channel = channel
        self.clock = clock
    }

    func start() { OwnThread.start { self.run() } }

    func stop() { state.change { $0.isStopping = true } }

    func confirmHealth() { state.withLock { $0.healthyAt = clock.monotonic() } }

    private func run() {
        var last: (time: Int64, hasFailed: Bool)?
        while state.wait(nanoseconds: Self.pollInterval, { $0.isStopping ? true : nil }) == nil {
            let endpoint = channel.endpoint
            let now = clock.monotonic()
            guard case .heartbeat(let interval, _) = endpoint.receiver.kind else { return }
            guard let healthyAt = state.withLock({ $0.healthyAt }) else { continue }
            guard now - healthyAt <= Self.healthAgeMax else { continue }
            let pause = last?.hasFailed == true ? min(interval, Self.retryInterval) : interval
            if let last, now - last.time < pause { continue }
            let response = channel.record(
                endpoint.post(Self.request), tenant: Self.request.tenant, lane: "")
            last = (now, response.kind != .accepted)
        }
    }
}
