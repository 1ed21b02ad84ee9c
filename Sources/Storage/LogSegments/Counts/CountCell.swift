import LogModel

/// The rows that one run of a block has in one slot with one set of levels.
struct CountCell {
    var run: Int32
    var set: Int32
    var slot: Int64
    var rows: Int
    var bytes: Int
    /// Its place in the block, if the table has templates.
    var template: Int32 = 0

    func isInSeries(of other: CountCell) -> Bool {
        run == other.run && set == other.set && template == other.template
    }
}

extension [CountCell] {
    /// Joins cells into slots whose width is a multiple of theirs.
    mutating func widen(from narrow: CountLayout, to wide: CountLayout) {
        var kept = 0
        var slotEnd = Timestamp.min
        withUnsafeMutableBufferPointer { cells in
            for index in cells.indices {
                var cell = cells[index]
                let time = narrow.bounds(of: cell.slot).first
                if kept > 0 && time <= slotEnd && cell.isInSeries(of: cells[kept - 1]) {
                    cells[kept - 1].rows += cell.rows
                    cells[kept - 1].bytes += cell.bytes
                    continue
                }
                cell.slot = wide.slot(of: time)
                slotEnd = wide.bounds(of: cell.slot).last
                cells[kept] = cell
                kept += 1
            }
        }
        removeLast(count - kept)
    }

    /// Appends the cells of a block, which are sorted by run, set, template and slot.
    func encode(_ layout: CountLayout, of block: SegmentDirectory.Block, to out: inout [UInt8]) {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(4 * count)
        func append(_ number: Int) {
            if number < 0x80 { bytes.append(UInt8(number)) } else { bytes.append(varint: number) }
        }
        let origin = layout.slot(of: block.first) - 2
        var previous = origin
        var template: Int32 = 0
        for (index, cell) in enumerated() {
            if previous == origin && layout.hasLevels { append(Int(cell.set)) }
            if previous == origin && layout.hasTemplates {
                append(Int(Varint.zigzag(Int64(cell.template - template))))
                template = cell.template
            }
            let gap = Int(cell.slot - previous)
            append(cell.rows << 1 | (gap == 2 ? 0 : 1))
            if gap != 2 { append(gap) }
            if layout.hasBytes { append(cell.bytes) }
            previous = cell.slot
            if index + 1 == count || !self[index + 1].isInSeries(of: cell) {
                append(0)
                previous = origin
            }
        }
        out.append(counted: bytes)
    }
}
