import Glibc
import LogModel
import LogScan
import LogSnapshots
import LogStorage
import TestSupport
import Testing

/// Several stores over one catalog, as servers are: what one of them has acknowledged is in every answer of each, once, whatever happens to them.
///
/// With `SWIFT_DETERMINISTIC_HASHING=1` a seed does the same in each process.
@Suite(.slow) struct ClusterTests {
    /// `SIGYN_TEST_SEEDS=1000` sets the number of seeds, `SIGYN_TEST_SEEDS=1,417` also the first one.
    private static var seeds: [UInt64] {
        let given = getenv("SIGYN_TEST_SEEDS").map { String(cString: $0).split(separator: ",").compactMap { Int($0) } } ?? []
        guard let count = given.first else {
            // The variants repeat after six seeds.
            return SeededRandom.seeds(getenv("SIGYN_TEST_LONG") != nil ? 10_000 : 200, byDefault: Array(1...12))
        }
        let first = given.dropFirst().first ?? 1
        return (first..<first + count).map { UInt64($0) }
    }

    /// On a thread of its own, so that the tests beside it go on.
    private static func run(_ cluster: SimulatedCluster) async {
        await withCheckedContinuation { done in
            OwnThread.start {
                cluster.run()
                done.resume()
            }
        }
    }

    @Test(arguments: seeds)
    func `what one has acknowledged is in every answer, once, whatever happens`(seed: UInt64) async {
        let cluster = SimulatedCluster(seed: seed, seconds: 12)
        await Self.run(cluster)
        #expect(cluster.faults.isEmpty, "seed \(seed)")
        #expect(cluster.counts["acknowledged"] ?? 0 > 0 && cluster.counts["answered"] ?? 0 > 0, "seed \(seed): \(cluster.counts)")
    }

    @Test(arguments: Array(seeds.prefix(max(1, seeds.count / 100))))
    func `age rules and a redaction change only their lines, in every copy`(seed: UInt64) async {
        let cluster = SimulatedCluster(seed: seed, seconds: 12, hasRewrites: true)
        await Self.run(cluster)
        #expect(cluster.faults.isEmpty, "seed \(seed)")
        #expect(cluster.counts["masked"] != nil, "seed \(seed): \(cluster.counts)")
    }

    /// A rule for sleeping nodes can take a hundred seeds to show, and the others at most a few.
    private static let disabledRules = ClusterRule.allCases.filter {
        SeededRandom.isThorough || !$0.protectsSleepers
    }

    @Test(arguments: disabledRules)
    func `without any one of the rules answers are wrong`(rule: ClusterRule) async {
        for seed in 1...5000 as ClosedRange<UInt64> {
            let cluster = SimulatedCluster(seed: seed, seconds: 30, without: rule)
            await Self.run(cluster)
            if !cluster.faults.isEmpty { return }
        }
        Issue.record("nobody needs \(rule)")
    }

    @Test func `the model has lines that arrive while a delete request is being processed`() async {
        for seed in 1...200 as ClosedRange<UInt64> {
            let cluster = SimulatedCluster(seed: seed, seconds: 12)
            await Self.run(cluster)
            if cluster.counts["late lines"] != nil && cluster.counts["erasures checked"] != nil { return }
        }
        Issue.record("no run has both a late line and a processed request")
    }

    @Test func `an erasure reaches a node that has just joined`() {
        let cluster = SimulatedCluster(seed: 1, isUnsure: false)
        var unflushed: [Int] = []
        cluster.simulation.run {
            guard let first = cluster.begin() else { return }
            #expect(throws: Never.self) { try first.delete(word: "secret", id: "request") }
            guard let second = cluster.begin() else { return first.kill() }
            #expect(second.push("public", at: 1, stream: 0))
            unflushed.append(second.store.metrics.headEntries)
            first.store.cluster.share(among: [])
            first.work(cluster)
            unflushed.append(second.store.metrics.headEntries)
            first.kill()
            second.kill()
        }
        #expect(unflushed == [1, 0])
    }
}
