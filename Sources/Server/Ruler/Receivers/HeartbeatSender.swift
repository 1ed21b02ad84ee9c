import Delivery
import LogModel
import ServerSupport
import Synchronization

/// Calls a receiver at its interval while the server works, so that an outside service notices when
/// it does not.
final class HeartbeatSender: Sendable {
    static let request = ReceiverRequest(
        tenant: TenantHeader.withoutAuthentication, body: Array("{}".utf8))

    private static let pollInterval: Int64 = 250_000_000
    /// The health check runs every second. One that hangs, such as on a disk, confirms nothing.
    private static let healthAgeMax: Int64 = 1_500_000_000
    private static let retryInterval: Int64 = 10 * .nanosecondsPerSecond

    let channel: ReceiverChannel
    private let clock: WallClock
    private let task = PeriodicTask()
    /// The monotonic time at which the server was last found healthy.
    private let healthyAt = Mutex<Int64?>(nil)

    init(_ channel: ReceiverChannel, clock: WallClock) {
        self.channel = channel
        self.clock = clock
    }

    func start() {
        var last: (time: Int64, hasFailed: Bool)?
        task.start(every: Self.pollInterval) { [self] in
            let endpoint = channel.endpoint
            let now = clock.monotonic()
            guard case .heartbeat(let interval, _) = endpoint.receiver.kind else { return }
            guard let healthyAt = healthyAt.withLock({ $0 }) else { return }
            guard now - healthyAt <= Self.healthAgeMax else { return }
            let pause = last?.hasFailed == true ? min(interval, Self.retryInterval) : interval
            if let last, now - last.time < pause { return }
            let response = channel.record(
                endpoint.post(Self.request), tenant: Self.request.tenant, lane: "")
            last = (now, response.kind != .accepted)
        }
    }

    func stop() { task.stopAndWait() }

    func confirmHealth() { healthyAt.withLock { $0 = clock.monotonic() } }
}
