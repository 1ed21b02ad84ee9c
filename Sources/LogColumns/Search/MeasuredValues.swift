import LogModel
import LogScan

/// The numbers that a query adds up, `| json | unwrap took`, by row.
struct MeasuredValues {
    /// NaN: the line says it.
    private(set) var byRow: [Double] = []
    /// By place of a template the slot whose numbers are all there.
    private(set) var slots: [Int?]

    init(_ block: ColumnBlock, _ projected: [ProjectedTemplate?], in wanted: RowBits) throws(FormatError) {
        slots = Array(repeating: nil, count: projected.count)
        for (place, template) in projected.enumerated() where block.rowsOfTemplate[place] > 0 {
            guard let slot = template?.slots.first(where: { $0.worth != nil && !$0.isTelling }), let worth = slot.worth else { continue }
            let column = block.index.templates[place].columns[slot.number]
            guard let numbers = ColumnNumbers(try block.column(column), block.frames.memory) else { continue }
            let values = block.values(of: column, templates: [place], in: wanted)
            if byRow.isEmpty { byRow = Array(repeating: .nan, count: block.count) }
            let isComplete = byRow.withUnsafeMutableBufferPointer { byRow in
                for (row, value) in zip(values.rows, values.values) {
                    let number = numbers[value]
                    guard let worth = worth(number.digits, number.scale) else { return false }
                    byRow[Int(row)] = worth
                }
                return true
            }
            if isComplete {
                slots[place] = slot.number
            } else {
                for row in values.rows { byRow[Int(row)] = .nan }
            }
        }
    }
}
