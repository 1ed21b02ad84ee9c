import Delivery
import LogModel
import Logging
import Rules
import Synchronization
import Testing

@testable import Ruler
@testable import ServerConfig

/// Receivers are replaced while one notification waits for each.
@Suite struct ReceiverReloadTests {
    private final class World: Sendable {
        let now = Atomic<Int64>(0)
        /// The host that got a notification, and the host that it was queued for.
        let sent = Mutex<[String]>([])
        let completed = Atomic(0)
    }

    private let world = World()

    private func receivers(_ entries: String) throws -> [Receiver] { try ReceiversFile(name: "r").read("webhooks: [\(entries)]").receivers }

    private func queued(for entries: String) throws -> Notifier {
        let around = ReceiverChannel.Surroundings(
            clock: WallClock { [world] in world.now.load(ordering: .relaxed) },
            log: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() },
            connect: { [world] receiver in
                { request in
                    let origin = (try? JSONValue(parsing: request.body))?["groupLabels"]?["alertname"]?.string ?? ""
                    world.sent.withLock { $0.append("\(origin)>\((try? receiver.url.read()) ?? "")") }
                    return ReceiverResponse(kind: .accepted)
                }
            })
        let notifier = try Notifier(try receivers(entries), Config(), around)
        for receiver in try receivers(entries) {
            let labels = Labels([Label("alertname", try receiver.url.read())])
            let notice = AlertNotice(labels: labels, annotations: [], value: 1, startsAt: 0, endsAt: 0, isResolved: false)
            let notification = Notification(receivers: [receiver.name], notices: [notice])
            notifier.send(NotificationSender.Message(tenant: "t", lane: "", notification: notification), to: receiver.name) { [world] in
                world.completed.add(1, ordering: .relaxed)
            }
        }
        return notifier
    }

    private func drain(_ senders: [NotificationSender]) -> [String] {
        for sender in senders {
            sender.queue.stop(within: .max)
            sender.start()
            sender.queue.waitUntilFinished()
        }
        let completed = world.completed.load(ordering: .relaxed)
        #expect(completed == senders.count)
        return world.sent.withLock { $0 }
    }

    @Test(arguments: [
        ("{url: a}, {url: b}", "{url: c}, {url: a}, {url: b}", ["a>a", "b>b"]),
        ("{url: a}, {url: b}", "{url: b}", ["a>a", "b>b"]),
        ("{url: a}, {url: b}", "{url: a}, {url: c}", ["a>a", "b>c"]),
        ("{name: x, url: a}, {name: y, url: b}", "{name: x, url: b}, {name: y, url: a}", ["a>b", "b>a"]),
        ("{name: x, url: a}", "{name: y, url: a}", ["a>a"]),
        ("{name: x, url: a}", "{name: x, url: b, tenants: [other]}", ["a>a"]),
        ("{name: x, url: a}", "", ["a>a"]),
    ])
    func `what waits is sent once, to its receiver's successor`(before: String, after: String, expected: [String]) throws {
        let notifier = try queued(for: before)
        let senders = notifier.senders
        _ = try notifier.replace(with: try receivers(after))
        #expect(notifier.channels.map(\.receiver.name) == (try receivers(after).map(\.name)))
        #expect(drain(senders) == expected)
    }

    @Test(arguments: [false, true]) func `a removed receiver's notifications are counted as lost, unless it returns`(returns: Bool) throws {
        let notifier = try queued(for: "{url: a}")
        let senders = notifier.senders
        _ = try notifier.replace(with: [])
        if returns { #expect(try notifier.replace(with: try receivers("{url: a}")).isEmpty) }
        world.now.store(ReceiverSet.drainTime, ordering: .relaxed)
        notifier.prune()
        #expect(drain(senders) == (returns ? ["a>a"] : []))
        let lost = notifier.unknown.load(ordering: .relaxed)
        #expect(lost == (returns ? 0 : 1))
    }
}
