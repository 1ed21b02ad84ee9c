import LogModel

/// A block of columns with its stored frames: columns are unpacked when they are first needed, lines put together when they are asked for.
final class ColumnBlock {
    let index: BlockIndex
    let templates: [LineTemplate]
    let frames: ColumnFrames
    let times: [Timestamp]
    /// For each row its place in `index.templates`.
    let codes: [UInt16]
    /// Of each template how many rows it has.
    let rowsOfTemplate: [Int]
    /// Rows of sets of templates that were asked for: many columns have the same.
    private var knownRows: [(templates: [Bool], rows: RowBits)] = []
    private let keptRows: TemplateRows?
    private var open: [OpenColumn?]

    init(_ index: BlockIndex, templates: [LineTemplate], frames: ColumnFrames, times: [Timestamp]) throws(FormatError) {
        (self.index, self.templates, self.frames, self.times) = (index, templates, frames, times)
        guard index.templates.count <= UInt16.max else { throw FormatError(.invalid("\(index.templates.count) templates"), at: 0) }
        var counts = [Int](repeating: 0, count: index.templates.count)
        let codes = try index.codes.shortCodes(frames, below: counts.count)
        let kept = TemplateRows(codes, templates: counts.count, frames)
        if let kept { counts = counts.indices.map { kept.count(of: $0) } } else { for code in codes { counts[Int(code)] &+= 1 } }
        guard codes.count == times.count else { throw FormatError(.truncated(needed: times.count, left: codes.count), at: 0) }
        var rows = [Int](repeating: 0, count: index.columns.count)
        for (template, count) in zip(index.templates, counts) { for column in template.columns { rows[column] += count } }
        for (column, rows) in rows.enumerated() where rows != index.columns[column].count {
            throw FormatError(.invalid("column \(column) of \(index.columns[column].count) values for \(rows) rows"), at: 0)
        }
        (self.codes, rowsOfTemplate, keptRows) = (codes, counts, kept)
        open = Array(repeating: nil, count: index.columns.count)
    }

    var count: Int { codes.count }

    func column(_ number: Int) throws(FormatError) -> OpenColumn {
        if let column = open[number] { return column }
        let column = try OpenColumn(index.columns[number], frames)
        open[number] = column
        return column
    }

    /// The rows of some templates, which are given by their places.
    func rows(ofTemplates isIn: [Bool]) -> RowBits {
        if !isIn.contains(false) { return RowBits(all: count) }
        if let keptRows { return keptRows.rows(of: isIn) }
        if let known = knownRows.suffix(16).first(where: { $0.templates == isIn }) { return known.rows }
        var rows = RowBits(none: count)
        isIn.withUnsafeBufferPointer { isIn in codes.withUnsafeBufferPointer { codes in rows.insert { isIn[Int(codes[$0])] } } }
        knownRows.append((isIn, rows))
        return rows
    }

    /// Those that have a value of the column.
    func users(of column: Int) -> RowBits {
        index.columns[column].count == count ? RowBits(all: count) : rows(ofTemplates: index.templates.map { $0.columns.contains(column) })
    }

    /// Of each value of a column its row.
    func rows(of column: Int) -> [UInt32] { index.columns[column].count == count ? RowLists.all(0..<count) : users(of: column).rows }

    /// Writes the lines of `wanted` (nil: all) into the batch; rows in between have no bytes.
    ///
    /// - Parameters:
    ///   - bytesMax: of all lines of the block.
    ///   - projected: by template how its lines are written instead.
    func render(
        _ wanted: RowBits?, bytesMax: Int, projected: [ProjectedTemplate?] = [], into lines: inout [UInt8], ends: inout [UInt32]
    ) throws(FormatError) {
        // Few lines need few values.
        let listed = wanted?.rows
        let isSparse = (listed?.count ?? count) < count / 8
        var needed = rowsOfTemplate
        if let listed {
            needed = Array(repeating: 0, count: needed.count)
            for row in listed { needed[Int(codes[Int(row)])] += 1 }
        }
        let sources = needed.indices.map { place -> Source? in
            if needed[place] == 0 { return nil }
            let template = index.templates[place]
            guard !projected.isEmpty, let projected = projected[place] else {
                return Source(texts: templates[template.number].texts, columns: template.columns)
            }
            return Source(texts: projected.texts, columns: projected.slots.map { template.columns[$0.number] })
        }
        var capacity = 0
        var isRead = [Bool](repeating: false, count: index.columns.count)
        for case (let source?, let rows) in zip(sources, needed) {
            let longest = source.columns.reduce(source.texts.reduce(0) { $0 + $1.count }) { $0 + index.columns[$1].stamp.longest }
            capacity = min(bytesMax, capacity + min(bytesMax, longest) * rows)
            for column in source.columns { isRead[column] = true }
        }
        var picked = [OpenColumn?](repeating: nil, count: isSparse ? isRead.count : 0)
        let plans = try plan(sources, isRead) { column throws(FormatError) in
            guard isSparse, let wanted else { return try self.column(column) }
            if picked[column] == nil {
                picked[column] = try OpenColumn(index.columns[column], frames, only: users(of: column).places(of: wanted))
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
        if let failed { throw FormatError(.invalid("line \(failed) cannot be put together"), at: 0) }
        guard wanted != nil || !projected.isEmpty || Int(ends.last ?? 0) == bytesMax else {
            throw FormatError(.invalid("lines come to \(ends.last ?? 0) of \(bytesMax) bytes"), at: 0)
        }
    }

    /// A text, and the value behind it.
    private struct Op {
        var text: Stored<UInt8>
        /// Nil: the last text has no value behind it.
        var cursor: UnsafePointer<ColumnCursor>?
        var column: Int

        /// - Parameter next: of each column the number of its next value.
        @inline(__always)
        func write(_ next: UnsafePointer<Int>, time: Timestamp, to out: inout LineBuffer) -> Bool {
            guard out.append(text) else { return false }
            guard let cursor else { return true }
            return ColumnCursor.append(cursor, next[column], time: time, to: &out)
        }
    }

    /// What lines of a template are written from.
    private struct Source {
        var texts: [[UInt8]]
        var columns: [Int]
    }

    private struct Plan {
        var ops: Stored<Op>
        /// Those of its columns that are read in any template, each once.
        var columns: Stored<Int>
    }

    /// For each template what to write, one after the other; nothing for those that no wanted line has.
    private func plan(_ sources: [Source?], _ isRead: [Bool], _ column: (Int) throws(FormatError) -> OpenColumn) throws(FormatError)
        -> Stored<Plan>
    {
        var (plans, ops, read): ([Plan], [Op], [Int]) = ([], [], [])
        // What comes before the next value that is not the same in all lines.
        var text: [UInt8] = []
        text.reserveCapacity(256)
        plans.reserveCapacity(sources.count)
        func close(_ cursor: ColumnCursor?, _ column: Int) {
            ops.append(op(text, cursor, column))
            text.removeAll(keepingCapacity: true)
        }
        for (template, source) in zip(index.templates, sources) {
            if let source {
                for (slot, number) in source.columns.enumerated() {
                    let open = try column(number)
                    text += source.texts[slot]
                    for piece in open.pieces {
                        text += piece.text.buffer
                        if piece.cursor.kind == .constant { text += piece.cursor.texts.bytes.buffer } else { close(piece.cursor, number) }
                    }
                    text += open.tail
                }
                text += source.texts[source.columns.count]
                close(nil, 0)
            }
            for column in template.columns where isRead[column] { read.append(column) }
            plans.append(Plan(ops: frames.memory.copy(ops), columns: frames.memory.copy(read)))
            ops.removeAll(keepingCapacity: true)
            read.removeAll(keepingCapacity: true)
        }
        return frames.memory.copy(plans)
    }

    private func op(_ text: [UInt8], _ cursor: ColumnCursor?, _ column: Int) -> Op {
        let held = cursor.map { cursor in
            let held = frames.memory.allocate(ColumnCursor.self, 1)
            held.initialize(to: cursor)
            return UnsafePointer(held)
        }
        return Op(text: frames.memory.copy(text), cursor: held, column: column)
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

    /// Of the given rows those of some templates, and the numbers that their values have in a column of them all.
    func values(of column: Int, templates: [Int], in rows: RowBits) -> (rows: [UInt32], values: [Int]) {
        var wanted = self.rows(ofTemplates: index.templates.indices.map { templates.contains($0) })
        wanted.formIntersection(rows)
        return (wanted.rows, users(of: column).places(of: wanted))
    }

}
