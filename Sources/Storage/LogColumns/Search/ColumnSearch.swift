import LogModel
import LogScan

/// Searches the columns of a block for needles; only lines that columns cannot decide are rendered.
public struct ColumnSearch {
    typealias Found = Matches<RowBits>

    /// A part of a needle in the values of a column.
    private struct PlacedPiece: Hashable {
        var column: Int
        var range: Range<Int>
        var isWhole: Bool
    }

    /// So few bytes are somewhere in most values: only their place in a value tells something.
    private static let shortPieceBytesMax = 3
    /// Less than this share of a block's lines is written quicker than compared.
    static let comparedShare = 6

    let block: ColumnBlock
    /// Nil: they were not loaded.
    let filters: (any SkipFilters)?
    let map: (LineNeedle) -> NeedleMap
    /// Raw bytes of the block's lines.
    let lineBytes: Int
    /// Of the block in its segment; nil: what is found out is not kept.
    public var number: Int?
    private var lines: [UInt8] = []
    private var ends: [UInt32] = []
    public internal(set) var rowsRendered = 0
    public internal(set) var bytesRendered = 0
    /// By tests of labels.
    public internal(set) var rowsFailed = 0

    public init(block: ColumnBlock, filters: (any SkipFilters)?, lineBytes: Int, map: @escaping (LineNeedle) -> NeedleMap) {
        (self.block, self.filters, self.lineBytes, self.map) = (block, filters, lineBytes, map)
    }

    /// Returns the ends that the lines of these rows have as they are stored.
    mutating func lineEnds(of rows: RowBits) throws(FormatError) -> [UInt32] {
        if rows.population > block.count / Self.comparedShare { return try UnwrittenLines(block, lineBytes: lineBytes).ends }
        try block.render(rows, bytesMax: lineBytes, into: &lines, ends: &ends)
        bytesRendered += Int(ends.last ?? 0)
        return ends
    }

    /// Exact among `rows`; it may have other rows too.
    public mutating func rows(holding factors: LineFactors, of rows: RowBits) throws(FormatError) -> RowBits {
        let found = try evaluate(factors)
        var unknown = found.undecided
        unknown.formIntersection(rows)
        if unknown.isEmpty { return found.certain }
        try block.render(unknown, bytesMax: lineBytes, into: &lines, ends: &ends)
        var all = found.certain
        lines.withUnsafeBytes { lines in
            for row in unknown.rows {
                let range = (row == 0 ? 0 : Int(ends[Int(row) - 1]))..<Int(ends[Int(row)])
                if LineSearch.holds(factors, UnsafeRawBufferPointer(rebasing: lines[range])) { all.insert(Int(row)) }
            }
        }
        rowsRendered += unknown.population
        bytesRendered += Int(ends.last ?? 0)
        return all
    }

    func evaluate(_ factors: LineFactors) throws(FormatError) -> Found {
        try factors.evaluate(among: RowBits(all: block.count)) { (needle) throws(FormatError) in try evaluate(needle: needle) }
    }

    /// - Parameter isWanted: by template, whether the result must hold for its rows; nil: for all.
    func evaluate(needle: LineNeedle, in isWanted: [Bool]? = nil) throws(FormatError) -> Found {
        var found = Found(exactly: RowBits(none: block.count))
        if filters?.mayHaveMarkers(of: needle) == false { return found }
        let map = map(needle)
        let proof = BlockProof(index: block.index, filters: filters, map: self.map)
        let look = PieceProof(map, block.index, filters: filters)
        var isSure = [Bool](repeating: false, count: block.index.templates.count)
        var isPossible = isSure
        var pieces: [PlacedPiece: RowBits] = [:]
        for place in isSure.indices where map.ways[block.index.templates[place].number] != .nowhere && isWanted?[place] != false {
            let template = block.index.templates[place]
            let way = map.places[template.number]
            if way.isInText {
                isSure[place] = true
            } else if way.isOpen {
                isPossible[place] = true
            } else {
                for alignment in way.alignments where !isPossible[place] && proof.isPossible(alignment, template, look) {
                    // The longest piece tells most.
                    let piece = alignment.max { $0.range.count < $1.range.count }
                    let repeats = alignment.allSatisfy { block.index.columns[template.columns[$0.slot]].hasFewValues }
                    if let piece, piece.range.count <= Self.shortPieceBytesMax || repeats, !needle.isFolded {
                        found.certain.formUnion(try rows(of: place, aligned: alignment, needle, &pieces))
                    } else if let piece, piece.range.count > 1 {
                        let part = Array(needle.bytes[piece.range])
                        try mark(
                            template.columns[piece.slot], holding: needle.isFolded ? LineNeedle(folding: part) : LineNeedle(part),
                            in: &found.possible)
                    } else {
                        isPossible[place] = true
                    }
                }
            }
        }
        // Every column is in some template.
        let areAllOpen = isWanted == nil && !isSure.contains(true)
        var isOpen = [Bool](repeating: areAllOpen, count: block.index.columns.count)
        for place in isSure.indices where !areAllOpen && !isSure[place] && isWanted?[place] != false {
            for column in block.index.templates[place].columns { isOpen[column] = true }
        }
        for column in isOpen.indices
        where isOpen[column] && look.admits(block.index.columns[column].stamp) && look.mayHold(block.index.columns[column]) {
            if let form = block.index.columns[column].form as? FieldsForm {
                try mark(form, column, look, in: &found)
            } else if let form = block.index.columns[column].form as? ShapeForm, !form.mayOverlapSeparator(needle.bytes[...], look) {
                // Most parts are dictionaries, or numbers that cannot hold the needle, so no value is rendered.
                for part in form.parts where look.mayHold(part, needle.bytes[...], isWhole: false) {
                    try mark(column, part: part, holding: needle, in: &found.certain)
                }
            } else {
                try mark(column, holding: needle, in: &found.certain)
            }
        }
        if isSure.contains(true) { found.certain.formUnion(block.rows(ofTemplates: isSure)) }
        if isPossible.contains(true) { found.possible.formUnion(block.rows(ofTemplates: isPossible)) }
        found.possible.formUnion(found.certain)
        if let number, isWanted == nil, found.possible.isEmpty { map.note(.noneByColumn, of: number) }
        return found
    }

    /// The rows of a template in which the needle lies across texts and slots in this way.
    private func rows(of place: Int, aligned alignment: [NeedlePlaces.Piece], _ needle: LineNeedle, _ known: inout [PlacedPiece: RowBits])
        throws(FormatError) -> RowBits
    {
        var rows = block.rows(ofTemplate: place)
        for piece in alignment where !rows.isEmpty {
            let placed = PlacedPiece(column: block.index.templates[place].columns[piece.slot], range: piece.range, isWhole: piece.isWhole)
            if known[placed] == nil { known[placed] = try self.rows(holding: placed, of: needle) }
            if let holding = known[placed] { rows.formIntersection(holding) }
        }
        return rows
    }

    /// The first piece of a needle ends a value, and the last one begins it.
    private func rows(holding piece: PlacedPiece, of needle: LineNeedle) throws(FormatError) -> RowBits {
        let bytes = Array(needle.bytes[piece.range])
        func holds(_ value: UnsafeRawBufferPointer) -> Bool {
            guard piece.isWhole ? value.count == bytes.count : value.count >= bytes.count else { return false }
            let start = piece.range.lowerBound == 0 ? value.count - bytes.count : 0
            return bytes.indices.allSatisfy { value[start + $0] == bytes[$0] }
        }
        let column = try block.column(piece.column)
        var values = RowBits(none: column.count)
        if let cursor = column.plain, cursor.kind == .dictionary {
            values = RowBits(cursor.codes, among: (0..<cursor.texts.count).map { holds(cursor.texts[$0].raw) })
        } else {
            let ofColumn = block.rows(of: piece.column)
            let verdicts = try column.map(times: { block.times[Int(ofColumn[$0])] }, holds)
            values.insert { verdicts[$0] }
        }
        return block.users(of: piece.column).picked(values)
    }

    /// Searches the fields. A needle with delimiters may lie across them: the rows that hold its longest parts are then possible.
    private func mark(_ form: FieldsForm, _ column: Int, _ look: PieceProof, in found: inout Found) throws(FormatError) {
        let parts = look.needle.bytes.split(whereSeparator: form.syntax.isDelimiter).sorted { $0.count > $1.count }.prefix(3)
        let (fields, rows) = (try OpenFields(form, block.frames, count: block.index.columns[column].count), block.rows(of: column))
        var held = RowBits(all: fields.count)
        for part in parts where !held.isEmpty {
            held.formIntersection(
                try fields.holding(
                    look.part(part), mayHold: { look.mayHold($0, part, isWhole: false) }, time: { block.times[Int(rows[$0])] }))
        }
        held = block.users(of: column).picked(held)
        if parts.first?.count == look.needle.bytes.count { found.certain.formUnion(held) } else { found.possible.formUnion(held) }
    }

    /// - Parameter part: the part of the column's shape to search; nil: its whole values.
    private func mark(_ column: Int, part: Column? = nil, holding needle: LineNeedle, in rows: inout RowBits) throws(FormatError) {
        let block = block

        var ofColumn: [UInt32]?
        func row(_ value: Int) -> Int {
            if ofColumn == nil { ofColumn = block.rows(of: column) }
            return Int(ofColumn![value])
        }
        if try (part ?? block.index.columns[column]).isDictionary(without: needle, block.frames) { return }
        let values = if let part { try OpenColumn(part, block.frames) } else { try block.column(column) }
        guard let held = try values.holding(needle, times: { block.times[row($0)] }) else { return }
        rows.formUnion(block.users(of: column).picked(held))
    }
}

extension Column {
    /// Whether its values are compared once for many rows.
    fileprivate var hasFewValues: Bool { form is DictionaryForm || form is ConstantForm }
}
