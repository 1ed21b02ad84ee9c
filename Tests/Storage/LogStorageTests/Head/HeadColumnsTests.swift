import LogModel
import TestSupport
import Testing

@testable import LogHead
@testable import LogStorage

@Suite struct HeadColumnsTests {
    @Test(arguments: SeededRandom.seeds(60)) func `entries come out sorted, ties as they came, copies once`(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        let labels = Labels([Label("a", "b")])
        let other = Labels([Label("a", "c")])
        var head = HeadColumns()
        var pushed: [Row] = []
        for _ in 0..<Int.random(in: 1...8, using: &random) {
            let entries = EntrySamples.random(
                &random, rows: Int.random(in: 1...30, using: &random), ascending: random.chance(0.5),
                times: 0...(random.chance(0.5) ? 10 : 100_000))
            head.append(PushedEntries([StreamBatch(labels: labels, entries: entries)]))
            if random.chance(0.5) { head.append(PushedEntries([StreamBatch(labels: other, entries: entries)])) }
            pushed += try entries.rows(labels)
            if random.chance(0.3) {
                head.append(PushedEntries([StreamBatch(labels: labels, entries: entries)]))
                pushed += try entries.rows(labels)
            }
        }
        var seen = Set<Row>()
        let distinct = pushed.filter { seen.insert($0).inserted }
        let expected = distinct.enumerated().sorted { ($0.element.time, $0.offset) < ($1.element.time, $1.offset) }.map(\.element)
        var sorted = EntryColumns()
        head.appendSorted(0, to: &sorted)
        #expect(try sorted.rows(labels) == expected)
        #expect(head.streams[0].rows == pushed.count)
    }
}
