import LineStages
import LogModel
import LogQL
import LogScan

/// A line filter, made ready: on single lines, and on whole blocks.
struct LineFilterStage: PipelineStage {
    private let test: LineTest
    let condition: LineCondition

    init(_ filter: LineFilter) throws(QueryError) {
        do throws(StageSetupError) { test = try LineTest(filter) } catch { throw QueryError(.badRequest, "parse error : \(error)") }
        condition = LineConditions.condition(filter)
    }

    /// Whether the condition that storage gets of this filter says all there is to say.
    var isExact: Bool { condition.isExact }

    var effects: StageEffects { StageEffects(readsLine: true, filters: test.isNegative || !isExact || condition.factors != .anything) }
    var lineage: Lineage { .unchanged }

    func run(_ row: inout PipelineRow, _ names: inout RowNames) -> Bool { row.line.withBytes(passes) }

    func passes(_ line: UnsafeRawBufferPointer) -> Bool { test.passes(line) }

    /// Of the given rows (nil: all) those that pass, ascending.
    func rows(_ batch: LogBatch, of rows: [UInt32]?) -> [UInt32] {
        let scope = LineSearch.rows(batch, holding: condition.factors, of: rows)
        let matching = condition.isExact ? scope ?? (0..<UInt32(batch.count)).map { $0 } : self.matching(batch, scope)
        return test.isNegative ? RowLists.difference(rows, matching, count: batch.count) : matching
    }

    /// The same, row by row.
    func judged(_ batch: LogBatch, of rows: [UInt32]?) -> [UInt32] {
        let matching = matching(batch, rows)
        return test.isNegative ? RowLists.difference(rows, matching, count: batch.count) : matching
    }

    private func matching(_ batch: LogBatch, _ rows: [UInt32]?) -> [UInt32] {
        batch.lines.withUnsafeBytes { lines in
            var work = 0
            let alternativeCount = test.alternativeCount
            func matches(_ row: UInt32) -> Bool {
                let line = UnsafeRawBufferPointer(rebasing: lines[batch.lineRange(Int(row))])
                work += (line.count + 16) * alternativeCount
                if work > 1 << 20 {
                    // The pipeline checks the budget before it uses the rows.
                    if Budget.isExhausted { return false }
                    work = 0
                }
                return test.isFound(in: line)
            }
            return rows?.filter(matches) ?? (0..<UInt32(batch.count)).filter(matches)
        }
    }
}
