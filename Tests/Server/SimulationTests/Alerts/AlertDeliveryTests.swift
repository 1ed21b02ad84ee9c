import Delivery
import LogCatalog
import LogModel
import Logging
import LokiAPI
import TestSupport
import Testing

@testable import Ruler
@testable import Rules
@testable import ServerConfig
@testable import SigynServer

/// Alerts fire and resolve at random while receivers hang, reject and throttle, the catalog fails, receivers are reloaded, and the node that
/// has the groups is stopped, killed or replaced. Every receiver must get every change of state, in order.
private final class AlertWorld: @unchecked Sendable {
    // Sendable: threads of a simulation run one at a time.
    private static let second = Timestamp.nanosecondsPerSecond
    private static let (steps, groupCount, hosts) = (200, 3, 3)
    static let receivers = [("healthy", Receiver.Kind.chat(.json)), ("hook", .chat(.json)), ("manager", .alertmanager)]

    private final class Node: @unchecked Sendable {
        var isDead = false
        var isOwner = true
        var groups: [GroupState] = []
        var stop: () -> Void = {}
        var notifier: Notifier?
    }

    private let simulation: Simulation
    private let start: Timestamp
    /// By step, group and host.
    private var truth: [[[Bool]]] = []
    private var records: [CatalogRecord.Key: CatalogRecord] = [:]
    var memories: [RuleGroupRecord.Key: String] = [:]
    private var isCatalogDown = false
    private var moods: [String: Int] = [:]
    private var throttledUntil: [String: Timestamp] = [:]
    private var nodes: [Node] = []
    private var disturbed: [Timestamp] = []
    /// By receiver and alert, the distinct changes in the order of their first arrival; by receiver and change, the time of that.
    private(set) var heard: [[String]: [String]] = [:]
    private var arrivals: [[String]: Timestamp] = [:]
    private var lastHeard: [[String]: String] = [:]
    private(set) var faults: [String] = []
    private(set) var selfAlerts = 0

    init(seed: UInt64) {
        simulation = Simulation(seed: seed)
        start = simulation.now
        var now = [[Bool]](repeating: [Bool](repeating: false, count: Self.hosts), count: Self.groupCount)
        for step in 0..<Self.steps + 200 {
            now = now.map { $0.map { step < Self.steps && $0 != simulation.oneIn(12) } }
            truth.append(now)
        }
    }

    private func time(_ step: Int) -> Timestamp { start + Int64(step) * Self.second }

    private func respond(_ name: String, _ request: ReceiverRequest, from node: Node) -> ReceiverResponse {
        if node.isDead { return ReceiverResponse(kind: .failed) }
        if simulation.now < throttledUntil["\(name) \(ObjectIdentifier(node))"] ?? 0 { faults.append("\(name): Retry-After was ignored") }
        let mood = moods[name] ?? 0
        // A slow receiver acts on a request late, even if its sender has gone meanwhile.
        if mood == 6 { simulation.sleep(Int64(simulation.int(in: 1...9)) * Self.second) }
        if mood <= 1 || mood == 6 { record(request, at: name) }
        simulation.sleep(mood == 1 || mood == 2 ? 10 * Self.second : 5_000_000)
        switch mood {
        case 0, 6: return ReceiverResponse(kind: .accepted, status: 200)
        case 1, 2: return ReceiverResponse(kind: .failed, reason: "timeout")
        case 3: return ReceiverResponse(kind: name == "hook" ? .rejected : .failed, status: name == "hook" ? 400 : 403, reason: "no")
        case 4: return ReceiverResponse(kind: .failed, status: 404, reason: "not found")
        default:
            throttledUntil["\(name) \(ObjectIdentifier(node))"] = simulation.now + 20 * Self.second
            return ReceiverResponse(kind: .limited, status: 429, reason: "slow down", retryAfterSeconds: 20)
        }
    }

    private func record(_ request: ReceiverRequest, at name: String) {
        let json = try? JSONValue(parsing: request.body)
        for alert in json?["alerts"]?.array ?? json?.array ?? [] {
            guard let host = alert["labels"]?["host"]?.string, let rule = alert["labels"]?["alertname"]?.string else {
                if name == "healthy" { selfAlerts += 1 }
                continue
            }
            let (starts, ends) = (alert["startsAt"]?.string ?? "", alert["endsAt"]?.string ?? "")
            func step(_ text: String) -> Int64? {
                TimeText.rfc3339(text).map { ($0 - start) / Self.second }
            }
            let isResolved = alert["status"].map { $0 == .text("resolved") } ?? (step(ends) ?? 0 <= (simulation.now - start) / Self.second)
            let change = isResolved ? "-\(step(ends) ?? -1)" : "+\(step(starts) ?? -1)"
            lastHeard[[name, rule, host]] = change
            guard arrivals[[name, rule, host, change]] == nil else { continue }
            arrivals[[name, rule, host, change]] = simulation.now
            heard[[name, rule, host], default: []].append(change)
        }
    }

    private func boot() throws {
        let (node, log) = (Node(), Logger(label: "test") { _ in SwiftLogNoOpLogHandler() })
        let around = ReceiverChannel.Surroundings(
            clock: simulation.clock, log: log, random: { Double(self.simulation.int(in: 0...99)) / 100 },
            connect: { receiver in { self.respond(receiver.name, $0, from: node) } })
        let notifier = try Notifier(Self.receivers.map { Receiver(name: $0, kind: $1, url: .text(Secret(""))) }, Config(), around)
        let writer = RuleStateWriter([], interval: 5 * Self.second, log: log) { change throws(CatalogError) in
            self.simulation.sleep(20_000_000)
            if node.isDead || self.isCatalogDown { throw CatalogError(.unavailable, "down") }
            self.memories.merge(change.remembering) { $1 }
            change.records.apply(to: &self.records)
        }
        notifier.start()
        node.notifier = notifier
        for number in 0..<Self.groupCount {
            var group = RuleGroup(name: "g\(number)")
            group.rules = [Rule(.alert, "A\(number)", "vector(1)")]
            let key = RuleGroupRecord.Key(tenant: "t", namespace: "n", name: group.name)
            let state = GroupState(
                try GroupRun(group), key, notifier: notifier, writer: writer, clock: simulation.clock, refreshOwner: {},
                isOurs: { node.isOwner })
            if let memory = memories[key] { try state.restore(memory) }
            state.acquire()
            node.groups.append(state)
        }
        let number = UInt64(nodes.count + 1)
        let monitor = SelfAlertMonitor(
            SelfAlertMonitor.Dependencies(
                notifier: notifier, writer: writer,
                work: { node.isOwner ? SharedWork(node: number, living: [number]) : nil }, refreshWork: {}, file: nil, authEnabled: true,
                clock: simulation.clock, log: log))
        monitor.follow(records.mapValues(\.body))
        monitor.start { SelfAlertSources(groups: node.groups, channels: notifier.channels) }
        node.stop = {
            monitor.stop()
            notifier.stop(within: Self.second)
            writer.stop()
        }
        nodes.append(node)
    }

    /// Evaluates the steps that the node has not evaluated yet.
    private func evaluate(through step: Int) {
        for (number, group) in (nodes.last?.groups ?? []).enumerated() {
            let first = group.run.lastTime.map { Int(($0 - start) / Self.second) + 1 } ?? 0
            for at in stride(from: first, through: step, by: 1) {
                var draft = group.begin()
                let found = (0..<Self.hosts).filter { truth[at][number][$0] }.map { host in
                    Alert(
                        labels: Labels([Label("alertname", "A\(number)"), Label("host", "\(host)")]), annotations: [], value: 1,
                        activeAt: time(at))
                }
                draft.run.rules[0].kind.book.take(found, at: time(at), pendingTime: 0, keepFiringTime: 0)
                (draft.run.rules[0].outcome, draft.run.lastTime) = (RuleRun.Outcome(), time(at))
                draft.notifications = group.planner(at: time(at), interval: Self.second).plan(&draft.run)
                group.commit(draft)
            }
        }
    }

    private func disturb() throws {
        for name in ["hook", "manager"] where simulation.oneIn(15) { moods[name] = max(0, simulation.int(in: -2...6)) }
        if simulation.oneIn(isCatalogDown ? 5 : 60) { isCatalogDown.toggle() }
        if simulation.oneIn(10), let notifier = nodes.last?.notifier {
            // As when the file is read while it is being written.
            let all = notifier.channels.map(\.receiver)
            _ = try notifier.replace(with: Array(all.prefix(simulation.int(in: 0...all.count))))
            simulation.sleep(50_000_000)
            if try !notifier.replace(with: all).isEmpty { faults.append("a reload has replaced a queue") }
        }
        guard simulation.oneIn(25), let node = nodes.last else { return }
        let fate = simulation.int(in: 0...2)
        (node.isDead, node.isOwner) = (fate == 0, fate != 1)
        disturbed.append(simulation.now)
        // One that has lost its groups keeps running.
        if fate != 1 {
            node.stop()
            node.isDead = true
            simulation.sleep(Int64(simulation.int(in: 0...8)) * Self.second)
        }
        try boot()
    }

    func run() {
        simulation.run {
            do {
                try boot()
                while case let step = Int((simulation.now - start) / Self.second), step < truth.count {
                    evaluate(through: step)
                    simulation.sleep(Int64(simulation.int(in: 1...900)) * 1_000_000)
                    if step < Self.steps { try disturb() } else { (moods, isCatalogDown) = ([:], false) }
                    simulation.sleep(Self.second - (simulation.now - start) % Self.second)
                }
            } catch { faults.append("\(error)") }
            if nodes.last?.groups.contains(where: { $0.outbox.hasDurable }) != false {
                faults.append("notifications are left")
            }
            for node in nodes {
                node.stop()
                node.stop = {}
            }
        }
        for group in 0..<Self.groupCount { for host in 0..<Self.hosts { check(group, host) } }
    }

    private func check(_ group: Int, _ host: Int) {
        let steps = truth.indices.filter { truth[$0][group][host] != ($0 > 0 && truth[$0 - 1][group][host]) }
        let changes = steps.map { (truth[$0][group][host] ? "+" : "-") + "\($0)" }
        for (name, _) in Self.receivers {
            let key = [name, "A\(group)", "\(host)"]
            if heard[key] ?? [] != changes || lastHeard[key] != changes.last {
                faults.append("\(key): \(heard[key] ?? []) instead of \(changes)")
            }
        }
        // At most the wait for a failing catalog.
        for (step, change) in zip(steps, changes) where !disturbed.contains(where: { abs($0 - time(step)) < 25 * Self.second }) {
            let delay = (arrivals[["healthy", "A\(group)", "\(host)", change]] ?? .max) - time(step)
            if delay > 2_500_000_000 { faults.append("the healthy receiver has waited \(delay) ns for \(change)") }
        }
    }
}

@Suite(.slow) struct AlertDeliveryTests {
    @Test(arguments: SeededRandom.seeds(40, byDefault: [1, 2])) func `every receiver gets every change of state, in order`(seed: UInt64)
        async
    {
        let world = AlertWorld(seed: seed)
        await withCheckedContinuation { done in
            OwnThread.start {
                world.run()
                done.resume()
            }
        }
        #expect(world.faults.isEmpty, "seed \(seed)")
        #expect(world.heard.values.joined().count > 200)
        if seed == 1 { #expect(world.selfAlerts > 0, "the healthy receiver is told of the others") }
    }
}
