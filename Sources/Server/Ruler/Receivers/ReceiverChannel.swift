import Delivery
import LogModel
import Logging
import Synchronization

/// One receiver as a sender sees it: makes attempts, and logs and counts how they go.
public final class ReceiverChannel: Sendable {
    struct Failure: Sendable {
        var tenant: String
        var reason: String
        var since: Timestamp
        var attempts = 0
        /// Its message was dropped, so its lane may never send again. Any success of its tenant ends it.
        var isSettled = false
        /// It is more than a hiccup, or than the throttling of a burst.
        var isLasting = false
    }

    struct Status: Sendable {
        var accepted = 0
        var rejected = 0
        var failed = 0
        /// Messages that are lost, by reason.
        var dropped: [DropReason: Int] = [:]
        /// By lane, since its last success.
        var failures: [String: Failure] = [:]

        func failure(of tenant: String) -> Failure? { failures.values.filter { $0.tenant == tenant }.min { $0.since < $1.since } }
    }

    enum DropReason: String, CaseIterable, Sendable {
        case queueFull = "queue_full"
        case rejected
        case corrupt
    }

    /// The parts of the world that tests replace.
    struct Surroundings: Sendable {
        var clock: WallClock
        var log: Logger
        var random: @Sendable () -> Double = { .random(in: 0..<1) }
        var connect: @Sendable (Receiver) -> @Sendable (ReceiverRequest) -> ReceiverResponse = { ReceiverConnection($0).post }
    }

    /// One version of the receiver's configuration. A request is rendered for, and sent to, the same one.
    struct Endpoint: Sendable {
        let receiver: Receiver
        /// A single attempt that leaves no trace.
        let post: @Sendable (ReceiverRequest) -> ReceiverResponse

        func send(_ rendering: Receiver.Rendering) -> ReceiverResponse {
            switch rendering {
            case .request(let request): post(request)
            case .failure(let response): response
            }
        }
    }

    /// `expiry` is the monotonic time at which a removed receiver gets no more attempts.
    private let configured: Mutex<(endpoint: Endpoint, expiry: Int64?)>
    private let around: Surroundings
    private let current = Mutex(Status())

    init(_ receiver: Receiver, _ around: Surroundings) {
        self.around = around
        configured = Mutex((Endpoint(receiver: receiver, post: around.connect(receiver)), nil))
    }

    var endpoint: Endpoint { configured.withLock { $0.endpoint } }
    public var receiver: Receiver { endpoint.receiver }
    var isExpired: Bool { configured.withLock { $0.expiry }.map { $0 <= around.clock.monotonic() } ?? false }
    var status: Status { current.withLock { $0 } }

    /// The time over which attempts must fail for a self-alert. That of a chat can wake somebody, while its messages only wait.
    private func patience(after response: ReceiverResponse) -> Int64 {
        let carriesPages = receiver.kind.hasIncidents || receiver.kind == .alertmanager
        let seconds: Int64 = response.kind == .limited ? 120 : carriesPages ? 20 : 60
        return seconds * .nanosecondsPerSecond
    }

    /// Applies to the following attempts, and cancels an expiry.
    func configure(_ receiver: Receiver) {
        let endpoint = Endpoint(receiver: receiver, post: around.connect(receiver))
        configured.withLock { $0 = (endpoint, nil) }
    }

    /// An earlier expiry stays.
    func expire(at time: Int64) { configured.withLock { $0.expiry = $0.expiry ?? time } }

    /// Logs and counts the result of an attempt, and returns it.
    func record(_ response: ReceiverResponse, tenant: String, lane: String) -> ReceiverResponse {
        guard response.kind != .accepted else {
            let settled = current.withLock { status in
                status.accepted += 1
                return status.failures.filter { $0.value.isSettled && $0.value.tenant == tenant }.keys
            }
            for lane in settled + [lane] { clear(lane: lane) }
            return response
        }
        let now = around.clock.now()
        let patience = patience(after: response)
        let isNew = current.withLock { status in
            if response.kind == .rejected || response.kind == .tooLarge { status.rejected += 1 } else { status.failed += 1 }
            let isNew = status.failure(of: tenant) == nil
            var failure = status.failures[lane] ?? Failure(tenant: tenant, reason: "", since: now)
            failure.attempts += 1
            failure.reason = response.reason
            failure.isSettled = false
            failure.isLasting = failure.attempts >= 3 && now - failure.since >= patience
            status.failures[lane] = failure
            return isNew
        }
        if isNew {
            around.log.warning("cannot send to a receiver", metadata: metadata(["tenant": tenant, "reason": response.reason]))
        }
        return response
    }

    /// The lane's message has been accepted, or waits no more.
    func clear(lane: String) {
        guard let tenant = current.withLock({ $0.failures.removeValue(forKey: lane) })?.tenant, status.failure(of: tenant) == nil else {
            return
        }
        around.log.info("a receiver has stopped failing", metadata: metadata(["tenant": tenant]))
    }

    /// The receiver will never accept the lane's message.
    func giveUp(lane: String, after response: ReceiverResponse) {
        current.withLock { $0.failures[lane]?.isSettled = true }
        drop(1, .rejected, response.reason)
    }

    func drop(_ count: Int, _ reason: DropReason, _ detail: String) {
        if count == 0 { return }
        current.withLock { $0.dropped[reason, default: 0] += count }
        let what = receiver.kind == .remoteWrite ? "recorded series" : "notifications"
        around.log.error("\(what) are lost", metadata: metadata(["requests": "\(count)", "reason": detail]))
    }

    /// Returns a queue whose problems are reported here.
    func makeQueue<Message>(files: QueueFiles<Message>?, retry: RetryPolicy) throws(DiskError) -> DeliveryQueue<Message> {
        try DeliveryQueue(files: files, retry: retry, clock: around.clock, random: around.random) { [self] problem in
            switch problem {
            case .corruptFile(let number, _):
                drop(1, .corrupt, "file \(number) in \(files?.directory ?? "") is corrupt, and was quarantined")
            case .disk(let error): around.log.warning("cannot use a receiver's queue, retrying", metadata: metadata(["error": "\(error)"]))
            }
        }
    }

    private func metadata(_ more: [String: String]) -> Logger.Metadata {
        more.merging(["receiver": receiver.name]) { $1 }.mapValues(Logger.MetadataValue.string)
    }
}

extension ReceiverResponse {
    /// A multi-tenant receiver's error may concern one tenant only.
    func retry<Message>(isPerTenant: Bool) -> DeliveryOutcome<Message> {
        .retry(isPerTenant && status > 0 ? .lane : .receiver, afterSeconds: retryAfterSeconds)
    }
}
