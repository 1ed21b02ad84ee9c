import LogModel
import LogScan

/// A block of columns with its stored frames: columns are unpacked when they are first needed, lines put together when they are asked for.
public final class ColumnBlock {
    let index: BlockIndex
    let templates: [LineTemplate]
    let frames: ColumnFrames
    private let givenTimes: [Timestamp]
    /// Read them only after opening the column that needs them: see ``deferTimes(_:)``.
    public var times: [Timestamp] { frames.loadedTimes ?? givenTimes }
    /// For each row its place in `index.templates`.
    let codes: [UInt16]
    /// Of each template how many rows it has.
    let rowsOfTemplate: [Int]
    /// Rows of sets of templates that were asked for: many columns have the same.
    private var knownRows: [(templates: [Bool], rows: RowBits)] = []
    /// By column, the results of ``users(of:)`` and ``rows(of:)``.
    private var knownUsers: [(bits: RowBits?, list: [UInt32]?)]
    private var keptRows: TemplateRows?
    /// For more templates than `keptRows` takes.
    private lazy var lists = TemplateLists(index, codes: codes)
    /// Making ``TemplateRows`` or ``TemplateLists`` costs about as much as finding the rows of so many sets.
    private static let setsBeforeTemplateRows = 4
    private var open: [OpenColumn?]
    /// Templates from this place on were made by ``narrowed(to:)``, and have only some keys of their lines.
    private let firstNarrow: Int

    public convenience init(_ index: BlockIndex, templates: [LineTemplate], frames: ColumnFrames, times: [Timestamp]) throws(FormatError) {
        guard index.templates.count <= UInt16.max else { throw FormatError(.invalid("\(index.templates.count) templates"), at: 0) }
        let codes = try index.codes.shortCodes(frames, below: index.templates.count)
        try self.init(index, templates: templates, frames: frames, times: times, codes: codes, firstNarrow: .max)
    }

    /// - Parameter known: how many rows each template has, if the caller has counted them.
    init(
        _ index: BlockIndex, templates: [LineTemplate], frames: ColumnFrames, times: [Timestamp], codes: [UInt16], firstNarrow: Int,
        counts known: [Int]? = nil
    ) throws(FormatError) {
        (self.index, self.templates, self.frames, givenTimes, self.firstNarrow) = (index, templates, frames, times, firstNarrow)
        var counts = known ?? [Int](repeating: 0, count: index.templates.count)
        let kept = firstNarrow == .max ? TemplateRows(codes, templates: counts.count, frames) : nil
        if let kept {
            counts = counts.indices.map { kept.count(of: $0) }
        } else if known == nil {
            counts.withUnsafeMutableBufferPointer { counts in for code in codes { counts[Int(code)] &+= 1 } }
        }
        guard codes.count == times.count else { throw FormatError(.truncated(needed: times.count, left: codes.count), at: 0) }
        var rows = [Int](repeating: 0, count: index.columns.count)
        for (template, count) in zip(index.templates, counts) { for column in template.columns { rows[column] += count } }
        for (column, rows) in rows.enumerated() where rows != index.columns[column].count {
            throw FormatError(.invalid("column \(column) of \(index.columns[column].count) values for \(rows) rows"), at: 0)
        }
        (self.codes, rowsOfTemplate, keptRows) = (codes, counts, kept)
        open = Array(repeating: nil, count: index.columns.count)
        knownUsers = Array(repeating: (nil, nil), count: index.columns.count)
    }

    public var count: Int { codes.count }

    /// The same block, in which these rows have copies of their templates, after all others; nil if it cannot have more templates.
    func separating(_ rows: RowBits) throws(FormatError) -> ColumnBlock? {
        guard firstNarrow == .max, 2 * index.templates.count <= UInt16.max else { return nil }
        var (doubled, codes) = (index, codes)
        doubled.templates += index.templates
        for row in rows.rows { codes[Int(row)] += UInt16(index.templates.count) }
        let block = try ColumnBlock(
            doubled, templates: templates, frames: frames, times: times, codes: codes, firstNarrow: doubled.templates.count)
        block.open = open
        return block
    }

    /// The same block with other values in some columns, which are given by their numbers. Sparse reads still get the stored values.
    func replacing(_ columns: [Int: OpenColumn]) throws(FormatError) -> ColumnBlock {
        let block = try ColumnBlock(
            index, templates: templates, frames: frames, times: times, codes: codes, firstNarrow: min(firstNarrow, index.templates.count),
            counts: rowsOfTemplate)
        block.open = open.indices.map { columns[$0] ?? open[$0] }
        return block
    }

    /// The same rows with other templates, in the same places, which write the same lines. Nil if some rows have templates of their own.
    func restructured(_ index: BlockIndex, templates: [LineTemplate]) throws(FormatError) -> ColumnBlock? {
        guard firstNarrow == .max else { return nil }
        return try ColumnBlock(
            index, templates: templates, frames: frames, times: times, codes: codes, firstNarrow: .max, counts: rowsOfTemplate)
    }

    /// Whether so few rows are rendered from their own values, rather than from whole columns.
    func isSparse(_ rowCount: Int) -> Bool { rowCount < count / 8 }

    func column(_ number: Int) throws(FormatError) -> OpenColumn {
        if let column = open[number] { return column }
        let column = try column(number, only: nil)
        open[number] = column
        return column
    }

    /// - Parameter picks: the numbers of the wanted values, ascending; nil: all.
    func column(_ number: Int, only picks: [Int]?) throws(FormatError) -> OpenColumn {
        let needsTimes = index.columns[number].form is FieldsForm
        if needsTimes { try frames.loadTimes() }
        return try OpenColumn(index.columns[number], frames, only: picks, times: needsTimes ? rows(of: number).map { times[Int($0)] } : nil)
    }

    /// The rows of some templates, which are given by their places.
    func rows(ofTemplates isIn: [Bool]) -> RowBits {
        if !isIn.contains(false) { return RowBits(all: count) }
        if !isIn.contains(true) { return RowBits(none: count) }
        if let keptRows { return keptRows.rows(of: isIn) }
        if usesLists && zip(isIn, rowsOfTemplate).reduce(0, { $0 &+ ($1.0 ? $1.1 : 0) }) < count / 2 {
            var rows = RowBits(none: count)
            for place in isIn.indices where isIn[place] { lists.insertRows(ofTemplate: place, into: &rows) }
            return rows
        }
        if let known = knownRows.suffix(16).first(where: { $0.templates == isIn }) { return known.rows }
        var rows = RowBits(none: count)
        isIn.withUnsafeBufferPointer { isIn in codes.withUnsafeBufferPointer { codes in rows.insert { isIn[Int(codes[$0])] } } }
        knownRows.append((isIn, rows))
        if knownRows.count == Self.setsBeforeTemplateRows && !hasManyTemplates { keptRows = TemplateRows(codes, templates: isIn.count) }
        return rows
    }

    func rows(ofTemplate place: Int) -> RowBits {
        guard usesLists else { return rows(ofTemplates: index.templates.indices.map { $0 == place }) }
        var rows = RowBits(none: count)
        lists.insertRows(ofTemplate: place, into: &rows)
        return rows
    }

    private var hasManyTemplates: Bool { index.templates.count > TemplateRows.templatesMax }

    private var usesLists: Bool { hasManyTemplates && knownRows.count >= Self.setsBeforeTemplateRows }

    /// By place, whether a template has one of these rows.
    func templates(with rows: RowBits) -> [Bool] {
        // Only the smaller one of the set and its complement is visited.
        let isMost = rows.population > count / 2
        var visited = rows
        if isMost {
            visited = RowBits(all: count)
            visited.subtract(rows)
        }
        var counts = [Int](repeating: 0, count: rowsOfTemplate.count)
        counts.withUnsafeMutableBufferPointer { [codes] counts in
            for row in visited.rows { counts[Int(codes[Int(row)])] &+= 1 }
        }
        return isMost ? zip(counts, rowsOfTemplate).map { $0 < $1 } : counts.map { $0 > 0 }
    }

    /// Those that have a value of the column.
    func users(of column: Int) -> RowBits {
        if index.columns[column].count == count { return RowBits(all: count) }
        if let known = knownUsers[column].bits { return known }
        var users = RowBits(none: count)
        if usesLists {
            lists.insertRows(ofColumn: column, into: &users)
        } else {
            users = rows(ofTemplates: index.templates.map { $0.columns.contains(column) })
        }
        knownUsers[column].bits = users
        return users
    }

    /// Of each value of a column its row.
    func rows(of column: Int) -> [UInt32] {
        let rows = knownUsers[column].list ?? users(of: column).rows
        knownUsers[column].list = rows
        return rows
    }

    /// Writes the lines of `wanted` (nil: all) into the batch; rows in between have no bytes.
    ///
    /// - Parameters:
    ///   - bytesMax: of all lines of the block.
    ///   - projected: by template how its lines are written instead.
    public func render(
        _ wanted: RowBits?, bytesMax: Int, projected: [ProjectedTemplate?] = [], into lines: inout [UInt8], ends: inout [UInt32]
    ) throws(FormatError) {
        // Few lines need few values.
        let listed = wanted?.rows
        let isSparse = isSparse(listed?.count ?? count)
        var needed = rowsOfTemplate
        if let listed {
            needed = Array(repeating: 0, count: needed.count)
            needed.withUnsafeMutableBufferPointer { [codes] needed in for row in listed { needed[Int(codes[Int(row)])] += 1 } }
        }
        let sources = needed.indices.map { place -> Source? in
            if needed[place] == 0 { return nil }
            let template = index.templates[place]
            if !projected.isEmpty, let projected = projected[place] {
                return Source(text: projected.text, columns: projected.slots.map { template.columns[$0.number] })
            }
            let known = templates[template.number]
            if place >= firstNarrow && !known.isWhole { return Source(text: [0], columns: template.columns.suffix(1)) }
            return Source(text: known.bytes, columns: place < firstNarrow ? template.columns : [template.columns[0]])
        }
        var capacity = 0
        var isRead = [Bool](repeating: false, count: index.columns.count)
        for case (let source?, let rows) in zip(sources, needed) {
            let longest = source.columns.reduce(source.text.count) { $0 + index.columns[$1].stamp.longest }
            capacity = min(bytesMax, capacity + min(bytesMax, longest) * rows)
            for column in source.columns { isRead[column] = true }
        }
        var picked = [OpenColumn?](repeating: nil, count: isSparse ? isRead.count : 0)
        let plans = try plan(sources, isRead, countsOthers: !isSparse) { column throws(FormatError) in
            guard isSparse, let wanted else { return try self.column(column) }
            if picked[column] == nil {
                picked[column] = try self.column(column, only: users(of: column).places(of: wanted))
            }
            return picked[column]!
        }

        if lines.count < capacity { lines.append(contentsOf: repeatElement(0, count: capacity - lines.count)) }
        if ends.count > count { ends.removeLast(ends.count - count) } else { ends += repeatElement(0, count: count - ends.count) }
        var failed: Int?
        lines.withUnsafeMutableBufferPointer { buffer in
            guard let base = buffer.baseAddress ?? UnsafeMutablePointer(bitPattern: 1) else { return }
            let out = LineBuffer(base, capacity: capacity)
            failed = ends.withUnsafeMutableBufferPointer { write(plans, listed, countsOthers: !isSparse, to: out, ends: $0) }
        }
        if let failed { throw FormatError(.invalid("cannot render line \(failed)"), at: 0) }
        guard wanted != nil || !projected.isEmpty || Int(ends.last ?? 0) == bytesMax else {
            throw FormatError(.invalid("lines total \(ends.last ?? 0) of \(bytesMax) bytes"), at: 0)
        }
    }

    /// What lines of a template are written from.
    private struct Source {
        /// With a zero byte for each column.
        var text: [UInt8]
        var columns: [Int]
    }

    private struct Plan {
        var ops: Stored<WriteOp>
        /// Those of its columns that are read in any template, each once.
        var columns: Stored<Int>
    }

    /// For each template what to write, one after the other; nothing for those that no wanted line has.
    private func plan(_ sources: [Source?], _ isRead: [Bool], countsOthers: Bool, _ column: (Int) throws(FormatError) -> OpenColumn)
        throws(FormatError) -> Stored<Plan>
    {
        var (plans, ops, read) = ([Plan](), WriteOps(frames.memory), [Int]())
        plans.reserveCapacity(sources.count)
        let unused = Plan(ops: .none, columns: .none)
        for place in sources.indices {
            if sources[place] == nil && !countsOthers {
                plans.append(unused)
                continue
            }
            if let source = sources[place] {
                try source.text.withBytes { (text) throws(FormatError) in
                    var start = 0
                    for number in source.columns {
                        var end = start
                        while text[end] != 0 { end += 1 }
                        ops.add(UnsafeRawBufferPointer(rebasing: text[start..<end]))
                        ops.add(try column(number), column: number)
                        start = end + 1
                    }
                    ops.add(UnsafeRawBufferPointer(rebasing: text[start...]))
                }
            }
            for column in index.templates[place].columns where isRead[column] { read.append(column) }
            if sources[place] == nil && read.isEmpty {
                plans.append(unused)
                continue
            }
            plans.append(Plan(ops: ops.finish(), columns: frames.memory.copy(read)))
            read.removeAll(keepingCapacity: true)
        }
        return frames.memory.copy(plans)
    }

    /// Answers the row that could not be written, if there is one.
    ///
    /// - Parameters:
    ///   - rows: nil: all.
    ///   - countsOthers: columns have the values of the rows in between, too.
    private func write(
        _ plans: Stored<Plan>, _ rows: [UInt32]?, countsOthers: Bool, to room: LineBuffer, ends: UnsafeMutableBufferPointer<UInt32>
    ) -> Int? {
        // Of each column the number of its next value.
        let next = frames.memory.allocate(Int.self, index.columns.count)
        next.initialize(repeating: 0, count: index.columns.count)
        let (codes, times) = (codes, times)
        var (out, passed) = (room, 0)
        for row in (rows ?? RowLists.all(0..<count)).lazy.map({ Int($0) }) {
            let end = UInt32(truncatingIfNeeded: out.count)
            for other in passed..<row { ends[other] = end }
            if countsOthers { for other in passed..<row { for column in plans[Int(codes[other])].columns.buffer { next[column] &+= 1 } } }
            let (plan, time) = (plans[Int(codes[row])], times[row])
            for op in plan.ops.buffer where !op.write(next, time: time, to: &out) { return row }
            for column in plan.columns.buffer { next[column] &+= 1 }
            (ends[row], passed) = (UInt32(truncatingIfNeeded: out.count), row + 1)
        }
        ends[passed...].update(repeating: UInt32(truncatingIfNeeded: out.count))
        return nil
    }
}
