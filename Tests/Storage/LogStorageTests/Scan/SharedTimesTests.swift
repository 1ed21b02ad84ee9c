import LogModel
import TestSupport
import Testing

@testable import LogSnapshots
@testable import LogStorage

@Suite struct SharedTimesTests {
    private static func shared(_ lists: [[Timestamp]]) -> [String] {
        var found: [String] = []
        SharedTimes.forEach(lists) { parts in
            let times = Set(parts.flatMap { lists[$0.list][$0.rows] })
            found.append("\(times.sorted()): \(parts.map { "\($0.list) \($0.rows)" })")
        }
        return found
    }

    @Test func `times of several lists are found, each once and with all its rows`() {
        #expect(Self.shared([]) == [])
        #expect(Self.shared([[1, 2, 3]]) == [])
        #expect(Self.shared([[1, 2, 3], [4, 5], []]) == [])
        let wanted = [#"[2]: ["0 1..<3", "1 0..<1"]"#, #"[9]: ["0 3..<4", "1 1..<2", "2 1..<3"]"#]
        #expect(Self.shared([[1, 2, 2, 9], [2, 9], [0, 9, 9]]) == wanted)
    }

    @Test(arguments: SeededRandom.seeds(300)) func `they are those that one finds by looking everywhere`(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        let lists = (0..<Int.random(in: 1...6, using: &random)).map { _ in
            let start = Int64.random(in: 0...60, using: &random)
            return (0..<Int.random(in: 0...40, using: &random)).map { _ in start + Int64.random(in: 0...50, using: &random) }.sorted()
        }
        var wanted: [String] = []
        for time in Set(lists.joined()).sorted() {
            let parts = lists.indices.compactMap { list -> String? in
                guard let first = lists[list].firstIndex(of: time), let last = lists[list].lastIndex(of: time) else { return nil }
                return "\(list) \(first..<last + 1)"
            }
            if parts.count > 1 { wanted.append("\([time]): \(parts)") }
        }
        #expect(Self.shared(lists) == wanted, "seed \(seed)")
    }
}
