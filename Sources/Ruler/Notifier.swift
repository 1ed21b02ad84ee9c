import Delivery
import LogModel
import Logging
import Rules
import ServerConfig
import Synchronization

/// Hands notifications to the receivers' queues, and tells the working receivers about the failing ones.
public final class Notifier: Sendable {
    /// A receiver counts as failing after this many attempts, and this time.
    private static let patience = (attempts: 3, nanoseconds: 10 * Timestamp.nanosecondsPerSecond)

    /// Of all receivers, including those of recorded series.
    public let channels: [ReceiverChannel]
    let senders: [NotificationSender]
    private let config: Config
    private let clock: WallClock
    private let log: Logger
    private let silences: @Sendable (_ tenant: String) -> [Silence]
    /// By tenant and label values, the alerts about receivers and rule files.
    private let watches = Monitor<[[String]: GroupRun]>([:])

    init(
        _ receivers: [Receiver], _ config: Config, _ around: ReceiverChannel.Surroundings,
        silences: @escaping @Sendable (String) -> [Silence] = { _ in [] }
    ) throws(DiskError) {
        self.silences = silences
        (self.config, clock, log) = (config, around.clock, around.log)
        channels = receivers.map { ReceiverChannel($0, around) }
        senders = try channels.filter { $0.receiver.kind != .remoteWrite }.map { channel throws(DiskError) in
            try NotificationSender(channel, pageURL: config.pageURL, clock: around.clock)
        }
    }

    func start() {
        for channel in channels { channel.observe { [weak self, unowned channel] in self?.watch(channel, tenant: $0) } }
        for sender in senders { sender.start() }
    }

    /// Blocks for at most about this time, while what waits is sent.
    func stop(within nanoseconds: Int64) {
        let end = clock.monotonic() + nanoseconds
        for sender in senders { sender.queue.stop(within: nanoseconds) }
        for sender in senders { sender.queue.waitUntilFinished(nanoseconds: max(0, end - clock.monotonic())) }
    }

    func audience(of tenant: String) -> Audience {
        var audience = Audience()
        (audience.resendDelay, audience.chatResendDelay) = (config.ruler.resendDelay, config.ruler.chatResendDelay)
        audience.externalLabels = config.ruler.externalLabelSet
        (audience.links.externalURL, audience.links.pageURL) = (config.ruler.externalBase, config.pageURL)
        (audience.links.datasource, audience.links.tenant) = (config.ruler.datasourceUID, config.authEnabled ? tenant : nil)
        for receiver in senders.map(\.channel.receiver) where receiver.isFor(tenant) {
            if receiver.kind == .alertmanager {
                audience.alertmanagers.append(receiver.name)
            } else {
                audience.chats.append(
                    Audience.Chat(name: receiver.name, wantsResolved: receiver.wantsResolved, wantsContext: receiver.kind == .chat(.json)))
            }
        }
        return audience
    }

    /// - Parameter completion: called when the receiver needs it no more.
    func send(_ message: NotificationSender.Message, to name: String, completion: (@Sendable () -> Void)? = nil) {
        guard let sender = senders.first(where: { $0.channel.receiver.name == name && $0.channel.receiver.isFor(message.tenant) }) else {
            unknown.add(1, ordering: .relaxed)
            log.error(
                "a notification is lost: its receiver is not configured any more",
                metadata: ["receiver": "\(name)", "tenant": "\(message.tenant)"])
            completion?()
            return
        }
        sender.add(message) { _ in completion?() }
    }

    /// The notifications whose receiver has been removed.
    let unknown = Atomic(0)

    private func watch(_ channel: ReceiverChannel, tenant: String) {
        let (name, now) = (channel.receiver.name, clock.now())
        let failure = channel.status.failure(of: tenant)
        if let failure, failure.attempts < Self.patience.attempts || now - failure.since < Self.patience.nanoseconds { return }
        var audience = audience(of: tenant)
        audience.chats.removeAll { $0.name == name }
        audience.alertmanagers.removeAll { $0 == name }
        // People depend on the others, whereas recorded series can wait.
        audience.isUrgent = channel.receiver.kind != .remoteWrite
        let labels = Labels([Label("alertname", "SigynReceiverFailing"), Label("receiver", name)])
        watch(labels, summary: failure.map { "Cannot send to \(name): \($0.reason)" }, tenant: tenant, audience)
    }

    /// - Parameter error: nil: the file is valid or gone.
    func watchRuleFile(_ namespace: String, tenant: String, error: String?) {
        let labels = Labels([Label("alertname", "SigynRuleFileInvalid"), Label("namespace", namespace)])
        watch(labels, summary: error.map { "Invalid rule file: \($0.cut(to: 1000))" }, tenant: tenant, audience(of: tenant))
    }

    private func watch(_ labels: Labels, summary: String?, tenant: String, _ audience: Audience) {
        var audience = audience
        let now = clock.now()
        // Repeats would pile up for one that fails as well.
        audience.alertmanagers.removeAll { name in channels.contains { $0.receiver.name == name && $0.status.failure(of: tenant) != nil } }
        let notifications = watches.withLock { watches -> [Notification] in
            let key = [tenant] + labels.pairs.map(\.value)
            guard var run = watches[key] ?? (summary == nil ? nil : GroupRun(empty: "")) else { return [] }
            defer { watches[key] = summary == nil ? nil : run }
            run.watch(labels, summary: summary, since: now, at: now)
            return run.notifications(for: audience, at: now, interval: 60 * .nanosecondsPerSecond, silences: silences(tenant))
        }
        for notification in notifications {
            for name in notification.receivers {
                send(NotificationSender.Message(tenant: tenant, lane: tenant, notification: notification), to: name)
            }
        }
    }

    /// Makes one attempt to send a test notification, past the queue. Blocks. Returns nil if the tenant has no such receiver.
    public func test(_ name: String, tenant: String) -> ReceiverResponse? {
        guard let channel = channels.first(where: { $0.receiver.name == name && $0.receiver.isFor(tenant) }) else { return nil }
        guard let sender = senders.first(where: { $0.channel === channel }) else {
            return channel.post(RemoteWriter.Request(tenant: tenant, body: WriteRequestBody.snappy([])).http)
        }
        var notice = AlertNotice(
            labels: Labels(config.ruler.externalLabelSet.pairs.filter { $0.name != "alertname" } + [Label("alertname", "SigynTest")]),
            annotations: [Label("summary", "This is a test notification from Sigyn.")], value: 1, startsAt: clock.now(),
            endsAt: clock.now() + 300 * .nanosecondsPerSecond, isResolved: false)
        notice.link = config.pageURL
        let message = NotificationSender.Message(tenant: tenant, lane: "", notification: Notification(receivers: [name], notices: [notice]))
        return sender.request(message).map(channel.post)
            ?? ReceiverResponse(kind: .rejected, reason: "alert_relabel_configs drop the test alert")
    }
}
