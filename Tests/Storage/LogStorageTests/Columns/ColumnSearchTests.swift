import Glibc
import LogModel
import TestSupport
import Testing

@testable import LogColumns
@testable import LogScan
@testable import LogStorage

/// Columns against plain lines: whatever the columns decide, looking at each line says the same.
@Suite struct ColumnSearchTests {
    /// Times `conditionsPerBlock`: 100,000 pairs of a block and a condition, millions when asked for; fewer where nothing is optimised.
    private static let blocks: Int = {
        if getenv("SIGYN_TEST_LONG") != nil { return 40_000 }
        #if DEBUG
            return 100
        #else
            return SeededRandom.isThorough ? 2000 : 400
        #endif
    }()
    private static let conditionsPerBlock = 50

    @Test(arguments: SeededRandom.seeds(8)) func `columns and lines agree`(part: UInt64) throws {
        for number in 0..<UInt64(Self.blocks / 8) { try Self.compare(seed: part << 32 | number) }
    }

    private static func compare(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        let lines = OddLines(&random, count: Int.random(in: 1...40, using: &random))
        let sample = try #require(try ColumnSample(lines.lines, times: lines.times), "seed \(seed)")
        try compare(sample, lines, seed: seed, &random)
    }

    @Test(.slow, arguments: SeededRandom.seeds(8, byDefault: [1, 2]))
    func `the fields of irregular JSON agree with its lines`(part: UInt64) throws {
        for seed in (0..<UInt64(max(4, Self.blocks / 80))).map({ part << 32 | $0 }) {
            var random = SeededRandom(seed: seed)
            let lines = OddLines(ColumnFormTests.irregular(&random, count: Int.random(in: 60...200, using: &random)))
            let sample = try #require(try ColumnSample(lines.lines, times: lines.times))
            #expect(sample.encoded.index.columns.contains { $0.form is FieldsForm })
            try Self.compare(sample, lines, seed: seed, &random)
        }
    }

    /// Pieces of three blocks by turns, with rows left out between them.
    @Test(.slow, arguments: SeededRandom.seeds(8, byDefault: [1, 2]))
    func `columns that were moved agree, too`(part: UInt64) throws {
        var moves = 0
        for seed in (0..<UInt64(max(40, Self.blocks / 50))).map({ part << 32 | $0 }) {
            var random = SeededRandom(seed: seed)
            let size = [40, 150, 400].randomElement(using: &random)!
            var lines = OddLines(&random, count: 3 * size)
            let blocks = try (0..<3).map { number in
                let rows = number * size..<(number + 1) * size
                return try #require(try ColumnSample(Array(lines.lines[rows]), times: Array(lines.times[rows]))).block()
            }
            var (moved, next, kept) = (MovedRows(), [0, 0, 0], [Int]())
            for _ in 0..<6 {
                let number = Int.random(in: 0..<3, using: &random)
                let start = next[number] + Int.random(in: 0...2, using: &random)
                next[number] = min(size, start + Int.random(in: 1...size / 2, using: &random))
                if start >= size { continue }
                moved.append(start..<next[number], of: blocks[number])
                kept += (start..<next[number]).map { number * size + $0 }
            }
            lines.keep(kept)
            let sample = try #require(try ColumnSample(lines.lines, times: lines.times, moved: moved), "seed \(seed)")
            // A move that went wrong would be hidden by cutting anew.
            var layout = BlockLayout()
            #expect(sample.encoded.isMoved == (moved.codes(&layout) != nil), "seed \(seed)")
            if sample.encoded.isMoved { moves += 1 }
            try Self.compare(sample, lines, seed: seed, &random)
        }
        #expect(moves > 0)
    }

    private static func compare(_ sample: ColumnSample, _ lines: OddLines, seed: UInt64, _ random: inout SeededRandom) throws {
        #expect(try sample.lines() == lines.lines, "seed \(seed)")
        let block = try sample.block()
        for number in 0..<conditionsPerBlock {
            let conditions = lines.conditions(&random)
            let selection = random.oneIn(3) ? (0..<UInt32(lines.lines.count)).filter { _ in !random.oneIn(3) } : nil
            let objection = try objection(sample, block, lines, conditions, selection, readsLines: random.oneIn(2))
            #expect(objection == nil, "seed \(seed), condition \(number): \(conditions)")
        }
    }

    private static func verdict(_ condition: LineCondition, _ line: [UInt8]) -> LineCondition.Verdict {
        condition.verdict(found: line.withUnsafeBytes { condition.factors.holds($0) })
    }

    private static func objection(
        _ sample: ColumnSample, _ block: ColumnBlock, _ lines: OddLines, _ conditions: [LineCondition], _ selection: [UInt32]?,
        readsLines: Bool
    ) throws -> String? {
        var passing: [UInt32] = []
        var open: [UInt32] = []
        for (row, line) in lines.lines.enumerated() {
            let verdicts = conditions.map { Self.verdict($0, line) }
            if verdicts.contains(.fails) { continue }
            if selection?.contains(UInt32(row)) == false { continue }
            passing.append(UInt32(row))
            if verdicts.contains(.open) { open.append(UInt32(row)) }
        }
        if let reason = try sample.index.proof(0, filters: sample.filters)?.ruledOut(by: conditions) {
            let some = lines.lines.contains { line in
                conditions.allSatisfy { Self.verdict($0, line) != .fails }
            }
            if some { return "ruled out by \(reason)" }
        }
        var batch = LogBatch()
        batch.timestamps = lines.times
        batch.selection = selection
        var request = ScanRequest(matching: try LabelMatching([]), time: .all)
        request.predicate = RowPredicate(conditions)
        var search = ColumnSearch(block: block, filters: sample.filters, lineBytes: sample.lineBytes, map: sample.index.map)
        try search.apply(request, ScanHints(columns: readsLines ? .lines : []), to: &batch)
        let found = batch.selection ?? lines.lines.indices.map { UInt32($0) }
        if found != passing { return "\(found) pass, not \(passing)" }
        let left: [UInt32]
        switch batch.openRows {
        case .untested: return "untested"
        case .all: left = passing
        case .listed(let rows): left = rows
        case .none: left = []
        }
        if !Set(left).isSuperset(of: open) { return "\(left) are open, not \(open)" }
        for row in readsLines ? passing : left where Array(batch.lines[batch.lineRange(Int(row))]) != lines.lines[Int(row)] {
            return "line \(row) differs"
        }
        return nil
    }
}
