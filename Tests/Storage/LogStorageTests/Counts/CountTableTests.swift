import LogColumns
import LogModel
import LogScan
import ObjectStores
import TestSupport
import Testing

@testable import LogSegments

@Suite struct CountTableTests {
    private static let minute: Int64 = 60_000_000_000

    @Test(
        arguments: [(0, 0), (1, 1), (minute - 1, 1), (minute, 2), (-1, -1), (-minute, -2)]
            as [(Int64, Int64)])
    func `a multiple of the width has a slot of its own`(time: Timestamp, slot: Int64) {
        let layout = CountLayout(seconds: 60)
        let bounds = layout.bounds(of: slot)
        #expect(layout.slot(of: time) == slot && bounds.first <= time && time <= bounds.last)
        #expect(layout.endsSlot(at: time) == (time == bounds.last))
    }

    private static func segment(seed: UInt64, levels: Int = 3) throws
        -> SegmentReader
    {
        var random = SeededRandom(seed: seed)
        var options = SegmentOptions()
        options.blockRowsMax = .random(in: 5...150, using: &random)
        options.countsShare = [0.1, 0.3, 100].randomElement(using: &random)!
        let store = MemoryStore()
        let writer = try SegmentWriter(
            store, name: "s", tenant: "t", options: options)
        for stream in 0..<4 {
            var entries = EntryColumns()
            var time = Int64.random(in: -5...5, using: &random) * minute
            for _ in 0..<100 {
                time += [0, minute / 120, minute / 6].randomElement(using: &random)!
                let line = String(repeating: "x", count: .random(in: 0...40, using: &random))
                let level = Label("level", "\(Int.random(in: 0..<levels, using: &random))")
                entries.append(time: time, line: line, metadata: [level])
            }
            writer.begin(Labels([Label("n", "\(stream)")]))
            try writer.append(entries, rows: 0..<entries.count)
        }
        _ = try writer.finish(id: 1, origin: .flushed(1, log: 1, logBytes: 0))
        return try SegmentReader(store, name: "s", scratch: Scratch())
    }

    @Test(arguments: SeededRandom.seeds(12))
    func `each table has the rows of each block`(seed: UInt64) throws {
        let levels = seed % 3 == 0 ? 10_000 : 3
        let reader = try Self.segment(seed: seed, levels: levels)
        let scratch = Scratch()
        var batch = LogBatch()
        #expect(!reader.directory.counts.isEmpty)
        for (index, layout) in reader.directory.counts.map(\.layout).enumerated() {
            let table = try reader.countTable(index, scratch)
            func pane(_ time: Timestamp) -> Int { Int(layout.slot(of: time)) + 1000 }
            for (number, block) in reader.directory.blocks.enumerated() {
                // A block that is too small for columns has no shapes.
                if layout.hasTemplates && !table.hasCounts(of: number) {
                    #expect(try reader.index(scratch).block(number) == nil)
                    continue
                }
                var totals: [CountTable.Total] = []
                let isComplete = try reader.sum(number, in: table, into: &totals) { _, time in
                    (pane(time), layout.bounds(of: layout.slot(of: time)).last)
                }
                if !isComplete && layout.hasLevels && levels > CountLayout.setsMax { continue }
                var left: [String: SIMD2<Int>] = [:]
                for total in totals {
                    let level = table.sets[total.set].first?.value ?? ""
                    left["\(total.run) \(total.pane) \(level)", default: .zero] &+=
                        SIMD2(total.rows, total.bytes)
                }
                try reader.read(number, into: &batch, scratch: scratch)
                let runs = block.runs.enumerated().flatMap { repeatElement($0, count: $1.rows) }
                for (row, run) in runs.enumerated() {
                    let level =
                        layout.hasLevels ? batch.metadataSets[batch.metadataCode(row)][0].value : ""
                    let bytes = layout.hasBytes ? batch.lineRange(row).count : 0
                    left["\(run) \(pane(batch.timestamps[row])) \(level)", default: .zero] &-=
                        SIMD2(1, bytes)
                }
                #expect(left.values.allSatisfy { $0 == .zero }, "\(layout), block \(number)")
            }
        }
    }

    @Test func `truncated counts are an error, and changed ones never trap`() throws {
        let reader = try Self.segment(seed: 1)
        let directory = reader.directory
        for counts in directory.counts {
            func decode(_ bytes: [UInt8]) throws {
                let table = try CountTable(bytes, counts.layout, blocks: directory.blocks.count)
                var totals: [CountTable.Total] = []
                for (number, block) in directory.blocks.enumerated() {
                    _ = try table.sum(block, number: number, into: &totals) { _, _ in (0, .max) }
                }
            }
            let bytes = Array(try reader.unpack(counts.stored, Scratch()))
            for at in bytes.indices {
                #expect(throws: FormatError.self) { try decode(Array(bytes[..<at])) }
                var damaged = bytes
                damaged[at] ^= 1 << UInt8(at % 8)
                try? decode(damaged)
            }
        }
    }
}
