import LogModel
import LogScan

/// Finds rows whose lines are written alike: of a parsed line mostly few values are read, and they repeat.
struct RepeatedLines {
    /// Of each row the number of its line.
    private(set) var codes: [UInt32]
    /// For each number the first row with the line, of those that are wanted.
    private(set) var rows: [UInt32]

    /// The numbers from this one on have one row each.
    let sharedCount: Int

    /// Nil: too few repeat to make a difference.
    ///
    /// - Parameters:
    ///   - separate: rows that get a line of their own.
    ///   - isDistinguishing: whether the rows of a template differ where they differ in a slot.
    init?(
        _ block: ColumnBlock, _ projected: [ProjectedTemplate?], in wanted: RowBits, separate: RowBits,
        isDistinguishing: (Int, ProjectedTemplate.Slot) -> Bool
    ) throws(FormatError) {
        let most = wanted.population * 3 / 4
        let forms = Form.all(block, projected, isDistinguishing)
        let formOfRow = [UInt32](unsafeUninitializedCapacity: block.count) { [codes = block.codes] rows, filled in
            let rows = rows
            for row in codes.indices { rows[row] = forms.ofTemplate[Int(codes[row])] }
            filled = codes.count
        }
        var found = RowCodes(formOfRow, count: forms.distinct.count)
        // Forms have no rows in common, so their first distinguishing columns are joined at once, then their second ones, and so on.
        for position in 0..<(forms.distinct.map(\.columns.count).max() ?? 0) {
            let columns = forms.ofTemplate.map { forms.distinct[Int($0)].columns.dropFirst(position).first ?? nil }
            guard columns.contains(where: { $0 != nil }) else { continue }
            guard let values = try Self.values(of: columns, in: block, most: most) else { return nil }
            found.join(values)
            if found.count > most { return nil }
        }
        (codes, rows) = (found.codes, Array(repeating: .max, count: found.count))
        sharedCount = found.count
        // Some lines are written as they are.
        var (whole, shortened) = (block.rows(ofTemplates: projected.map { $0 == nil }), wanted)
        whole.formUnion(separate)
        whole.formIntersection(wanted)
        shortened.subtract(whole)
        let listed = shortened.rows
        rows.withUnsafeMutableBufferPointer { [codes] buffer in
            let rows = buffer
            for at in listed.indices.reversed() { rows[Int(codes[Int(listed[at])])] = listed[at] }
        }
        for row in whole.rows {
            codes[Int(row)] = UInt32(rows.count)
            rows.append(row)
        }
    }

    /// Templates of one form are projected alike: their lines differ only where the values of its columns do.
    private struct Form: Hashable {
        var text: [UInt8]?
        /// By slot; nil if it does not tell lines apart.
        var columns: [Int?] = []

        static func all(_ block: ColumnBlock, _ projected: [ProjectedTemplate?], _ isDistinguishing: (Int, ProjectedTemplate.Slot) -> Bool)
            -> (distinct: [Form], ofTemplate: [UInt32])
        {
            var (distinct, numbers) = ([Form](), [Form: UInt32]())
            let ofTemplate = projected.enumerated().map { place, template -> UInt32 in
                var form = Form(text: template?.text)
                for slot in template?.slots ?? [] {
                    form.columns.append(isDistinguishing(place, slot) ? block.index.templates[place].columns[slot.number] : nil)
                }
                // Hashing costs more than a comparison with the form that most templates have.
                if form == distinct.first { return 0 }
                if let number = numbers[form] { return number }
                numbers[form] = UInt32(distinct.count)
                distinct.append(form)
                return UInt32(distinct.count - 1)
            }
            return (distinct, ofTemplate)
        }
    }

    /// For each row the number of its value in the column of its template; rows without a column share one. Nil: too many differ.
    ///
    /// - Parameter columns: by template.
    private static func values(of columns: [Int?], in block: ColumnBlock, most: Int) throws(FormatError) -> RowCodes? {
        var (codes, count) = ([UInt32](), 1)
        for column in Set(columns.compactMap { $0 }).sorted() {
            guard let values = try block.codes(of: column, most: most) else { return nil }
            let isRead = columns.map { $0 == column }
            if !isRead.contains(false) { return values }
            if codes.isEmpty { codes = Array(repeating: 0, count: block.count) }
            let masks = isRead.map { $0 ? UInt32.max : 0 }
            codes.withUnsafeMutableBufferPointer { [templates = block.codes] buffer in
                let codes = buffer
                // Without a branch, because templates alternate unpredictably.
                for (row, code) in zip(block.rows(of: column), values.codes) {
                    codes[Int(row)] |= (code &+ 1) & masks[Int(templates[Int(row)])]
                }
            }
            count = max(count, values.count + 1)
        }
        return RowCodes(codes, count: count)
    }

    /// Those that are written.
    func written(of count: Int) -> RowBits {
        var bits = RowBits(none: count)
        for row in rows where row != .max { bits.insert(Int(row)) }
        return bits
    }
}
