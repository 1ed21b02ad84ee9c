import LogModel
import TestSupport
import Testing

@testable import LogEngine

@Suite struct RunRowsTests {
    @Test(arguments: SeededRandom.seeds(30)) func `the next later row is found by leaps`(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        let times = (0..<200).map { _ in Int64.random(in: 0...60, using: &random) }.sorted()
        let some = (0..<UInt32(200)).filter { _ in random.oneIn(3) }
        for rows in [RunRows.all(10..<190), .listed(some[...])] {
            for place in 0..<rows.count {
                let time = times[rows[place]] + Int64.random(in: 0...20, using: &random)
                let expected = (place + 1..<rows.count).first { times[rows[$0]] > time } ?? rows.count
                #expect(rows.place(behind: place, later: time, times) == expected)
            }
        }
    }
}
