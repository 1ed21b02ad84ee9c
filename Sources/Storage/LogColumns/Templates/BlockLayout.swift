import LogScan

/// The templates of a segment on its way, those of its open block, and which column each of their slots has there.
struct BlockLayout {
    /// Of the segment, in the order they came.
    private(set) var known: [LineTemplate] = []
    private var numbers: [TemplateText: Int] = [:]
    /// By template and slot the number of its name.
    private var slotNames: [[Int]] = []
    private var names: [Int: Int] = [:]
    private var shapeCount = 0
    private var shapeBytes = 0
    /// Of the lines of all blocks so far.
    private var lineBytes = 0

    /// Of the block.
    private(set) var templates: [BlockIndex.Template] = []
    private(set) var columnCount = 0
    /// By template and by name; -1: the block does not have it.
    private var places: [Int] = []
    private var columnOfName: [Int] = []

    /// These bound the memory that a query needs for a segment's templates and a block's columns.
    private static let templatesMax = 1 << 14
    private static let shapesMax = 3 << 14
    private static let shapeBytesMax = 16 << 20
    private static let columnsMax = 1 << 14
    /// Text that never repeats its words would move into the shapes. So those of few rows may take
    /// only half of the limits, and beyond the first bytes only a share of the lines.
    private static let rareShapeBytesMin = 2 << 20
    private static let lineBytesPerRareShapeByte = 16

    /// The column of the lines that have no template.
    var wholeColumn: Int? { templates.first { known[$0.number].isWhole }?.columns[0] }

    mutating func beginBlock(lineBytes: Int) {
        for template in templates {
            places[template.number] = -1
            for name in slotNames[template.number] { columnOfName[name] = -1 }
        }
        templates = []
        columnCount = 0
        self.lineBytes += lineBytes
    }

    /// In the block, which takes it if it is new; nil: the segment or the block takes no more.
    ///
    /// - Parameter isRare: few rows of the block have it.
    mutating func place(of template: TemplateText, isRare: Bool = false) -> Int? {
        guard let number = numbers[template] ?? add(template, isRare: isRare) else { return nil }
        if places[number] >= 0 { return places[number] }
        if template.isShape && columnCount + slotNames[number].count > Self.columnsMax { return nil }
        var columns = slotNames[number]
        for slot in columns.indices {
            if columnOfName[columns[slot]] < 0 {
                columnOfName[columns[slot]] = columnCount
                columnCount += 1
            }
            columns[slot] = columnOfName[columns[slot]]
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

    private func hasRoom(for text: TemplateText, isRare: Bool) -> Bool {
        // Room for the template that takes whole lines is kept.
        guard text.isShape else { return known.count - shapeCount < Self.templatesMax - 2 || text == LineTemplate.whole.text }
        let bytes = shapeBytes + text.bytes.count
        guard isRare else { return shapeCount < Self.shapesMax && bytes <= Self.shapeBytesMax }
        return shapeCount < Self.shapesMax / 2
            && bytes <= min(Self.shapeBytesMax / 2, Self.rareShapeBytesMin + lineBytes / Self.lineBytesPerRareShapeByte)
    }

    private mutating func add(_ text: TemplateText, isRare: Bool) -> Int? {
        guard hasRoom(for: text, isRare: isRare) else { return nil }
        let template = LineTemplate(text)
        if text.isShape && template.slots > Self.columnsMax { return nil }
        var ofSlots = template.slotNames
        for slot in ofSlots.indices {
            let number = names[ofSlots[slot]] ?? names.count
            if number == names.count {
                names[ofSlots[slot]] = number
                columnOfName.append(-1)
            }
            ofSlots[slot] = number
        }
        slotNames.append(ofSlots)
        places.append(-1)
        numbers[text] = known.count
        known.append(template)
        if text.isShape {
            shapeCount += 1
            shapeBytes += text.bytes.count
        }
        return known.count - 1
    }
}
