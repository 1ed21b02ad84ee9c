import LogModel
import LogScan

/// Finds rows whose lines are written alike: of a parsed line mostly few values are read, and they repeat.
struct RepeatedLines {
    /// Of each row the number of its line.
    private(set) var codes: [UInt32]
    /// For each number the first row with the line, of those that are wanted.
    private(set) var rows: [UInt32]

    /// Nil: too few repeat to make a difference.
    ///
    /// - Parameter isTelling: whether the rows of a template differ where they differ in a slot.
    init?(
        _ block: ColumnBlock, _ projected: [ProjectedTemplate?], in wanted: RowBits, isTelling: (Int, ProjectedTemplate.Slot) -> Bool
    ) throws(FormatError) {
        let most = wanted.population * 3 / 4
        var found = RowCodes(block.codes.map { UInt32($0) }, count: projected.count)
        for (column, users) in Self.columns(block, projected, isTelling).sorted(by: { $0.key < $1.key }) {
            let ofColumn = block.rows(of: column)
            guard let values = try block.column(column).codes(most: most, times: { block.times[Int(ofColumn[$0])] }) else { return nil }
            let isRead = block.index.templates.indices.map { users.contains($0) }
            found.join(Self.spread(values, to: ofColumn, of: block, isRead))
            if found.count > most { return nil }
        }
        (codes, rows) = (found.codes, Array(repeating: .max, count: found.count))
        // Some lines are written as they are.
        var (whole, shortened) = (block.rows(ofTemplates: projected.map { $0 == nil }), wanted)
        whole.formIntersection(wanted)
        shortened.subtract(whole)
        let listed = shortened.rows
        rows.withUnsafeMutableBufferPointer { [codes] rows in
            for at in listed.indices.reversed() { rows[Int(codes[Int(listed[at])])] = listed[at] }
        }
        for row in whole.rows {
            codes[Int(row)] = UInt32(rows.count)
            rows.append(row)
        }
    }

    /// Those that tell lines apart, with the places of the templates in which they do.
    private static func columns(
        _ block: ColumnBlock, _ projected: [ProjectedTemplate?], _ isTelling: (Int, ProjectedTemplate.Slot) -> Bool
    ) -> [Int: Set<Int>] {
        var users: [Int: Set<Int>] = [:]
        for (place, projection) in projected.enumerated() where block.rowsOfTemplate[place] > 0 {
            for slot in projection?.slots ?? [] where isTelling(place, slot) {
                users[block.index.templates[place].columns[slot.number], default: []].insert(place)
            }
        }
        return users
    }

    /// From the values of a column to all rows, of which those share a number whose line has none of it.
    private static func spread(_ values: RowCodes, to rows: [UInt32], of block: ColumnBlock, _ isRead: [Bool]) -> RowCodes {
        if !isRead.contains(false) { return values }
        var codes = [UInt32](repeating: 0, count: block.count)
        for (at, row) in rows.enumerated() where isRead[Int(block.codes[Int(row)])] { codes[Int(row)] = values.codes[at] + 1 }
        return RowCodes(codes, count: values.count + 1)
    }

    /// Those that are written.
    func written(of count: Int) -> RowBits {
        var bits = RowBits(none: count)
        for row in rows where row != .max { bits.insert(Int(row)) }
        return bits
    }
}
