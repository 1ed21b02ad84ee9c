import LogCatalog
import LogModel
import LogWAL
import SharedCatalog
import TestSupport
import Testing

@testable import LogStorage

/// A tail stays open and complete where it can, and ends with a reason where it cannot. ``ClusterTests`` has random faults.
@Suite struct ClusterTailTests {
    private struct Scene {
        let cluster: SimulatedCluster
        let home: SimulatedServer
        let peer: SimulatedServer

        func sleep(_ seconds: Int64) { cluster.simulation.sleep(seconds * .nanosecondsPerSecond) }

        /// The tail does not poll meanwhile. It is shorter than `deadAfter`.
        func pauseHome() { cluster.simulation.pause(home.group, nanoseconds: 4 * .nanosecondsPerSecond) }

        func push(_ line: String, to server: SimulatedServer, flushes: Bool = false) throws {
            #expect(server.push(line, at: 1, stream: 0))
            if flushes { try server.store.flushBlocking() }
        }
    }

    /// Returns the lines that follow the history, and why the tail has ended.
    private static func run(_ events: (Scene) throws -> Void) -> (lines: [String], gap: String?) {
        let cluster = SimulatedCluster(seed: 3, isUnsure: false)
        var result: (lines: [String], gap: String?) = ([], nil)
        cluster.simulation.run {
            defer { cluster.killAll() }
            #expect(throws: Never.self) {
                let scene = Scene(cluster: cluster, home: try #require(cluster.begin()), peer: try #require(cluster.begin()))
                try scene.push("flushed", to: scene.peer, flushes: true)
                try scene.push("unflushed", to: scene.peer)
                var tail = try SimulatedTail(on: scene.home)
                #expect(tail.lines.sorted() == ["flushed", "unflushed"])
                scene.sleep(3)
                try events(scene)
                scene.sleep(25)
                tail.read()
                result = (Array(tail.lines.dropFirst(2)), tail.gapReason)
            }
        }
        return result
    }

    @Test func `what a stalled peer has flushed between two polls arrives when it answers again`() {
        let (lines, gap) = Self.run { scene in
            scene.cluster.unanswering = [scene.peer.catalog.node]
            scene.pauseHome()
            try scene.push("one", to: scene.peer, flushes: true)
            scene.sleep(5)
            try scene.push("two", to: scene.home)
            scene.cluster.unanswering = []
        }
        #expect(lines.sorted() == ["one", "two"] && gap == nil, "\(lines) \(gap ?? "")")
    }

    @Test func `a peer that flushes and stays silent ends the tail`() {
        let (_, gap) = Self.run { scene in
            scene.cluster.unanswering = [scene.peer.catalog.node]
            scene.pauseHome()
            try scene.push("one", to: scene.peer, flushes: true)
        }
        #expect(gap == "node 2 does not respond")
    }

    @Test func `a peer that has forgotten what it flushed ends the tail`() {
        let (_, gap) = Self.run { scene in
            scene.pauseHome()
            for number in 0..<10 { try scene.push("line \(number)", to: scene.peer, flushes: true) }
        }
        #expect(gap == TailGap.flushed(2).reason)
    }

    @Test func `a tail outlives the failover of a killed peer`() {
        let (lines, gap) = Self.run { scene in
            scene.pauseHome()
            try scene.push("one", to: scene.peer)
            scene.peer.kill()
            scene.sleep(20)
            #expect(scene.home.store.cluster.neighbours.isEmpty)
            try scene.push("two", to: scene.home)
        }
        #expect(lines == ["one", "two"] && gap == nil, "\(lines) \(gap ?? "")")
    }

    @Test(arguments: [false, true])
    func `a peer that stops ends the tail only if its last lines were not read`(isServed: Bool) {
        let (lines, gap) = Self.run { scene in
            if !isServed { scene.pauseHome() }
            try scene.push("one", to: scene.peer)
            try scene.peer.stop(servesTails: isServed)
        }
        #expect(isServed ? lines == ["one"] && gap == nil : gap == TailGap.flushed(2).reason, "\(lines) \(gap ?? "")")
    }

    @Test(arguments: [false, true])
    func `a node that joins is read from its first line`(isKilled: Bool) {
        let (lines, gap) = Self.run { scene in
            let joined = try #require(scene.cluster.begin())
            try scene.push("one", to: joined)
            if isKilled { joined.kill() }
        }
        #expect(lines == ["one"] && gap == nil, "\(lines) \(gap ?? "")")
    }

    @Test(arguments: [false, true])
    func `a node that joins and flushes unnoticed ends the tail`(leaves: Bool) {
        let (_, gap) = Self.run { scene in
            scene.cluster.simulation.pause(scene.home.group, nanoseconds: 8 * .nanosecondsPerSecond)
            let joined = try #require(scene.cluster.begin())
            try scene.push("one", to: joined, flushes: true)
            if leaves { try joined.stop() }
        }
        #expect(gap == TailGap.flushed(3).reason)
    }

    @Test func `an outage of the catalog ends the tail`() {
        let (_, gap) = Self.run { scene in
            try scene.peer.stop(servesTails: true)
            scene.home.wire.isCut = true
            scene.sleep(15)
            scene.home.kill()
        }
        #expect(gap == "the catalog is unavailable")
    }

    @Test func `a node with a local WAL must be read to its end before it leaves`() throws {
        var (catalog, cluster) = (CatalogState(), Membership())
        catalog.others = [OtherServer(node: 2, address: "", flushedLog: 7, keepsLog: true)]
        cluster.follow(catalog)
        var crashed = TailPosition(after: PeerRows(), in: cluster)
        var stopped = crashed
        stopped.cursors[0].advance(to: .endOfWAL)
        cluster.remove(2)
        #expect(throws: TailGap.self) { try crashed.follow(cluster) }
        try stopped.follow(cluster)
        #expect(stopped.cursors.isEmpty)
    }
}
