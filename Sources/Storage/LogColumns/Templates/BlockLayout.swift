import LogScan

/// The templates of a segment on its way, those of its open block, and which column each of their slots has there.
struct BlockLayout {
    /// Of the segment, in the order they came.
    private(set) var known: [LineTemplate] = []
    private var numbers: [TemplateText: Int] = [:]
    /// By template and slot the number of its name.
    private var slotNames: [[Int?]] = []
    private var names: [[UInt8]: Int] = [:]

    /// Of the block.
    private(set) var templates: [BlockIndex.Template] = []
    private(set) var columnCount = 0
    private var places: [Int: Int] = [:]
    private var columnOfName: [Int: Int] = [:]

    /// So many templates a segment keeps.
    private static let templatesMax = 1 << 14

    /// The column of the lines that have no template.
    var wholeColumn: Int? { templates.first { known[$0.number].isWhole }?.columns[0] }

    mutating func beginBlock() { (templates, columnCount, places, columnOfName) = ([], 0, [:], [:]) }

    /// In the block, which takes it if it is new; nil: the segment takes no more.
    mutating func place(of template: TemplateText) -> Int? {
        guard let number = number(of: template) else { return nil }
        if let place = places[number] { return place }
        var columns: [Int] = []
        for name in slotNames[number] {
            let column = name.flatMap { columnOfName[$0] } ?? columnCount
            if column == columnCount { columnCount += 1 }
            if let name { columnOfName[name] = column }
            columns.append(column)
        }
        places[number] = templates.count
        templates.append(BlockIndex.Template(number: number, columns: columns))
        return templates.count - 1
    }

    /// By column, of rows with the templates at these places.
    func valueCounts(_ codes: [Int64]) -> [Int] {
        var (rows, counts) = ([Int](repeating: 0, count: templates.count), [Int](repeating: 0, count: columnCount))
        for code in codes { rows[Int(code)] += 1 }
        for (template, rows) in zip(templates, rows) { for column in template.columns { counts[column] += rows } }
        return counts
    }

    /// Of each value of a column its row.
    func rows(of column: Int, codes: [Int64]) -> [UInt32] {
        let uses = templates.map { $0.columns.contains(column) }
        if !uses.contains(false) { return RowLists.all(codes.indices) }
        var rows = RowBits(none: codes.count)
        rows.insert { uses[Int(codes[$0])] }
        return rows.rows
    }

    private mutating func number(of text: TemplateText) -> Int? {
        if let number = numbers[text] { return number }
        // Room for the template that takes whole lines is kept.
        if known.count >= Self.templatesMax && text != LineTemplate.whole.text { return nil }
        let template = LineTemplate(text.bytes)
        let ofSlots = template.slotNames
        for case let name? in ofSlots where names[name] == nil { names[name] = names.count }
        slotNames.append(ofSlots.map { $0.flatMap { names[$0] } })
        numbers[text] = known.count
        known.append(template)
        return known.count - 1
    }
}
