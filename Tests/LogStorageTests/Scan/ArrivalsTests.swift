import LogModel
import TestSupport
import Testing

@testable import LogScan
@testable import LogStorage

@Suite struct ArrivalsTests {
    private static let second: Int64 = 1_000_000_000

    @Test(arguments: SeededRandom.seeds(40)) func `what came since is never older than told, and hardly younger`(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        var arrivals = Arrivals(since: 5)
        var times: [Timestamp] = []
        for number in 0..<400 {
            let late = random.oneIn(30) ? Int64.random(in: 0...3000, using: &random) : 0
            times.append((Int64(number) - late) * Self.second)
            arrivals.add(oldest: times[number], mark: UInt64(6 + number))
        }
        for mark in 0..<5 { #expect(arrivals.oldest(since: UInt64(mark)) == .min) }
        for known in 0...times.count {
            let told = arrivals.oldest(since: UInt64(5 + known))
            guard let oldest = times[known...].min() else {
                #expect(told == .max)
                continue
            }
            #expect(told <= oldest && told > oldest - 20 * Self.second, "seed \(seed), mark \(known)")
        }
    }

    @Test func `what was known is worth nothing when more than arrivals changes`() {
        var state = Subscribers()
        let mark = state.watchArrivals(of: "t").mark
        state.noteArrival(PushedEntries([StreamBatch(labels: StoreTests.labels(1), entries: entries(at: 7))]), tenant: "t")
        #expect(state.watchArrivals(of: "t").oldest(since: mark) == 7)
        state.forgetArrivals(of: ["t"])
        #expect(state.watchArrivals(of: "t").oldest(since: mark) == .min)
        #expect(state.watchArrivals(of: "t").oldest(since: state.watchArrivals(of: "t").mark) == .max)
    }

    private func entries(at time: Timestamp) -> EntryColumns {
        var entries = EntryColumns()
        entries.append(time: time, line: "line")
        return entries
    }
}
