import LogModel

/// Where the rows of a block on its way stand in other blocks of columns: their lines need not be cut again.
public struct MovedRows {
    private var blocks: [ColumnBlock] = []
    /// Those of one block ascend.
    private var pieces: [(block: Int, rows: Range<Int>)] = []
    private var count = 0
    public private(set) var isGivenUp = false

    public init() {}

    /// No more are held in memory for one block.
    private static let blocksMax = 64
    /// Shorter pieces take longer to move than to cut.
    private static let pieceRowsMin = 8
    /// Where more than one row of so many has no template, they may find one together, unless most come from one block.
    private static let rowsPerWholeLine = 8

    /// - Parameter block: nil: they stand in no columns.
    public mutating func append(_ rows: Range<Int>, of block: ColumnBlock?) {
        guard let block, !isGivenUp, blocks.count < Self.blocksMax else {
            (blocks, pieces, isGivenUp) = ([], [], true)
            return
        }
        let number = blocks.firstIndex { $0 === block } ?? blocks.count
        if number == blocks.count { blocks.append(block) }
        if let last = pieces.last, last.block == number, last.rows.upperBound == rows.lowerBound {
            pieces[pieces.count - 1].rows = last.rows.lowerBound..<rows.upperBound
        } else {
            pieces.append((number, rows))
        }
        count += rows.count
    }

    /// Lines of another version are cut again, which upgrades them.
    var areOfCurrentVersion: Bool { blocks.allSatisfy { $0.index.version == SegmentFormat.version } }

    var times: [Timestamp] { pieces.reduce(into: []) { $0 += blocks[$1.block].times[$1.rows] } }

    /// Of each row the place of its template; nil: the lines are better cut anew.
    func codes(_ layout: inout BlockLayout) -> [Int64]? {
        if pieces.isEmpty || count < pieces.count * Self.pieceRowsMin { return nil }
        let whole = blocks.map { block in block.index.templates.firstIndex { block.templates[$0.number] == .whole } ?? -1 }
        let wholeRows = pieces.reduce(0) { sum, piece in
            sum + blocks[piece.block].codes[piece.rows].count { [code = whole[piece.block]] in Int($0) == code }
        }
        var rowsOfBlock = [Int](repeating: 0, count: blocks.count)
        for piece in pieces { rowsOfBlock[piece.block] += piece.rows.count }
        if wholeRows * Self.rowsPerWholeLine > count && rowsOfBlock.allSatisfy({ 2 * $0 < count }) { return nil }
        var places = blocks.map { [Int](repeating: -1, count: $0.index.templates.count) }
        var codes: [Int64] = []
        codes.reserveCapacity(count)
        for (number, rows) in pieces {
            let block = blocks[number]
            for code in block.codes[rows].lazy.map({ Int($0) }) {
                if places[number][code] < 0 {
                    guard let place = layout.place(of: block.templates[block.index.templates[code].number].text) else { return nil }
                    places[number][code] = place
                }
                codes.append(Int64(places[number][code]))
            }
        }
        return codes
    }

    /// By column of the new block. Slots share columns by the same rule in all blocks, so of a piece each takes a run of one old column.
    func values(_ layout: BlockLayout, codes: [Int64], lineBytes: Int) throws(FormatError) -> [MovedValues] {
        var all = [MovedValues](repeating: MovedValues(), count: layout.columnCount)
        var walks = blocks.map { Walk($0) }
        var start = 0
        for (number, rows) in pieces {
            let block = blocks[number]
            _ = walks[number].advance(to: rows.lowerBound)
            for run in walks[number].advance(to: rows.upperBound) {
                let column = layout.templates[Int(codes[start + run.row - rows.lowerBound])].columns[run.slot]
                if walks[number].sources[run.column] == nil {
                    walks[number].sources[run.column] = (column, all[column].sources.count)
                    all[column].sources.append(try MovedValues.Source(run.column, of: block))
                }
                guard let source = walks[number].sources[run.column], source.column == column else { throw Self.unlike }
                all[column].slices.append((source.number, run.values))
                all[column].count += run.values.count
            }
            start += rows.count
        }
        guard all.map(\.count) == layout.valueCounts(codes) else { throw Self.unlike }
        for column in all.indices {
            all[column].bytesMax = lineBytes
            all[column].findRows = { layout.rows(of: column, codes: codes) }
        }
        return all
    }

    private static var unlike: FormatError { FormatError(.invalid("slots that share columns in another way"), at: 0) }

    /// Goes through the rows of a block, and counts the values of each column on the way.
    private struct Walk {
        /// Values of a column, with a row and its slot that has one of them.
        typealias Run = (column: Int, values: Range<Int>, row: Int, slot: Int)

        /// By column which source of which new column it is.
        var sources: [(column: Int, number: Int)?]
        private let block: ColumnBlock
        private var row = 0
        private var passed: [Int]
        /// By template and by column, zero between two steps.
        private var rows: [Int]
        private var values: [Int]

        init(_ block: ColumnBlock) {
            self.block = block
            sources = Array(repeating: nil, count: block.index.columns.count)
            passed = Array(repeating: 0, count: sources.count)
            (rows, values) = (Array(repeating: 0, count: block.index.templates.count), passed)
        }

        mutating func advance(to end: Int) -> [Run] {
            var (firsts, runs): ([Int], [Run]) = ([], [])
            let codes = block.codes
            for row in row..<end {
                if rows[Int(codes[row])] == 0 { firsts.append(row) }
                rows[Int(codes[row])] += 1
            }
            for row in firsts {
                for (slot, column) in block.index.templates[Int(codes[row])].columns.enumerated() {
                    if values[column] == 0 { runs.append((column, 0..<0, row, slot)) }
                    values[column] += rows[Int(codes[row])]
                }
                rows[Int(codes[row])] = 0
            }
            for at in runs.indices {
                let column = runs[at].column
                runs[at].values = passed[column]..<passed[column] + values[column]
                (passed[column], values[column]) = (runs[at].values.upperBound, 0)
            }
            row = end
            return runs
        }
    }
}
