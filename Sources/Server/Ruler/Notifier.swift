import Delivery
import LogModel
import Logging
import Rules
import ServerConfig
import ServerSupport
import Synchronization

/// Hands notifications to the receivers' queues, and keeps these in step with the receivers file and the stored receivers.
public final class Notifier: Sendable {
    typealias WriterFactory = @Sendable (ReceiverChannel) throws(DiskError) -> RemoteWriter

    private struct Sources {
        var isRunning = false
        /// Those of the settings and the receivers file.
        var configured: [Receiver] = []
        var stored: [StoredReceiver] = []
        /// The queue of a stored receiver could not be opened.
        var needsRetry = false
    }

    private let config: Config
    private let around: ReceiverChannel.Surroundings
    private let makeWriter: WriterFactory?
    private let members = Mutex(ReceiverSet())
    /// Held during a change of the members, which blocks on the disk.
    private let sources = Mutex(Sources())
    private let file: ReloadedFile<[Receiver]>
    /// The notifications whose receiver has been removed.
    let unknown = Atomic(0)

    /// - Parameters:
    ///   - receivers: nil reads them from the settings and the receivers file.
    ///   - makeWriter: needed for receivers of recorded series.
    init(_ receivers: [Receiver]?, _ config: Config, _ around: ReceiverChannel.Surroundings, makeWriter: WriterFactory? = nil) throws {
        (self.config, self.around, self.makeWriter) = (config, around, makeWriter)
        file = try ReloadedFile("the receivers file", log: around.log) { try receivers ?? [Receiver](config.ruler) }
        _ = try replace(with: file.value)
        sources.withLock { $0.configured = file.value }
    }

    /// Of all receivers, including those of recorded series.
    public var channels: [ReceiverChannel] { members.withLock { $0.active.map(\.channel) } }
    var senders: [NotificationSender] { members.withLock { $0.active.compactMap(\.sender) } }
    var writers: [RemoteWriter] { members.withLock { $0.active.compactMap(\.writer) } }
    var now: Timestamp { around.clock.now() }
    /// Whether there are receivers of alerts, or a reload can add some.
    var canNotify: Bool { !senders.isEmpty || !config.ruler.receiversFile.isEmpty }
    /// Whether the last load of the receivers file has succeeded.
    public var isCurrent: Bool { file.health.isCurrent }

    /// Starts the queues, and allows reloads.
    func start() {
        sources.withLock { sources in
            for member in members.withLock({ $0.active }) { member.start() }
            sources.isRunning = true
            if !sources.stored.isEmpty { applyStored(&sources) }
        }
    }

    /// Blocks for at most about this time, while what waits is sent.
    func stop(within nanoseconds: Int64) {
        sources.withLock { $0.isRunning = false }
        let end = around.clock.monotonic() + nanoseconds
        let (active, removed) = members.withLock { ($0.active, $0.removed) }
        let queues = (active + removed).compactMap(\.sender?.queue)
        for member in active + removed { member.heartbeat?.stop() }
        for member in removed { member.writer?.queue.stop(within: 0) }
        for queue in queues { queue.stop(within: nanoseconds) }
        for queue in queues { queue.waitUntilFinished(nanoseconds: max(0, end - around.clock.monotonic())) }
    }

    /// Applies a changed receivers file; an invalid one changes nothing. Blocks on the disk.
    public func reload(isForced: Bool) {
        let isRunning = sources.withLock { sources in
            guard sources.isRunning else { return false }
            prune()
            if sources.needsRetry { applyStored(&sources) }
            return true
        }
        guard isRunning, !config.ruler.receiversFile.isEmpty else { return }
        // The file is read without the lock, for which readings of the catalog wait.
        let outcome = file.reload(isForced: isForced) {
            let receivers = try [Receiver](config.ruler, replacing: file.value)
            try sources.withLock { try apply(configured: receivers, &$0) }
            receivers.warnOfMistakes(around.log)
            return receivers
        }
        if outcome == .loaded { around.log.info("reloaded the receivers file", metadata: ["receivers": "\(channels.count)"]) }
    }

    /// Whether the settings or the receivers file have this name. It hides a stored receiver of the same name.
    func isConfigured(_ name: String) -> Bool { file.value.contains { $0.isPart(of: name) } }

    /// Blocks on the disk.
    func setStored(_ stored: [StoredReceiver]) {
        sources.withLock { sources in
            if sources.stored.map(\.revision) == stored.map(\.revision) { return }
            sources.stored = stored
            applyStored(&sources)
        }
    }

    private func applyStored(_ sources: inout Sources) {
        do throws(DiskError) { try apply(configured: sources.configured, &sources) } catch {
            sources.needsRetry = true
            around.log.error("cannot apply the stored receivers, retrying", metadata: ["error": "\(error)"])
        }
    }

    private func apply(configured: [Receiver], _ sources: inout Sources) throws(DiskError) {
        guard sources.isRunning else { return }
        var stored: [Receiver] = []
        for entry in sources.stored {
            if configured.contains(where: { $0.isPart(of: entry.name) }) {
                around.log.warning(
                    "a stored receiver is not in use: the configuration has one of the same name", metadata: ["receiver": "\(entry.name)"])
            } else {
                stored += entry.receiver.perRecipient
            }
        }
        do throws(DiskError) {
            for member in try replace(with: configured + stored) { member.start() }
            sources.needsRetry = false
        } catch {
            // A queue of series that cannot be opened must not keep a pager out.
            let open = writers.map(\.channel.receiver.queuePath)
            stored.removeAll { $0.hasDiskQueue && !open.contains($0.queuePath) }
            for member in try replace(with: configured + stored) { member.start() }
            if !sources.needsRetry { around.log.error("cannot open a stored receiver's queue, retrying", metadata: ["error": "\(error)"]) }
            sources.needsRetry = true
        }
        sources.configured = configured
    }

    /// Returns the new members, which have not been started. Calls must not overlap.
    func replace(with receivers: [Receiver]) throws(DiskError) -> [ReceiverSet.Member] {
        var changed = members.withLock { $0 }
        let added = try changed.replace(with: receivers, at: around.clock.monotonic()) { receiver throws(DiskError) in
            let channel = ReceiverChannel(receiver, around)
            if receiver.kind.isHeartbeat { return .heartbeat(HeartbeatSender(channel, clock: around.clock)) }
            if receiver.hasDiskQueue, let makeWriter { return .writer(try makeWriter(channel)) }
            return .sender(try NotificationSender(channel, pageURL: config.pageURL, clock: around.clock))
        }
        members.withLock { $0 = changed }
        return added
    }

    /// Lets the heartbeats be sent for a moment.
    func confirmHealth() { for member in members.withLock({ $0.active }) { member.heartbeat?.confirmHealth() } }

    /// Forgets the removed receivers whose time is over.
    func prune() { members.withLock { $0.prune() } }

    func routes(of tenant: String) -> AlertRoutes {
        var routes = AlertRoutes()
        (routes.resendDelay, routes.directResendDelay) = (config.ruler.resendDelay, config.ruler.chatResendDelay)
        routes.externalLabels = config.ruler.externalLabelSet
        (routes.links.externalURL, routes.links.pageURL) = (config.ruler.externalBase, config.pageURL)
        (routes.links.datasource, routes.links.tenant) = (config.ruler.datasourceUID, config.authEnabled ? tenant : nil)
        for receiver in senders.map(\.channel.receiver) where receiver.isFor(tenant) {
            if !receiver.route.takesAll { routes.byName[receiver.name] = receiver.route }
            if receiver.kind == .alertmanager {
                routes.alertmanagers.append(receiver.name)
            } else {
                var direct = DirectReceiver(
                    name: receiver.name, wantsResolved: receiver.wantsResolved, wantsContext: receiver.kind.isWebhook)
                direct.hasIncidents = receiver.kind.hasIncidents
                direct.groupBy = receiver.groupBy
                routes.direct.append(direct)
            }
        }
        return routes
    }

    /// - Parameter completion: called when the receiver needs it no more.
    func send(_ message: NotificationSender.Message, to name: String, completion: (@Sendable () -> Void)? = nil) {
        // An evaluation may have planned it just before a reload removed its receiver.
        let sender = members.withLock { $0.active + $0.removed }.compactMap(\.sender).first {
            $0.channel.receiver.name == name && $0.channel.receiver.isFor(message.tenant) && !$0.channel.isExpired
        }
        guard let sender else {
            lose(message, of: name)
            completion?()
            return
        }
        var message = message
        message.onExpiry = { [self, lost = message] in lose(lost, of: name) }
        sender.add(message) { _ in completion?() }
    }

    private func lose(_ message: NotificationSender.Message, of name: String) {
        unknown.add(1, ordering: .relaxed)
        around.log.error(
            "a notification is lost: its receiver is not configured any more",
            metadata: ["receiver": "\(name)", "tenant": "\(message.tenant)"])
    }

    /// Makes one attempt to send a test notification, past the queue. Blocks. Returns nil if the tenant has no such receiver.
    ///
    /// - Parameter tenant: nil: any that the receiver serves.
    func test(_ name: String, tenant: String?) -> ReceiverResponse? {
        let endpoints = channels.map(\.endpoint).filter { $0.receiver.isPart(of: name) && tenant.map($0.receiver.isFor) != false }
        var last: ReceiverResponse?
        for endpoint in endpoints {
            var response = test(endpoint, tenant: tenant ?? endpoint.receiver.tenants.first ?? TenantHeader.withoutAuthentication)
            if endpoint.receiver.name != name { response.reason = "\(endpoint.receiver.name): \(response.reason)" }
            guard response.kind == .accepted else { return response }
            last = response
        }
        return last
    }

    private func test(_ endpoint: ReceiverChannel.Endpoint, tenant: String) -> ReceiverResponse {
        let name = endpoint.receiver.name
        if endpoint.receiver.kind.isHeartbeat { return endpoint.post(HeartbeatSender.request) }
        if endpoint.receiver.hasDiskQueue {
            return endpoint.post(RemoteWriter.Request(tenant: tenant, body: WriteRequestBody.snappy([])).http)
        }
        let now = self.now
        var notice = AlertNotice(
            labels: Labels(config.ruler.externalLabelSet.pairs.filter { $0.name != "alertname" } + [Label("alertname", "SigynTest")]),
            annotations: [Label("summary", "This is a test notification from Sigyn.")], value: 1, startsAt: now,
            endsAt: now + 300 * .nanosecondsPerSecond, isResolved: false)
        notice.link = config.pageURL
        let message = NotificationSender.Message(tenant: tenant, lane: "", notification: Notification(receivers: [name], notices: [notice]))
        return endpoint.receiver.request(message, pageURL: config.pageURL, at: now).map(endpoint.send)
            ?? ReceiverResponse(kind: .rejected, reason: "alert_relabel_configs drop the test alert")
    }
}
