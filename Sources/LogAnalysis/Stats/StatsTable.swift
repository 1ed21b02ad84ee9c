import LogEngine
import LogModel
import LogQL

/// The lines of a `stats` query, summarized in one cell for each group and step.
struct StatsTable: Sendable {
    struct Cell: Sendable {
        let group: Int
        let step: Int
        var lines = 0
    }

    /// For a group or a cell, in its arrays and its index.
    private static let entryBytes = 96
    /// Reserved ahead, so that not every row asks the budget.
    private static let spareBytes = 16 << 10

    /// A group's key is its values, each followed by ``separator``.
    private(set) var groups = NumberedTexts()
    private(set) var cells: [Cell] = []
    /// In the order of ``StatsClause/measuredFields``.
    var fields: [FieldSummaries]
    private var cellKeys = NumberedTexts()
    /// By group; negative: none.
    private var lastCells: [Int] = []
    private(set) var reserved = 0

    /// UTF-8 has no such byte.
    static let separator: UInt8 = 0xFF

    init(_ clause: StatsClause) {
        fields = clause.measuredFields.map { field in FieldSummaries(for: clause.measures.filter { $0.field == field }.map(\.function)) }
    }

    mutating func group(_ key: UnsafeRawBufferPointer) -> Int {
        let (number, isNew) = groups.number(of: key)
        if isNew { lastCells.append(-1) }
        return number
    }

    /// Counts lines, and returns their cell.
    @inline(__always)
    mutating func add(lines: Int, group: Int, step: Int) -> Int {
        var cell = lastCells[group]
        if cell < 0 || cells[cell].step != step {
            let (number, isNew) = withUnsafeBytes(of: (group, step)) { cellKeys.number(of: $0) }
            if isNew { cells.append(Cell(group: group, step: step)) }
            cell = number
            lastCells[group] = number
        }
        cells[cell].lines += lines
        return cell
    }

    /// - Parameter keepsSteps: otherwise each group gets one cell.
    mutating func merge(_ other: StatsTable, keepsSteps: Bool, _ context: QueryContext) throws(QueryError) {
        var own: [Int] = []
        for cell in other.cells {
            let number = other.groups.texts.withBytes(cell.group) { group($0) }
            own.append(add(lines: cell.lines, group: number, step: keepsSteps ? cell.step : 0))
            if own.count % 1024 == 0 { try settle(context) }
        }
        for index in fields.indices {
            fields[index].merge(other.fields[index], into: own)
            try settle(context)
        }
    }

    /// Reserves what it has grown by.
    mutating func settle(_ context: QueryContext) throws(QueryError) {
        try context.check()
        let bytes = fields.reduce(2 * groups.texts.memoryBytes + Self.entryBytes * (groups.count + cells.count)) { $0 + $1.byteCount }
        guard bytes > reserved else { return }
        try context.reserve(bytes + Self.spareBytes - reserved)
        reserved = bytes + Self.spareBytes
    }

    mutating func condenseSamples() {
        for index in fields.indices { fields[index].condenses = true }
    }

    func values(ofGroup number: Int) -> [String] {
        let values = groups.texts.bytes[groups.texts.range(number)].split(separator: Self.separator, omittingEmptySubsequences: false)
        return values.dropLast().map { String(decoding: $0, as: UTF8.self) }
    }
}
