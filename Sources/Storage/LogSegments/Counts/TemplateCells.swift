import LogModel

extension [CountCell] {
    /// Counts the rows of a block by template.
    ///
    /// - Parameters:
    ///   - sets: by metadata code.
    ///   - templates: by row.
    init(of block: BlockBuilder, _ layout: CountLayout, sets: [Int32], templates: [UInt16]) {
        let times = block.timestamps
        let codes = block.codes
        var cells: [CountCell] = []
        // By template its last cell, and by cell the one before it with the same template.
        var latest = [Int](repeating: -1, count: Int(templates.max() ?? 0) + 1)
        var earlier: [Int] = []
        var row = 0
        for (number, run) in block.runs.enumerated() {
            let runEnd = row + run.rows
            while row < runEnd {
                let slot = layout.slot(of: times[row])
                let slotEnd = layout.bounds(of: slot).last
                let firstOfSlot = cells.count
                while row < runEnd && times[row] <= slotEnd {
                    let set = sets[Int(codes[row])]
                    let template = Int(templates[row])
                    var cell = latest[template]
                    while cell >= firstOfSlot && cells[cell].set != set { cell = earlier[cell] }
                    if cell < firstOfSlot {
                        cell = cells.count
                        cells.append(
                            CountCell(
                                run: Int32(number), set: set, slot: slot, rows: 0, bytes: 0,
                                template: Int32(template)))
                        earlier.append(latest[template])
                        latest[template] = cell
                    }
                    cells[cell].rows += 1
                    row += 1
                }
            }
        }
        self = cells.sorted {
            ($0.run, $0.set, $0.template, $0.slot) < ($1.run, $1.set, $1.template, $1.slot)
        }
    }
}
