import LogCatalog
import LogModel
import Logging
import PeerClient
import ServerConfig
import SharedCatalog

/// The part of ``Doctor`` that calls the nodes of a cluster at their addresses, as a peer would. Blocks.
struct PeerDiagnosis {
    /// A new connection needs a TLS handshake, and nobody is waiting for a query.
    private static let timeoutMin: Int64 = 3 * .nanosecondsPerSecond

    private(set) var findings: [Doctor.Finding] = []

    init(_ config: Config, catalog: JournalCatalog, clock: WallClock) throws {
        let nodes = try catalog.load().others.filter { !$0.isFenced }
        if nodes.isEmpty { return }
        let key = try ClusterKey(existingIn: config.prefixBytes())
        let log = Logger(label: "doctor") { _ in SwiftLogNoOpLogHandler() }
        let client = ClusterClient(key: { key }, clock: clock, timeout: max(config.cluster.headTimeout, Self.timeoutMin), log: log)
        let before = try catalog.beats()
        let responses = OwnThread.map(nodes, threads: 16) { (node) throws(Never) in Result { try client.health(of: node) } }
        var responding: [OtherServer] = []
        var unreachable: [(node: OtherServer, error: any Error)] = []
        for (node, response) in zip(nodes, responses) {
            switch response {
            case .success(let report):
                responding.append(node)
                examine(node, health: Health(rawValue: report))
            case .failure(let error): unreachable.append((node, error))
            }
        }
        if unreachable.isEmpty {
            add(.fine, "all \(nodes.count) nodes respond at their cluster.address")
            return
        }
        // Only its heartbeat tells a node that runs from one that has crashed.
        OwnThread.sleep(seconds: 2 * Double(config.cluster.heartbeatInterval) / 1e9)
        let after = try catalog.beats()
        let isRunning = { (node: OtherServer) in after[node.node] != nil && after[node.node] != before[node.node] }
        for (node, error) in unreachable {
            if let offset = clockOffset(in: after[node.node], clock: clock), isRunning(node) {
                add(.wrong, "the clock of node \(node.node) differs from this machine's by \(offset) s: synchronize them with NTP")
                continue
            }
            let text = "node \(node.node) is unreachable at \(node.address) (\(error))"
            if isRunning(node) {
                add(.wrong, "\(text), although it runs: check its cluster.address and cluster.listen, and the firewall")
            } else {
                add(.warning, "\(text), and sends no heartbeat: it has probably crashed")
            }
        }
        compareAddresses(of: responding + unreachable.map(\.node).filter(isRunning))
    }

    private mutating func add(_ grade: Doctor.Finding.Grade, _ text: String) { findings.append(Doctor.Finding(grade: grade, text: text)) }

    /// Returns the seconds by which a fresh heartbeat is ahead or behind, if a node would reject requests for that.
    private func clockOffset(in heartbeat: String?, clock: WallClock) -> UInt64? {
        guard let milliseconds = heartbeat.flatMap(Heartbeat.init)?.milliseconds else { return nil }
        let seconds = (milliseconds / 1000).saturatingSubtract(clock.now() / .nanosecondsPerSecond).magnitude
        return seconds >= ClusterKey.skewMaxSeconds.magnitude ? seconds : nil
    }

    private mutating func examine(_ node: OtherServer, health: Health?) {
        guard let health, health != .healthy else { return }
        add(.wrong, "node \(node.node) at \(node.address) is unhealthy (\(health.rawValue)): see its log for the cause")
    }

    /// An address reaches one node only, so the others with that address are always among the unreachable ones.
    private mutating func compareAddresses(of running: [OtherServer]) {
        for (address, nodes) in Dictionary(grouping: running, by: \.address).sorted(by: { $0.key < $1.key }) where nodes.count > 1 {
            let numbers = nodes.map(\.node).sorted().map { "\($0)" }.joined(separator: ", ")
            add(.wrong, "the nodes \(numbers) have the same cluster.address, \(address): give each node its own, or leave it unset")
        }
    }
}
