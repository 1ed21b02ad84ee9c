import LogCatalog
import LogModel
import TestSupport
import Testing

@Suite struct SegmentIndexTests {
    private static func record(_ random: inout SeededRandom) -> SegmentRecord {
        let first = Int64.random(in: -2 * UTCDay.nanoseconds...3 * UTCDay.nanoseconds, using: &random)
        return SegmentRecord(
            id: .random(in: 1...3000, using: &random), tenant: random.oneIn(3) ? "a" : "b", order: .random(in: 1...500, using: &random),
            level: 0, firstTime: first, lastTime: first + .random(in: 0...UTCDay.nanoseconds, using: &random),
            rows: .random(in: 1...9, using: &random), streams: 1, rawBytes: 10, storedBytes: 5, tailOffset: 0)
    }

    @Test(arguments: SeededRandom.seeds(5, byDefault: [1, 2])) func `it behaves like a dictionary of records, and finds its changes`(
        seed: UInt64
    ) {
        var random = SeededRandom(seed: seed)
        var (index, model) = (SegmentIndex(), [UInt64: SegmentRecord]())
        for _ in 0..<30 {
            let (before, modelBefore) = (index, model)
            for _ in 0..<Int.random(in: 0...200, using: &random) {
                let record = Self.record(&random)
                index.insert(record)
                model[record.id] = record
            }
            let ids = (0..<Int.random(in: 0...150, using: &random)).map { _ in UInt64.random(in: 1...3000, using: &random) }
            #expect(index.remove(ids).map(\.id).sorted() == ids.compactMap { model.removeValue(forKey: $0)?.id }.sorted())

            let ordered = model.values.sorted { $0.arrivedBefore($1) }
            #expect(index.inArrivalOrder == ordered && index.count == model.count && index == SegmentIndex(ordered))
            #expect(index.totals.rows == ordered.reduce(0) { $0 + $1.rows })
            let changes = index.changes(since: before)
            #expect(changes.added == ordered.filter { modelBefore[$0.id] != $0 })
            #expect(changes.removed == before.inArrivalOrder.filter { model[$0.id] != $0 })

            let probe = Self.record(&random)
            #expect(index[id: probe.id] == model[probe.id])
            #expect(index.highestID(in: 100..<100 + probe.id) == model.keys.filter((100..<100 + probe.id).contains).max())
            let overlapping = ordered.filter { $0.tenant == "b" && $0.firstTime <= probe.lastTime && $0.lastTime >= probe.firstTime }
            #expect(index.tenants["b"]?.records(from: probe.firstTime, through: probe.lastTime) ?? [] == overlapping)
        }
    }
}
