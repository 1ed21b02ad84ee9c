import Delivery
import LogCatalog
import LogModel
import Logging
import ObjectStores
import TestSupport
import Testing

@testable import Ruler
@testable import Rules
@testable import ServerConfig

/// Nodes with rule groups over one catalog, a webhook that records its messages, and a second one that may fail.
private final class SelfAlertWorld: @unchecked Sendable {
    // Sendable: threads of a simulation run one at a time.
    private static let second = Timestamp.nanosecondsPerSecond

    private final class Node: @unchecked Sendable {
        var number: UInt64 = 0
        var isDead = false
        var groups: [GroupState] = []
        var follow: () -> Void = {}
        var stop: () -> Void = {}
    }

    let simulation = Simulation(seed: 1)
    var groupCount = 1
    var intervalSeconds = 1
    /// By group, why its rule fails.
    var errors: [Int: String] = [:]
    var isCatalogDown = false
    var isOtherReceiverDown = false
    var areAllReceiversDown = false
    var isFileInvalid = false
    var pollInterval: Int64 = 0
    var serverProblem: String?
    var records: [CatalogRecord.Key: CatalogRecord] = [:]
    var memories: [RuleGroupRecord.Key: String] = [:]
    /// Such as `+SigynRuleFailing 3`: the state, the name and the number of alerts that have changed.
    private(set) var messages: [String] = []
    private(set) var labels: Set<Labels> = []
    /// Whether the last check has allowed a heartbeat.
    private(set) var isHealthy = false
    private var firing: Set<Labels> = []
    private var nodes: [Int: Node] = [:]
    private var folders: [Int: TemporaryFolder] = [:]
    private var lastNumber: UInt64 = 0
    private var step = 0

    private func work(of node: Node) -> SharedWork? {
        node.isDead ? nil : SharedWork(node: node.number, living: nodes.values.map(\.number))
    }

    private func receive(_ request: ReceiverRequest) {
        guard let json = try? JSONValue(parsing: request.body) else { return messages.append("invalid JSON") }
        var changes: [String: Int] = [:]
        for alert in json["alerts"]?.array ?? [] {
            let own = Labels((alert["labels"]?.object ?? []).map { Label($0.name, $0.value.string ?? "") })
            let isFiring = alert["status"]?.string == "firing"
            let isChange = isFiring ? firing.insert(own).inserted : firing.remove(own) != nil
            if isChange { changes[(isFiring ? "+" : "-") + (own["alertname"] ?? ""), default: 0] += 1 }
            labels.insert(own)
        }
        messages.append(changes.map { "\($0.key) \($0.value)" }.sorted().joined(separator: ", "))
    }

    /// Starts a node with a new number on the disk `place`.
    func start(_ place: Int) throws {
        let node = Node()
        lastNumber += 1
        node.number = lastNumber
        nodes[place] = node
        let folder = folders[place] ?? TemporaryFolder()
        folders[place] = folder
        let log = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
        let clock = simulation.clock
        let around = ReceiverChannel.Surroundings(
            clock: clock, log: log, random: { 0.5 },
            connect: { receiver in
                { request in
                    if node.isDead || receiver.name == "other" && self.isOtherReceiverDown { return ReceiverResponse(kind: .failed) }
                    if self.areAllReceiversDown { return ReceiverResponse(kind: .failed) }
                    if receiver.name == "hook" { self.receive(request) }
                    return ReceiverResponse(kind: .accepted, status: 200)
                }
            })
        let receivers = ["hook", "other"].map { Receiver(name: $0, kind: .chat(.json), url: .text(Secret(""))) }
        let notifier = try Notifier(receivers, Config(), around)
        let writer = RuleStateWriter([], interval: 5 * Self.second, log: log) { change throws(CatalogError) in
            if node.isDead || self.isCatalogDown { throw CatalogError(.unavailable, "down") }
            for (key, text) in change.remembering { self.memories[key] = text.isEmpty ? nil : text }
            change.records.apply(to: &self.records)
        }
        let monitor = SelfAlertMonitor(
            SelfAlertMonitor.Dependencies(
                notifier: notifier, writer: writer, work: { self.work(of: node) }, refreshWork: {},
                file: SelfAlertFile(disk: SystemDisk(), directory: folder.path, log: log), authEnabled: false, clock: clock, log: log))
        node.groups = try (0..<groupCount).map { number in
            var group = RuleGroup(name: "g\(number)")
            group.rules = [Rule(.alert, "A", "vector(1)")]
            return GroupState(
                try GroupRun(group), RuleGroupRecord.Key(tenant: "fake", namespace: "n", name: group.name), notifier: notifier,
                writer: writer, clock: clock, isOurs: { self.work(of: node)?.isOurs("g\(number)") == true })
        }
        node.follow = {
            for group in node.groups where !group.checkOwned() {
                #expect(throws: Never.self) { try self.memories[group.key].map(group.restore) }
                if group.isOurs() { group.acquire() }
            }
            monitor.follow(self.records.mapValues(\.body))
        }
        node.stop = {
            monitor.stop()
            notifier.stop(within: Self.second)
            writer.stop()
        }
        notifier.start()
        node.follow()
        monitor.start {
            let file = SelfAlertSources.InvalidFile(tenant: "fake", namespace: "f.yaml", error: "invalid")
            let sources = SelfAlertSources(
                groups: node.groups, invalidFiles: self.isFileInvalid ? [file] : [], pollInterval: self.pollInterval,
                channels: notifier.channels,
                server: [self.serverProblem].compactMap(\.self).map { summary in
                    let labels = Labels([Label("alertname", "SigynServerProblem")])
                    return ServerCondition(SelfAlertCondition(labels, summary: summary, state: .due, since: clock.now()))
                })
            self.isHealthy = sources.isHealthy
            return sources
        }
    }

    func kill(_ place: Int) {
        guard let node = nodes.removeValue(forKey: place) else { return }
        node.isDead = true
        node.stop()
        node.stop = {}
        node.follow = {}
    }

    /// Lets time pass, and returns the messages that arrive in it.
    @discardableResult
    func advance(seconds: Int) -> [String] {
        let before = messages.count
        for _ in 0..<seconds {
            step += 1
            for (_, node) in nodes.sorted(by: { $0.key < $1.key }) {
                if !isCatalogDown { node.follow() }
                for (number, group) in node.groups.enumerated() where group.checkOwned() && (step + 2 * number) % intervalSeconds == 0 {
                    evaluate(group, error: isCatalogDown ? "no response to request \(group.key.name)" : errors[number])
                }
            }
            simulation.sleep(Self.second)
        }
        return Array(messages[before...])
    }

    private func evaluate(_ group: GroupState, error: String?) {
        var draft = group.begin()
        draft.run.lastTime = simulation.now
        var failure = error.map { RuleRun.Failure($0) }
        failure?.isUnavailable = isCatalogDown
        draft.run.rules[0].outcome = RuleRun.Outcome(startedAt: simulation.now, failure: failure)
        draft.run.watchRules(namespace: "n", at: simulation.now, interval: Int64(intervalSeconds) * Self.second)
        group.commit(draft)
    }

    /// Runs `body` on a simulated clock, and returns the lists of messages that it has collected.
    static func run(_ body: @escaping @Sendable (SelfAlertWorld) throws -> [[String]]) async -> [[String]] {
        await withCheckedContinuation { done in
            OwnThread.start {
                let world = SelfAlertWorld()
                var result: [[String]] = []
                world.simulation.run {
                    do { result = try body(world) } catch { result = [["\(error)"]] }
                    for place in Array(world.nodes.keys) { world.kill(place) }
                }
                done.resume(returning: result)
            }
        }
    }
}

@Suite struct SelfAlertTests {
    @Test(.slow, arguments: [(1, 1), (3, 5)])
    func `an outage of the catalog costs each node one message, and its end another`(nodes: Int, interval: Int) async {
        let seen = await SelfAlertWorld.run { world in
            (world.groupCount, world.intervalSeconds) = (28, interval)
            for place in 0..<nodes { try world.start(place) }
            world.advance(seconds: 10)
            world.isCatalogDown = true
            let during = world.advance(seconds: 30)
            world.isCatalogDown = false
            return [during, world.advance(seconds: 15), world.advance(seconds: 70), world.labels.map(\.description)]
        }
        for (messages, prefix) in zip(seen, ["+SigynRuleFailing ", "-SigynRuleFailing "]) {
            #expect(messages.count == nodes)
            #expect(messages.reduce(0) { $0 + (Int($1.trimmingPrefix(prefix)) ?? 0) } == 28, "\(messages)")
        }
        #expect(seen.dropFirst(2).first == [])
        #expect(
            seen.last?.contains(#"{alertname="SigynRuleFailing", namespace="n", rule="A", rule_group="g27", severity="warning"}"#) == true)
    }

    @Test func `groups that fail a minute apart share one message`() async {
        let seen = await SelfAlertWorld.run { world in
            (world.groupCount, world.intervalSeconds) = (28, 60)
            try world.start(0)
            world.isCatalogDown = true
            let during = world.advance(seconds: 300)
            world.isCatalogDown = false
            return [during, world.advance(seconds: 65)]
        }
        #expect(seen == [["+SigynRuleFailing 28"], ["-SigynRuleFailing 28"]])
    }

    @Test func `each cause has its own message, and a recovery does not wait long for others`() async {
        let seen = await SelfAlertWorld.run { world in
            world.groupCount = 3
            try world.start(0)
            world.errors = [0: "exceeded limit of 5 with 7 series", 1: "exceeded limit of 10 with 12 series", 2: "pipeline error"]
            let first = world.advance(seconds: 5).sorted()
            world.errors[0] = nil
            return [first, world.advance(seconds: 55), world.advance(seconds: 10)]
        }
        #expect(seen == [["+SigynRuleFailing 1", "+SigynRuleFailing 2"], [], ["-SigynRuleFailing 1"]])
    }

    @Test func `rules that begin to fail one by one are collected`() async {
        let seen = await SelfAlertWorld.run { world in
            world.groupCount = 6
            try world.start(0)
            let during = (0..<6).flatMap { number in
                world.errors[number] = "pipeline error"
                return world.advance(seconds: 6)
            }
            return [during, world.advance(seconds: 40)]
        }
        #expect(seen == [["+SigynRuleFailing 1"], ["+SigynRuleFailing 5"]])
    }

    @Test(arguments: [20, 120]) func `a cause that keeps returning resolves only twice`(pause: Int) async {
        let seen = await SelfAlertWorld.run { world in
            world.groupCount = 0
            try world.start(0)
            for _ in 0..<3 {
                world.serverProblem = "full"
                world.advance(seconds: 10)
                world.serverProblem = nil
                world.advance(seconds: pause)
            }
            return [world.messages, world.advance(seconds: 300 + pause / 2)]
        }
        #expect(seen == [["+SigynServerProblem 1", "-SigynServerProblem 1", "+SigynServerProblem 1"], ["-SigynServerProblem 1"]])
    }

    @Test func `a file is reported if it stays invalid, and each correction resolves it at once`() async {
        let seen = await SelfAlertWorld.run { world in
            world.pollInterval = 10 * .nanosecondsPerSecond
            try world.start(0)
            return [11, 20, 20].map { seconds in
                world.isFileInvalid = true
                let during = world.advance(seconds: seconds)
                world.isFileInvalid = false
                return during + world.advance(seconds: 5)
            }
        }
        let reported = ["+SigynRuleFileInvalid 1", "-SigynRuleFileInvalid 1"]
        #expect(seen == [[], reported, reported])
    }

    @Test(arguments: [10, 55]) func `a chat that fails briefly is not reported`(seconds: Int) async {
        let seen = await SelfAlertWorld.run { world in
            try world.start(0)
            (world.isOtherReceiverDown, world.serverProblem) = (true, "full")
            world.advance(seconds: seconds)
            world.isOtherReceiverDown = false
            world.advance(seconds: 120)
            return [world.messages]
        }
        #expect(seen == [["+SigynServerProblem 1"]])
    }

    @Test func `the heartbeat stops for lasting failures of the server or of all receivers`() async {
        let seen = await SelfAlertWorld.run { world in
            func state(after seconds: Int) -> [String] {
                world.advance(seconds: seconds)
                return [world.isHealthy ? "sent" : "stopped"]
            }
            world.intervalSeconds = 10
            try world.start(0)
            world.isCatalogDown = true
            let ofServer = state(after: 15) + state(after: 25)
            world.isCatalogDown = false
            world.errors[0] = "pipeline error"
            let ofRule = state(after: 60)
            (world.areAllReceiversDown, world.serverProblem) = (true, "full")
            return [ofServer, ofRule, state(after: 30) + state(after: 70)]
        }
        #expect(seen == [["sent", "stopped"], ["sent"], ["sent", "stopped"]])
    }

    enum Problem: String, CaseIterable {
        case rule = "SigynRuleFailing"
        case file = "SigynRuleFileInvalid"
        case server = "SigynServerProblem"
    }

    /// The node that has announced the problem is gone before it ends. Place 1 is a node with another disk.
    @Test(arguments: Problem.allCases, [0, 1]) func `an alert outlives its node, and is resolved once`(problem: Problem, place: Int) async {
        let seen = await SelfAlertWorld.run { world in
            func set(_ isPresent: Bool) {
                world.errors[0] = problem == .rule && isPresent ? "pipeline error" : nil
                world.isFileInvalid = problem == .file && isPresent
                world.serverProblem = problem == .server && isPresent ? "full" : nil
            }
            world.groupCount = problem == .rule ? 1 : 0
            try world.start(0)
            set(true)
            let first = world.advance(seconds: 10)
            world.kill(0)
            try world.start(place)
            let second = world.advance(seconds: 30)
            world.kill(place)
            set(false)
            try world.start(2)
            return [first, second, world.advance(seconds: 10)]
        }
        #expect(seen == [["+\(problem.rawValue) 1"], [], ["-\(problem.rawValue) 1"]])
    }

    @Test func `a failing receiver stays reported across a restart, until it recovers`() async {
        let seen = await SelfAlertWorld.run { world in
            try world.start(0)
            (world.isOtherReceiverDown, world.serverProblem) = (true, "full")
            let first = world.advance(seconds: 100)
            world.kill(0)
            try world.start(1)
            let second = world.advance(seconds: 60)
            world.isOtherReceiverDown = false
            return [first, second, world.advance(seconds: 45)]
        }
        #expect(seen == [["+SigynServerProblem 1", "+SigynReceiverFailing 1"], [], ["-SigynReceiverFailing 1"]])
    }

    @Test func `an alert that the catalog never stored is resolved after a restart`() async {
        let seen = await SelfAlertWorld.run { world in
            try world.start(0)
            world.isCatalogDown = true
            let first = world.advance(seconds: 15)
            world.kill(0)
            world.isCatalogDown = false
            try world.start(0)
            return [first, world.advance(seconds: 20)]
        }
        #expect(seen == [["+SigynRuleFailing 1"], ["-SigynRuleFailing 1"]])
    }

    @Test(.slow) func `groups move to new nodes while they fail, and nothing stays in the catalog`() async {
        let seen = await SelfAlertWorld.run { world in
            world.groupCount = 8
            try world.start(0)
            for number in 0..<8 { world.errors[number] = "pipeline error" }
            let first = world.advance(seconds: 10)
            for place in 1...2 { try world.start(place) }
            let second = world.advance(seconds: 20)
            world.errors = [:]
            let third = world.advance(seconds: 10)
            world.intervalSeconds = 300
            return [first, second, third, world.advance(seconds: 920), world.records.keys.map(\.id)]
        }
        #expect(seen == [["+SigynRuleFailing 8"], [], ["-SigynRuleFailing 8"], [], []])
    }

    @Test func `a cluster reports what all nodes see once, without any rule`() async {
        let seen = await SelfAlertWorld.run { world in
            world.groupCount = 0
            for place in 0..<3 { try world.start(place) }
            (world.serverProblem, world.isFileInvalid) = ("full", true)
            let first = world.advance(seconds: 20).sorted()
            (world.serverProblem, world.isFileInvalid) = (nil, false)
            return [first, world.advance(seconds: 20).sorted()]
        }
        #expect(seen == [["+SigynRuleFileInvalid 1", "+SigynServerProblem 1"], ["-SigynRuleFileInvalid 1", "-SigynServerProblem 1"]])
    }
}
