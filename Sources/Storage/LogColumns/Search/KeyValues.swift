import LogModel
import LogScan

/// The values of grouping labels by row, where they are so many that a line for each would cost more: `sum by (trace_id)`.
struct KeyValues {
    private(set) var columns: [LogBatch.KeyColumn] = []
    /// By template, the slots whose values are in the columns.
    private(set) var slots: [[Int]]
    /// The rows with a value that a parser may decode or skip.
    private(set) var undecoded: RowBits

    /// A label with fewer rows for each of its values in a block gets a column.
    private static let rowsPerValueMax = 8
    private static let nothing = ProjectedTemplate(text: [], slots: [])

    init(_ rows: ProjectedRows, _ labels: LabelColumns, _ scope: NameScope) throws(FormatError) {
        slots = Array(repeating: [], count: rows.projected.count)
        undecoded = RowBits(none: rows.block.count)
        for (position, origin) in labels.keys.enumerated() where scope.binding(of: origin) == .line {
            var writers = [ProjectedTemplate?](repeating: Self.nothing, count: rows.projected.count)
            var isPlain = true
            for (place, template) in rows.projected.enumerated() {
                guard let parts = template.flatMap({ Self.slots(of: position, in: $0) }), try Self.hasManyValues(parts, in: place, rows)
                else { continue }
                var text: [UInt8] = []
                for part in parts { text += part.before + [0] + part.behind }
                writers[place] = ProjectedTemplate(text: text, slots: Array(parts))
                slots[place] += parts.map { $0.number }
                var stamp = ColumnStamp(classes: ByteClasses(text.lazy.filter { $0 != 0 }))
                for part in parts { stamp = stamp.union(rows.block.index.columns[rows.column(of: part, in: place)].stamp) }
                isPlain = isPlain && stamp.proves(.plain(orEmpty: true)) && !stamp.classes.contains(.beyondASCII)
            }
            let written = rows.rows(ofTemplates: writers.map { $0 !== Self.nothing })
            if written.isEmpty { continue }
            var column = LogBatch.KeyColumn(name: origin.name)
            try rows.block.render(written, bytesMax: rows.lineBytes, projected: writers, into: &column.bytes, ends: &column.ends)
            column.bytes.withUnsafeBytes { bytes in
                for row in written.rows {
                    let value = UnsafeRawBufferPointer(rebasing: bytes[column.range(Int(row))])
                    let isVerbatim =
                        isPlain ? LabelColumns.isPresent(value) : LabelColumns.isVerbatim(value, reservesEquals: labels.reservesEquals)
                    if !isVerbatim { undecoded.insert(Int(row)) }
                }
            }
            columns.append(column)
        }
    }

    /// Nil unless all slots of the label are there, and nothing else distinguishes rows by them.
    private static func slots(of position: Int, in template: ProjectedTemplate) -> ArraySlice<ProjectedTemplate.Slot>? {
        guard let first = template.slots.firstIndex(where: { $0.key?.position == position }), let key = template.slots[first].key
        else { return nil }
        let parts = template.slots[first...].prefix(key.slotCount)
        return parts.count == key.slotCount && parts.allSatisfy { $0.key?.position == position && !$0.isDistinguishing } ? parts : nil
    }

    private static func hasManyValues(_ parts: ArraySlice<ProjectedTemplate.Slot>, in place: Int, _ rows: ProjectedRows)
        throws(FormatError) -> Bool
    {
        let most = rows.block.count / rowsPerValueMax
        var combinations = 1
        for part in parts {
            guard let values = try rows.block.codes(of: rows.column(of: part, in: place), most: most) else { return true }
            combinations *= values.count
            if combinations > most { return true }
        }
        return false
    }
}
