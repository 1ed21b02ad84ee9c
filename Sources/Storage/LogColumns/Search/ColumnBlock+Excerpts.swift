import LogModel
import LogScan

extension ColumnBlock {
    /// The values of one column as a dictionary of their excerpts.
    private struct Excerpts {
        let column: Int
        let source: ColumnCursor
        var distinct = NumberedTexts()
        /// By value; ``whole``: it has no excerpt.
        var codes: [UInt32]

        static let whole: UInt32 = 0
    }

    /// The same block, in which projected slots hold only their excerpts. Lines then repeat whenever the parts that a query reads do.
    /// Rows with a rejected value get templates of their own, which are not projected.
    func excerpted(_ projected: inout [ProjectedTemplate?], in wanted: RowBits) throws(FormatError) -> ColumnBlock {
        let isSparse = isSparse(wanted.population)
        // By column and template.
        var ofColumns: [Int: [(any SlotExcerpt)?]] = [:]
        for case (let place, let template?) in projected.enumerated() {
            for slot in template.slots where slot.excerpt.map({ $0.mayReject || !isSparse }) == true {
                let number = index.templates[place].columns[slot.number]
                ofColumns[number, default: Array(repeating: nil, count: projected.count)][place] = slot.excerpt
            }
        }
        if ofColumns.isEmpty { return self }
        var rejected = RowBits(none: count)
        var all: [Excerpts] = []
        for (number, ofTemplate) in ofColumns { all.append(try excerpts(of: number, ofTemplate, in: wanted, rejected: &rejected)) }
        guard let block = rejected.isEmpty ? self : try separating(rejected) else {
            projected = projected.map { $0?.slots.contains { $0.excerpt?.mayReject == true } == true ? nil : $0 }
            return self
        }
        projected += repeatElement(nil, count: block.index.templates.count - projected.count)
        var columns: [Int: OpenColumn] = [:]
        while var excerpts = all.popLast() { columns[excerpts.column] = dictionary(&excerpts, in: wanted, rejected: rejected) }
        return try block.replacing(columns)
    }

    private func excerpts(of number: Int, _ ofTemplate: [(any SlotExcerpt)?], in wanted: RowBits, rejected: inout RowBits)
        throws(FormatError) -> Excerpts
    {
        let source = try texts(of: number)
        var found = Excerpts(column: number, source: source, codes: Array(repeating: Excerpts.whole, count: index.columns[number].count))
        _ = found.distinct.number(of: UnsafeRawBufferPointer(start: nil, count: 0))
        var buffer = [UInt8](repeating: 0, count: (0..<source.texts.count).reduce(0) { max($0, source.texts[$1].count) })
        var done = Set<ObjectIdentifier>()
        for case let excerpt? in ofTemplate where done.insert(ObjectIdentifier(excerpt)).inserted {
            var members = rows(ofTemplates: ofTemplate.map { $0 === excerpt })
            members.formIntersection(wanted)
            // By text of the source. The code of an excerpt is its number plus 1, since an empty one has the number 0.
            var known = [UInt32](repeating: .max, count: source.texts.count)
            buffer.withUnsafeMutableBytes { buffer in
                for (row, value) in zip(members.rows, users(of: number).places(of: members)) {
                    let text = source.text(of: value)
                    if known[text] == .max {
                        let whole = source.texts[text].raw
                        let length = excerpt.write(whole, to: UnsafeMutableRawBufferPointer(rebasing: buffer[..<whole.count]))
                        let written = length.map { UnsafeRawBufferPointer(rebasing: buffer[..<$0]) }
                        known[text] = written.map { UInt32(found.distinct.number(ofRepeating: $0) + 1) } ?? Excerpts.whole
                    }
                    found.codes[value] = known[text]
                    if known[text] == Excerpts.whole { rejected.insert(Int(row)) }
                }
            }
        }
        return found
    }

    /// Rejected rows, and those of templates without an excerpt, keep their values.
    private func dictionary(_ excerpts: inout Excerpts, in wanted: RowBits, rejected: RowBits) -> OpenColumn {
        let rows = rows(of: excerpts.column)
        var cursor = ColumnCursor(.dictionary)
        cursor.codes = frames.memory.make(UInt32.self, rows.count) { codes in
            for (value, row) in rows.enumerated() {
                let code = excerpts.codes[value]
                codes[value] = code == Excerpts.whole ? 0 : code - 1
                guard code == Excerpts.whole || rejected[Int(row)], wanted[Int(row)] else { continue }
                codes[value] = UInt32(excerpts.distinct.number(of: excerpts.source.texts[excerpts.source.text(of: value)].raw).number)
            }
        }
        let texts = excerpts.distinct.texts
        let ends = (0..<texts.count).map { UInt32(texts.range($0).upperBound) }
        cursor.texts = StoredTexts(bytes: frames.memory.copy(texts.bytes), ends: frames.memory.copy(ends))
        return OpenColumn(cursor, count: rows.count, frames)
    }
}
