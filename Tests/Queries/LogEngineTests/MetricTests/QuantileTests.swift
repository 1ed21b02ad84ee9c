import LogModel
import LogQL
import TestSupport
import Testing

@testable import LogEngine

@Suite struct QuantileTests {
    private static let second = Timestamp.nanosecondsPerSecond

    @Test(arguments: SeededRandom.seeds(30))
    func `the k-th of a sliding multiset is that of a sorted array`(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        let all = (0..<Int.random(in: 1...80, using: &random)).map { _ in
            random.oneIn(10)
                ? [Double.nan, .infinity, -.infinity, 0].randomElement(using: &random)! : Double(Int.random(in: -9...9, using: &random))
        }.sorted(by: WindowRanks.isBefore)
        var ranks = WindowRanks(sorted: all)
        var held = [Int](repeating: 0, count: all.count)
        for _ in 0..<200 {
            let place = Int.random(in: all.indices, using: &random)
            if held[place] > 0 && random.oneIn(2) {
                ranks.add(-1, at: place)
                held[place] -= 1
            } else {
                ranks.add(2, at: place)
                held[place] += 2
            }
            let sorted = held.indices.flatMap { [Double](repeating: all[$0], count: held[$0]) }
            #expect(ranks.total == sorted.count)
            let wrong = sorted.indices.first { ranks.value($0) != sorted[$0] && !(ranks.value($0).isNaN && sorted[$0].isNaN) }
            #expect(wrong == nil)
        }
    }

    @Test(arguments: SeededRandom.seeds(60))
    func `compacted samples stay within 1 %, in any order of merges`(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        var exact: [Double] = []
        var all = QuantileSamples()
        for _ in 0..<Int.random(in: 1...5, using: &random) {
            let values = (0..<Int.random(in: 1...100, using: &random)).map { _ in
                Double(Int.random(in: -1000...1000, using: &random)) * [1e-6, 1, 1e9].randomElement(using: &random)!
            }
            exact += values
            var part = QuantileSamples()
            values.map { Sample(group: 0, pane: 0, value: $0) }.withUnsafeBufferPointer { part.add($0) }
            if random.oneIn(2) { part.compact() }
            all.merge(part)
        }
        all.compact()
        let near = zip(all.values, all.weights).flatMap { [Double](repeating: $0, count: $1) }.sorted()
        #expect(near == exact.map(QuantileSamples.bucketValue).sorted())
        for (a, b) in zip(exact.sorted(), near) { #expect(abs(a - b) <= abs(a) * QuantileSamples.error * 1.001) }
    }

    /// Where one of two workers does it all, it keeps the samples of both.
    @Test(.slow, arguments: [(1 << 20, 1), (1 << 20 + 1, 1), (1 << 20 + 1 << 17 + 1, 1), (1 << 20 + 1 << 17, 2)])
    func `a query keeps 2^20 samples a thread as they are, of more it keeps values within 1 %`(count: Int, threads: Int) async throws {
        var snapshot = LineSnapshot(labels: Labels([Label("app", "a")]), start: 1)
        var text = ""
        for number in 0..<count { text += "v=" + String(number) + "\n" }
        snapshot.append(lines: Array(text.utf8))
        guard case .metric(let query) = try Query(parsing: #"quantile_over_time(0.5, {app="a"} | logfmt | unwrap v [1h])"#) else {
            throw UnexpectedCase()
        }
        var limits = QueryLimits()
        (limits.aloneMax, limits.timeout) = (.seconds(86_400), 0)
        let engine = QueryEngine(pool: EngineHarness.pool, parallelism: threads, limits: limits)
        let request = InstantQueryRequest(query: query, time: Int64(count))
        guard case .vector(let samples) = try await engine.runInstant(request, over: snapshot).0 else { throw UnexpectedCase() }
        let value = try #require(samples.first?.value)
        let exact = Double(count - 1) / 2
        #expect(value == (count <= threads << 20 ? exact : QuantileSamples.bucketValue(exact)))
    }

    @Test func `samples that do not fit the query memory are put together instead of rejected`() async throws {
        let count = 200_000
        var snapshot = LineSnapshot(labels: Labels([Label("app", "a")]), start: 1)
        snapshot.append(lines: (0..<count).flatMap { Array("v=\($0 % 1000)\n".utf8) })
        guard case .metric(let query) = try Query(parsing: #"quantile_over_time(0.9, {app="a"} | logfmt | unwrap v [1h])"#) else {
            throw UnexpectedCase()
        }
        var limits = QueryLimits()
        limits.memoryBytes = count * QuantileSamples.sampleBytes / 2
        let request = InstantQueryRequest(query: query, time: Int64(count))
        guard case .vector(let samples) = try await EngineHarness.engine(limits).runInstant(request, over: snapshot).0 else {
            throw UnexpectedCase()
        }
        #expect(abs(try #require(samples.first?.value) / 899 - 1) <= 1.1 * QuantileSamples.error)
    }

    @Test func `special values stand for themselves`() {
        for value: Double in [0, -0.0, Double.infinity, -Double.infinity] { #expect(QuantileSamples.bucketValue(value) == value) }
        #expect(QuantileSamples.bucketValue(.nan).isNaN)
        for value in [1e300, -1e300, 1e-299, 4.2] { #expect(abs(QuantileSamples.bucketValue(value) - value) <= abs(value) * 0.0101) }
    }
}
