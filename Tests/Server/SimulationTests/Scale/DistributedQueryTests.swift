import LogAnalysis
import LogCatalog
import LogEngine
import LogModel
import LogQL
import PlainSearch
import Synchronization
import TestSupport
import Testing

@testable import LogScan
@testable import LogSnapshots
@testable import LogStorage
@testable import LogWAL
@testable import SigynServer
@testable import TenantData

/// Random pushes, repeats, flushes and merges on three nodes. A query that asks peers only for what it needs, and gives them shares, must
/// return what it returns when one node reads everything.
@Suite(.slow) struct DistributedQueryTests {
    private static let engine = QueryEngine(threads: 2)
    private static let second = Timestamp.nanosecondsPerSecond
    private static let queries = [
        #"{s=~".+"}"#, #"{s="1"}"#, #"{s=~"[0-3]"} |= "error""#, #"{s=~".+"} != "error" |~ "took=1\\d""#, #"{s!="2",s=~".+"} | trace="7""#,
        #"{s=~".+"} | logfmt | took > 20 | line_format "{{.level}}""#, #"count_over_time({s=~".+"}[7s])"#,
        #"sum(bytes_over_time({s=~"[1-4]"}[10s] offset 3s))"#, #"sum by (trace) (count_over_time({s=~".+"}[5s]))"#,
        #"sum by (level) (rate({s=~".+"} | logfmt [10s]))"#, #"quantile_over_time(0.9, {s=~".+"} | logfmt | unwrap took [20s]) by (level)"#,
        #"sum(count_over_time({s="1"} |= "error" [9s])) / sum(count_over_time({s=~".+"}[9s]))"#, #"absent_over_time({s="3"}[2s])"#,
        #"max_over_time({s=~".+"} | logfmt | unwrap took [6s]) by (s)"#,
        #"avg_over_time({s=~".+"} | logfmt | unwrap took [6s]) by (level)"#,
        #"topk(2, sum by (took) (sum_over_time({s=~".+"} | logfmt | label_format n=took | unwrap n [30s])))"#,
        #"{s=~".+"} | logfmt | sort took desc, level"#, #"{s=~".+"} | logfmt | distinct took, level != "error""#,
        #"{s="1"} | logfmt | took in ({s="2"} |= "error" | logfmt)"#, #"{s=~".+"} | logfmt | took in ({s="0"} | logfmt) | sort took"#,
        #"sum(count_over_time({s="1"} | logfmt | took in ({s="2"} |= "error" | logfmt) [9s])) / sum(rate({s=~".+"} | distinct s [9s]))"#,
        #"approx_count_distinct(took, {s=~".+"} | logfmt [12s]) by (level)"#,
        #"first_over_time({s=~".+"} | logfmt | unwrap took [8s]) by (s) - last_over_time({s=~".+"} | logfmt | unwrap took [8s]) by (s)"#,
        #"round(stddev_over_time({s=~".+"} | logfmt | unwrap took [9s]) by (level), 0.0001234)"#,
    ]

    private enum Peer: CaseIterable { case responds, fails, sendsGarbage, hangs }

    private final class Nodes: Sendable {
        let stores = Mutex<[UInt64: LogStore]>([:])
        let sharesOnPeers = Atomic(0)

        subscript(node: UInt64) -> LogStore? { stores.withLock { $0[node] } }
    }

    private static func fill(_ members: [SimulatedStore], _ random: inout SeededRandom) async throws {
        var sent: [(stream: String, rows: [(Int64, String)], metadata: [Int: [Label]])] = []
        for _ in 0..<60 {
            let member = members[Int.random(in: members.indices, using: &random)]
            if sent.isEmpty || !random.oneIn(5) {
                let start = Int64.random(in: 0...90, using: &random)
                let rows = (0..<Int.random(in: 1...30, using: &random)).map { _ in
                    let line = "level=\(random.oneIn(4) ? "error" : "info") took=\(Int.random(in: 0...40, using: &random))"
                    return ((start + Int64.random(in: 0...9, using: &random)) * second, line + (random.oneIn(2) ? "" : " \(random.next())"))
                }
                sent.append(("\(Int.random(in: 0...5, using: &random))", rows, random.oneIn(3) ? [0: [Label("trace", "7")]] : [:]))
            } else {
                sent.swapAt(Int.random(in: sent.indices, using: &random), sent.count - 1)
            }
            try await member.push(sent[sent.count - 1].rows, stream: sent[sent.count - 1].stream, metadata: sent[sent.count - 1].metadata)
            if random.oneIn(4) { try await member.flush() }
            if random.oneIn(15) {
                try member.store.cluster.readCatalog()
                _ = try member.merge()
            }
        }
    }

    private static func plan(_ text: String, _ random: inout SeededRandom) throws -> QueryPlan {
        let (start, end) = (Int64.random(in: 0...40, using: &random) * second, Int64.random(in: 50...110, using: &random) * second)
        switch try Query(parsing: text) {
        case .log(let query):
            let (limit, direction) = (
                [1, 7, 100, 5000][Int.random(in: 0...3, using: &random)], random.oneIn(2) ? LogDirection.forward : .backward
            )
            return try QueryPlan(LogQueryRequest(query: query, time: TimeRange(start: start, end: end), limit: limit, direction: direction))
        case .metric(let query):
            if random.oneIn(3) { return try QueryPlan(InstantQueryRequest(query: query, time: end)) }
            return try QueryPlan(MetricQueryRequest(query: query, start: start, end: end, step: 5 * second))
        }
    }

    private static func data(_ store: LogStore, _ demand: RowDemand) throws -> QueryData {
        let peers = store.cluster.catchUp(tenant: "t", demand: demand)
        if let failure = peers.failure { throw failure }
        let stored = store.snapshot(tenant: "t", peers: peers)
        return QueryData(tenants: [QueryData.Tenant(name: "t", stored: stored, restriction: .none, tombstones: [])])
    }

    private static func run(_ bytes: [UInt8], on store: LogStore?, as peer: Peer) async -> [UInt8]? {
        if peer == .hangs { await hangUntilCancelled() }
        guard let store, peer == .responds || peer == .sendsGarbage else { return nil }
        do {
            let request = try ShareRequest(bytes)
            var result = try await engine.runShare(request.task, over: request.data(in: store).snapshot)
            if peer == .sendsGarbage { result[result.count / 2] ^= 1 }
            return result
        } catch {
            Issue.record(error)
            return nil
        }
    }

    @Test(arguments: ["level", "bucket(took), time(7s)"]) func `peers take shares of stats`(groups: String) async throws {
        var random = SeededRandom(seed: 1)
        let (cluster, nodes) = (ManualCluster(time: TestClock(100 * Self.second)), Nodes())
        let members = try (0..<3).map { _ in try cluster.join { nodes[$0] } }
        nodes.stores.withLock { [stores = members.map(\.store)] in
            $0 = Dictionary(uniqueKeysWithValues: stores.map { ($0.cluster.node, $0) })
        }
        defer { nodes.stores.withLock { $0 = [:] } }
        try await Self.fill(members, &random)
        let text = #"{s=~".+"} | stats count(took>9), p90(took), avg(trace), dc(took) by \#(groups) | compare 9s"#
        let (logQL, clause, _) = try #require(StatsSearch(text)).translated(hasServiceNames: false)
        let time = TimeRange(start: 10 * Self.second, end: 95 * Self.second)
        let request = try StatsRequest(QueryService.logQuery(logQL), clause: clause, time: time, step: nil, plain: false)
        let home = members[0].store
        let data = try Self.data(home, .everything)
        let distributor = ClusterDistributor(
            data, home: home.cluster.node, peers: home.cluster.neighbours.map(\.node), bytesMin: 0,
            patience: Int64(Loopback.patienceSeconds) * Self.second, send: { await Self.run($0, on: nodes[$1], as: .responds) },
            finished: { if $0 { nodes.sharesOnPeers.add(1, ordering: .relaxed) } })
        let alone = try await Self.engine.runStats(request, over: data.snapshot).0
        let shared = try await Self.engine.runStats(request, over: data.snapshot, distributor: distributor).0
        #expect(!alone.rows.isEmpty && "\(shared.rows)" == "\(alone.rows)")
        let sharesOnPeers = nodes.sharesOnPeers.load(ordering: .relaxed)
        #expect(sharesOnPeers >= 8)
    }

    @Test(arguments: SeededRandom.seeds(20, byDefault: [1, 2])) func `selected and distributed results equal those of one node`(
        seed: UInt64
    ) async throws {
        var random = SeededRandom(seed: seed)
        // At this time the queries are about the present, so subscriptions are kept.
        let (cluster, nodes) = (ManualCluster(time: TestClock(100 * Self.second)), Nodes())
        let members = try (0..<3).map { _ in try cluster.join { nodes[$0] } }
        nodes.stores.withLock { [stores = members.map(\.store)] in
            $0 = Dictionary(uniqueKeysWithValues: stores.map { ($0.cluster.node, $0) })
        }
        defer { nodes.stores.withLock { $0 = [:] } }
        for _ in 0..<2 {
            try await Self.fill(members, &random)
            for text in Self.queries {
                let (home, plan) = (members[0].store, try Self.plan(text, &random))
                let data = try Self.data(home, plan.rowDemand)
                let expected = try await Self.engine.run(plan, over: Self.data(home, .everything).snapshot).0
                let peer = random.oneIn(3) ? Peer.allCases[Int.random(in: 0...3, using: &random)] : .responds
                let distributor = ClusterDistributor(
                    data, home: home.cluster.node, peers: home.cluster.neighbours.map(\.node), bytesMin: 0,
                    patience: peer == .hangs ? 0 : Int64(Loopback.patienceSeconds) * Self.second,
                    send: { await Self.run($0, on: nodes[$1], as: $1 == home.cluster.node + 1 ? peer : .responds) },
                    finished: { if $0 { nodes.sharesOnPeers.add(1, ordering: .relaxed) } })
                let result = try await Self.engine.run(plan, over: data.snapshot, distributor: distributor).0
                #expect("\(result)" == "\(expected)", "seed \(seed), \(peer): \(text)")
            }
        }
        let sharesOnPeers = nodes.sharesOnPeers.load(ordering: .relaxed)
        #expect(sharesOnPeers > Self.queries.count)
    }

    @Test func `a cluster moves the window of an instant count`() async throws {
        let hour = 3600 * Self.second
        let (cluster, nodes) = (ManualCluster(time: TestClock(9 * hour)), Nodes())
        let members = try (0..<2).map { _ in try cluster.join { nodes[$0] } }
        nodes.stores.withLock { [stores = members.map(\.store)] in
            $0 = Dictionary(uniqueKeysWithValues: stores.map { ($0.cluster.node, $0) })
        }
        defer { nodes.stores.withLock { $0 = [:] } }
        for stream in 0..<8 {
            let rows = (0..<108).map { (Int64($0) * 300 * Self.second, $0 % 4 == 0 ? "" : "user=u\($0 % 5)") }
            try await members[stream % 2].push(rows, stream: "\(stream)")
            try await members[stream % 2].flush()
        }
        guard case .metric(let query) = try Query(parsing: #"sum by (user) (count_over_time({s=~".+"} | logfmt [7h]))"#) else {
            throw UnexpectedCase()
        }
        let engine = QueryEngine(pool: WorkerPool(threads: 2), parallelism: 2, parts: KeptParts(bytesMax: 1 << 20, rowsMin: 0))
        let home = members[0].store
        // Learning of the old segments of a peer invalidates the cache.
        _ = try Self.data(home, .everything)
        var rowsRead: [Int] = []
        // The second request makes the panes.
        for time in [8 * hour, 8 * hour + 1, 8 * hour + 601 * Self.second] {
            let plan = try QueryPlan(InstantQueryRequest(query: query, time: time))
            let data = try Self.data(home, plan.rowDemand)
            let distributor = ClusterDistributor(
                data, home: home.cluster.node, peers: home.cluster.neighbours.map(\.node), bytesMin: 0,
                patience: Int64(Loopback.patienceSeconds) * Self.second,
                send: { await Self.run($0, on: nodes[$1], as: .responds) },
                finished: { if $0 { nodes.sharesOnPeers.add(1, ordering: .relaxed) } })
            let (result, statistics) = try await engine.run(plan, over: data.snapshot, distributor: distributor)
            let expected = try await Self.engine.run(plan, over: data.snapshot).0
            #expect("\(result)" == "\(expected)")
            rowsRead.append(statistics.linesAfterFilters)
        }
        let sharesOnPeers = nodes.sharesOnPeers.load(ordering: .relaxed)
        #expect(sharesOnPeers > 0 && rowsRead[2] < rowsRead[0] / 5, "\(rowsRead)")
    }

    @Test func `all nodes order unflushed entries of one timestamp alike`() async throws {
        let cluster = ManualCluster()
        let members = try (0..<3).map { _ in try cluster.join() }
        for (number, member) in members.enumerated() { try await member.push([(5, "n=\(number)")]) }
        let plan = try QueryPlan(LogQueryRequest(query: LogQuery(matchers: [Matcher("s", .equal, "a")]), time: .all, limit: 2))
        var results = Set<String>()
        for member in members {
            results.insert("\(try await Self.engine.run(plan, over: Self.data(member.store, plan.rowDemand).snapshot).0)")
        }
        #expect(results.count == 1)
    }

    @Test func `a peer sends only the entries that a query needs, and each once`() async throws {
        let peer = try ManualCluster().join()
        func sent(_ text: String, limit: Int = 1000, after place: LogPlace = LogPlace(after: 0)) throws -> (rows: Int, end: LogPlace) {
            guard case .log(let query) = try Query(parsing: text) else { throw UnexpectedCase() }
            let demand = try QueryPlan(LogQueryRequest(query: query, time: TimeRange(start: 10, end: 1000), limit: limit)).rowDemand
            let excerpt = try peer.store.cluster.rows(for: RowRequest(tenant: "t", demand: demand, after: place))
            return (try excerpt.pieces.flatMap { try WALReplay.records($0.record) }.reduce(0) { $0 + $1.entries.count }, excerpt.end)
        }
        for (stream, tenant) in [("a", "t"), ("b", "t"), ("a", "other")] {
            try await peer.push((0..<100).map { (Int64($0), $0 % 10 == 0 ? "error" : "fine") }, stream: stream, tenant: tenant)
        }
        let first = try sent(#"{s="a"}"#)
        #expect(first.rows == 90)
        #expect(try sent(#"{s="a"} |= "error""#).rows == 9)
        #expect(try sent(#"{s="a"}"#, limit: 5).rows == 5)
        try await peer.push([(500, "new")])
        #expect(try sent(#"{s="a"}"#, after: first.end).rows == 1)
    }
}
