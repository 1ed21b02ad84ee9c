import Delivery
import HTTPTransport
import LogModel
import Rules

/// Sends notifications to one receiver from a queue in memory; their groups keep the durable copies.
final class NotificationSender: Sendable {
    struct Message: QueuedMessage {
        var tenant: String
        /// Its group.
        var lane: String
        var notification: Notification
        /// The receiver has rejected the full message.
        var isBrief = false
        /// May block for a few seconds.
        var readiness: @Sendable () -> Readiness = { .ready }
        var onError: @Sendable (String) -> Void = { _ in }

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

    init(_ channel: ReceiverChannel, pageURL: String, clock: WallClock) throws(DiskError) {
        (self.channel, self.pageURL, self.clock) = (channel, pageURL, clock)
        queue = try channel.makeQueue(files: nil, retry: .unlimited(baseSeconds: 1, capSeconds: 30))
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
        let (isAlertmanager, count) = (channel.receiver.kind == .alertmanager, message.notification.notices.count)
        if isAlertmanager && count > AlertmanagerBody.alertsMax { return .replace(split(message, every: AlertmanagerBody.alertsMax)) }
        var request: ReceiverRequest?
        switch message.readiness() {
        case .inherited(let seconds) where seconds < channel.receiver.timeoutSeconds:
            return .retry(.lane, afterSeconds: channel.receiver.timeoutSeconds - seconds)
        case .ready, .inherited: request = self.request(message)
        case .obsolete: break
        }
        guard let request else {
            channel.clear(lane: message.lane)
            return .done
        }
        let response = channel.send(request, lane: message.lane)
        switch response.kind {
        case .accepted: return .done
        case .tooLarge where count > 1 && (isAlertmanager || channel.receiver.kind == .chat(.json)):
            return .replace(split(message, every: (count + 1) / 2))
        case .rejected where isAlertmanager, .tooLarge where isAlertmanager:
            // It has stored the valid alerts of the request.
            channel.giveUp(lane: message.lane, after: response)
            return .done
        case .rejected, .tooLarge:
            var brief = message
            brief.isBrief = true
            if channel.receiver.kind != .chat(.json), let request = self.request(brief),
                channel.send(request, lane: message.lane).kind == .accepted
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

    private func split(_ message: Message, every count: Int) -> [Message] {
        let (notices, context) = (message.notification.notices, message.notification.context)
        return stride(from: 0, to: notices.count, by: count).map { start in
            var part = message
            part.notification.notices = Array(notices[start...].prefix(count))
            // One firing alert is enough to keep the status of a webhook true.
            part.notification.context = Array((context + notices).lazy.filter { !$0.isResolved }.prefix(1)).filter {
                !part.notification.notices.contains($0)
            }
            part.notification.omitted += notices.count + context.count - part.notification.notices.count - part.notification.context.count
            return part
        }
    }

    /// Returns nil if relabeling leaves nothing to send.
    func request(_ message: Message) -> ReceiverRequest? {
        let chat = ChatMessage(message.notification.notices, isBrief: message.isBrief)
        var request = ReceiverRequest(tenant: message.tenant, body: [])
        switch channel.receiver.kind {
        case .chat(.slack): request.body = chat.slack
        case .chat(.discord): request.body = chat.discord
        case .chat(.mattermost): request.body = chat.mattermost
        case .chat(.teams): request.body = chat.teams
        case .chat(.json): request.body = WebhookBody.json(message.notification, tenant: message.tenant, externalURL: pageURL)
        case .sns(let topic):
            var form = [("Action", "Publish"), ("Version", "2010-03-31"), ("TopicArn", topic)] + chat.sns.map { ($0.name, $0.value) }
            if topic.hasSuffix(".fifo") {
                form += [("MessageGroupId", "sigyn"), ("MessageDeduplicationId", message.notification.identity)]
            }
            request.body = Array(form.map { "\($0)=\(PercentEncoding.encode($1))" }.joined(separator: "&").utf8)
            request.headers = [HTTPHeader("Content-Type", "application/x-www-form-urlencoded; charset=utf-8")]
        case .alertmanager:
            // After a long wait, a firing alert must not arrive as expired.
            let validUntil = clock.now().saturatingAdd(message.notification.validity)
            let notices = message.notification.notices.compactMap { notice -> AlertNotice? in
                guard let labels = Relabeling.apply(channel.receiver.relabeling, to: notice.labels), !labels.isEmpty else { return nil }
                var notice = notice
                (notice.labels, notice.endsAt) = (
                    labels,
                    notice.isResolved || validUntil.saturatingSubtract(notice.endsAt) < .nanosecondsPerSecond ? notice.endsAt : validUntil
                )
                return notice
            }
            if notices.isEmpty { return nil }
            (request.body, request.path) = (AlertmanagerBody.json(notices), "/api/v2/alerts")
        case .remoteWrite: return nil
        }
        return request
    }
}
