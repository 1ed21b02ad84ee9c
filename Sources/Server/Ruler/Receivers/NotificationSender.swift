import Delivery
import LogModel
import Rules
import Synchronization

/// Sends notifications to one receiver from a queue in memory; their groups keep the durable copies.
final class NotificationSender: Sendable {
    struct Message: QueuedMessage {
        var tenant: String
        /// Its group.
        var lane: String
        var notification: Notification
        /// The receiver has rejected the full message.
        var isBrief = false
        /// The receiver has rejected a long digest.
        var isCompact = false
        /// May block for a few seconds.
        var readiness: @Sendable () -> Readiness = { .ready }
        /// Returns the notices with current quotes, or nil if they should wait for them. May block for a few seconds.
        var quoted: @Sendable ([AlertNotice]) -> [AlertNotice]? = { $0 }
        /// Returns those of the notices that are still to be sent.
        var remaining: @Sendable ([AlertNotice]) -> [AlertNotice] = { $0 }
        /// Returns the notification without what has been erased since it was planned.
        var erased: @Sendable (Notification) -> Notification = { $0 }
        var mask = TextMask.secrets
        var onError: @Sendable (String) -> Void = { _ in }
        /// Called when it is dropped because its receiver was removed.
        var onExpiry: @Sendable () -> Void = {}

        var byteCount: Int { notification.byteCount }
    }

    enum Readiness: Sendable {
        case ready
        /// Another node has taken over its group.
        case obsolete
        /// This node took over its group so many seconds ago, and the previous one may still have a request under way.
        case inherited(seconds: Double)
    }

    /// Whatever waits is also part of the rule state in the catalog.
    static let queueBytesMax = 8 << 20

    let channel: ReceiverChannel
    let queue: DeliveryQueue<Message>
    private let pageURL: String
    private let clock: WallClock
    private let routingKeys = Mutex(RoutingKeys())

    init(_ channel: ReceiverChannel, pageURL: String, clock: WallClock) throws(DiskError) {
        (self.channel, self.pageURL, self.clock) = (channel, pageURL, clock)
        queue = try channel.makeQueue(files: nil, retry: .unlimited(baseSeconds: 1, capSeconds: 30))
        routingKeys.withLock { $0.observe(channel.receiver, at: clock.now()) }
    }

    func start() { OwnThread.start { [self] in queue.run { message, _ in send(message) } } }

    func add(_ message: Message, completion: DeliveryQueue<Message>.Completion? = nil) {
        queue.appendInMemory([message]) { [channel] wasSent in
            if !wasSent { channel.clear(lane: message.lane) }
            completion?(wasSent)
        }
        channel.drop(
            queue.dropOldest(above: Self.queueBytesMax), .queueFull, "more than \(Self.queueBytesMax >> 20) MiB of them are waiting")
    }

    private func send(_ message: Message) -> DeliveryOutcome<Message> {
        var message = message
        if channel.isExpired {
            message.onExpiry()
            return .done
        }
        let endpoint = channel.endpoint
        let receiver = endpoint.receiver
        let (isAlertmanager, count) = (receiver.kind == .alertmanager, message.notification.notices.count)
        let isOneIncident = receiver.kind.hasIncidents && message.notification.isDigest
        if count > receiver.kind.alertsMax && !isOneIncident { return .replace(split(message, every: receiver.kind.alertsMax)) }
        let (tenant, lane) = (message.tenant, message.lane)
        func attempt(_ request: Receiver.Rendering) -> ReceiverResponse {
            channel.record(endpoint.send(request), tenant: tenant, lane: lane)
        }
        var request: Receiver.Rendering?
        switch message.readiness() {
        case .inherited(let seconds) where seconds < receiver.timeoutSeconds:
            return .retry(.lane, afterSeconds: receiver.timeoutSeconds - seconds)
        case .ready, .inherited:
            guard let quoted = message.quoted(message.notification.notices) else { return .retry(.lane, afterSeconds: 5) }
            message.notification.notices = message.remaining(quoted)
            message.notification = message.erased(message.notification)
            if !message.notification.notices.isEmpty { request = receiver.request(message, pageURL: pageURL, at: clock.now()) }
        case .obsolete: break
        }
        guard let request else {
            channel.clear(lane: message.lane)
            return .done
        }
        let unresolved = resolveUnderFormerKeys(message, at: endpoint)
        let response = attempt(unresolved.map(Receiver.Rendering.failure) ?? request)
        switch response.kind {
        case .accepted: return .done
        case .tooLarge where count > 1 && (isAlertmanager || receiver.kind.isWebhook):
            return .replace(split(message, every: (count + 1) / 2))
        case .rejected where isAlertmanager, .tooLarge where isAlertmanager:
            // It has stored the valid alerts of the request.
            channel.giveUp(lane: message.lane, after: response)
            return .done
        case .rejected, .tooLarge:
            var compact = message
            compact.isCompact = true
            if message.notification.isDigest, receiver.kind == .chat(.slack),
                let request = receiver.request(compact, pageURL: pageURL, at: clock.now()),
                attempt(request).kind == .accepted
            {
                return .done
            }
            var brief = message
            brief.isBrief = true
            if receiver.kind != .chat(.json), let request = receiver.request(brief, pageURL: pageURL, at: clock.now()),
                attempt(request).kind == .accepted
            {
                return .done
            }
            // The fault is the receiver's or its `form`'s, which the operator can fix.
            message.onError(response.reason)
            return .retry(.lane, afterSeconds: response.retryAfterSeconds)
        case .failed, .limited:
            message.onError(response.reason)
            return response.retry(isPerTenant: isAlertmanager && response.retryAfterSeconds == nil)
        }
    }

    /// Returns the first failure that is worth a retry. A rejected key has been revoked, and must not block the queue.
    private func resolveUnderFormerKeys(_ message: Message, at endpoint: ReceiverChannel.Endpoint) -> ReceiverResponse? {
        routingKeys.withLock { $0.observe(endpoint.receiver, at: clock.now()) }
        guard let notice = message.notification.notices.first, notice.isResolved else { return nil }
        for former in routingKeys.withLock({ $0.formerVersions(of: endpoint.receiver, since: notice.startsAt) }) {
            guard var response = former.request(message, pageURL: pageURL, at: clock.now()).map(endpoint.send) else { continue }
            response.reason = former.masking(response.reason)
            if response.kind == .limited || response.kind == .failed && !(400..<500).contains(response.status) { return response }
        }
        return nil
    }

    private func split(_ message: Message, every count: Int) -> [Message] {
        let (notices, context) = (message.notification.notices, message.notification.context)
        // One firing alert is enough to keep the status of a webhook true.
        var firing = (context + notices).filter { !$0.isResolved && $0.event == nil }.prefix(1)
        for index in firing.indices { firing[index].forgetQuote() }
        return stride(from: 0, to: notices.count, by: count).map { start in
            var part = message
            part.notification.notices = Array(notices[start...].prefix(count))
            part.notification.context = firing.filter { alert in
                !part.notification.notices.contains { $0.labels == alert.labels && !$0.isResolved }
            }
            part.notification.omitted += notices.count + context.count - part.notification.notices.count - part.notification.context.count
            return part
        }
    }
}
