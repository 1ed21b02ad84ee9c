import LogModel
import TestSupport
import Testing

@testable import LokiAPI

/// Entries that Loki would deduplicate or reject.
@Suite struct PreservationTests {
    @Test(arguments: SeededRandom.seeds(100)) func `equal entries of a push move apart, and no other entry moves`(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        var entries = EntryColumns()
        for _ in 0..<40 {
            let metadata = Bool.random(using: &random) ? [Label("a", "b")] : []
            entries.append(time: .random(in: 0..<25, using: &random), line: Bool.random(using: &random) ? "x" : "y", metadata: metadata)
        }
        var expected = entries.timestamps
        var placed: [Int] = []
        for row in (0..<entries.count).sorted(by: { (entries.timestamps[$0], $0) < (entries.timestamps[$1], $1) }) {
            while placed.contains(where: { expected[$0] == expected[row] && entries.sameContent($0, row) }) { expected[row] += 1 }
            placed.append(row)
        }
        var push = PushedEntries()
        push.append(Labels([Label("a", "b")]), entries, rows: 0..<15)
        push.append(Labels([Label("other", "stream")]), entries, rows: 0..<1)
        push.append(Labels([Label("a", "b")]), entries, rows: 15..<40)
        expected.insert(entries.timestamps[0], at: 15)
        #expect(push.timesSeparatingDuplicates() ?? push.columns.timestamps == expected, "seed \(seed)")
    }

    @Test(arguments: SeededRandom.seeds(100)) func `the longest attributes are truncated until the entry fits`(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        var limits = PushLimits()
        limits.discoverLogLevels = false
        let sent = (0..<5).map { Label("key\($0)", String(repeating: "aé😀", count: .random(in: 1...($0 < 3 ? 6000 : 10), using: &random))) }
        var stream = StreamBatch(labels: Labels([Label("a", "b")]))
        stream.entries.append(time: PushSamples.now, line: "x", metadata: sent)
        var push = DecodedPush()
        push.streams = [stream]
        let context = RepairContext(tenant: "a", arrivals: ArrivalTimes())
        let verdict = try PushValidator(limits).repairAndValidate(&push, now: PushSamples.now, context: context)
        try #require(verdict.error == nil, "seed \(seed)")
        let stored = Labels(PushSamples.rows(push.streams[0])[0].metadata)
        let changed = sent.filter { stored[$0.name] != $0.value }
        #expect(changed.isEmpty == (sent.reduce(0) { $0 + $1.name.utf8.count + $1.value.utf8.count } <= 64 << 10), "seed \(seed)")
        #expect(stored["truncated_attributes"] ?? "" == changed.map(\.name).joined(separator: ","), "seed \(seed)")
        for pair in changed {
            let value = try #require(stored[pair.name])
            #expect(
                value.hasSuffix("…[truncated]") && value.utf8.count > 500 && pair.value.hasPrefix(value.components("…")), "seed \(seed)")
        }
    }
}
