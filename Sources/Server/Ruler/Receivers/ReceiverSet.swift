import Delivery
import LogModel

/// The queues of the configured receivers, and of those that a reload has removed.
struct ReceiverSet: Sendable {
    /// One receiver's queue.
    enum Member: Sendable {
        case sender(NotificationSender)
        case writer(RemoteWriter)
        case heartbeat(HeartbeatSender)

        var sender: NotificationSender? { if case .sender(let sender) = self { sender } else { nil } }
        var writer: RemoteWriter? { if case .writer(let writer) = self { writer } else { nil } }
        var heartbeat: HeartbeatSender? { if case .heartbeat(let heartbeat) = self { heartbeat } else { nil } }

        var channel: ReceiverChannel {
            switch self {
            case .sender(let sender): sender.channel
            case .writer(let writer): writer.channel
            case .heartbeat(let heartbeat): heartbeat.channel
            }
        }

        func start() {
            sender?.start()
            writer?.start()
            heartbeat?.start()
        }
    }

    /// The time for which a removed receiver still gets what was waiting for it.
    static let drainTime: Int64 = 15 * 60 * .nanosecondsPerSecond

    private(set) var active: [Member] = []
    private(set) var removed: [Member] = []

    /// Gives each receiver the queue of its predecessor, or a new one. Changes nothing if it throws.
    ///
    /// - Returns: the new members, which have not been started.
    mutating func replace(
        with receivers: [Receiver], at now: Int64, make: (Receiver) throws(DiskError) -> Member
    ) throws(DiskError) -> [Member] {
        var unused = active + removed
        var found = [Member?](repeating: nil, count: receivers.count)
        for succession in Succession.allCases {
            for (place, receiver) in receivers.enumerated() where found[place] == nil {
                guard let old = unused.firstIndex(where: { succession.holds(from: $0.channel.receiver, to: receiver) }) else { continue }
                found[place] = unused.remove(at: old)
            }
        }
        var added: [Member] = []
        for (place, receiver) in receivers.enumerated() where found[place] == nil {
            let member = try make(receiver)
            found[place] = member
            added.append(member)
        }
        (active, removed) = (found.compactMap(\.self), unused)
        for (member, receiver) in zip(active, receivers) { member.channel.configure(receiver) }
        for member in removed { member.channel.expire(at: now + Self.drainTime) }
        return added
    }

    /// Ends the removed receivers whose time is over. A sender first drops its messages, so that their groups forget them.
    mutating func prune() {
        let ended = removed.filter { $0.channel.isExpired && ($0.sender?.queue.bytes ?? 0) == 0 }
        removed.removeAll { member in ended.contains { $0.channel === member.channel } }
        for member in ended {
            member.sender?.queue.stop(within: 0)
            member.writer?.queue.stop(within: 0)
            member.heartbeat?.stop()
        }
    }
}

/// The reasons for which a receiver inherits a queue, the strongest first.
private enum Succession: CaseIterable {
    /// A default name such as `chat-2` moves to another receiver when an entry is inserted, so it counts only with the same destination.
    case sameReceiver
    case sameDestination
    case sameName

    func holds(from old: Receiver, to new: Receiver) -> Bool {
        if old.kind.isHeartbeat != new.kind.isHeartbeat { return false }
        if old.hasDiskQueue || new.hasDiskQueue { return old.kind == new.kind && old.queuePath == new.queuePath }
        // A tenant's waiting notifications must not reach a receiver that is not for it.
        guard new.tenants.isEmpty || !old.tenants.isEmpty && old.tenants.allSatisfy(new.isFor) else { return false }
        let isSameDestination = old.kind == new.kind && old.url == new.url
        switch self {
        case .sameReceiver: return old.name == new.name && (new.isNamed || isSameDestination)
        case .sameDestination: return isSameDestination
        case .sameName: return old.name == new.name
        }
    }
}
