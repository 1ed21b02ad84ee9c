import LogModel
import LogScan

extension ColumnBlock {
    /// The same block, in which each part of these columns is a slot and their separators are text: `ip:port` becomes two or more slots.
    /// A query then reads only the parts that it needs. Nil if none of the columns has parts.
    func splitting(_ columns: Set<Int>) throws(FormatError) -> ColumnBlock? {
        var split = index
        // By column: the text in place of its slot, and the columns of its parts.
        var shapes = [(text: [UInt8], columns: [Int])?](repeating: nil, count: index.columns.count)
        for number in columns.sorted() {
            var parts: [Column] = []
            let text = Self.flatten(index.columns[number], into: &parts)
            // Analyses rely on text between two slots.
            guard !parts.isEmpty, text != [0], text.count(where: { $0 == 0 }) == parts.count,
                !zip(text, text.dropFirst()).contains(where: { $0 | $1 == 0 })
            else { continue }
            shapes[number] = (text, [number] + (split.columns.count..<split.columns.count + parts.count - 1))
            split.columns[number] = parts[0]
            split.columns += parts.dropFirst()
        }
        guard shapes.contains(where: { $0 != nil }) else { return nil }
        var known: [LineTemplate] = []
        for (place, template) in index.templates.enumerated() {
            let original = templates[template.number]
            split.templates[place].number = place
            guard template.columns.contains(where: { shapes[$0] != nil }) else {
                known.append(original)
                continue
            }
            let texts = original.texts
            var text = Array(texts[0])
            for (column, after) in zip(template.columns, texts.dropFirst()) {
                if let shape = shapes[column] { text += shape.text } else { text.append(0) }
                text += after
            }
            known.append(LineTemplate(text))
            split.templates[place].columns = template.columns.flatMap { shapes[$0]?.columns ?? [$0] }
        }
        return try restructured(split, templates: known)
    }

    /// Returns the text of a column's values, with a zero byte for each part that varies.
    private static func flatten(_ column: Column, into parts: inout [Column]) -> [UInt8] {
        if let constant = column.form as? ConstantForm, !constant.bytes.contains(0) { return constant.bytes }
        guard let shape = column.form as? ShapeForm else {
            parts.append(column)
            return [0]
        }
        var text = shape.separators[0]
        for (part, separator) in zip(shape.parts, shape.separators.dropFirst()) { text += flatten(part, into: &parts) + separator }
        return text
    }
}
