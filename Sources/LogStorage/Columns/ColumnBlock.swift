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
    /// Of each column the places of the templates that use it.
    private(set) lazy var users: [[Int]] = {
        var users = [[Int]](repeating: [], count: index.columns.count)
        for (place, template) in index.templates.enumerated() { for column in template.columns { users[column].append(place) } }
        return users
    }()
    private var open: [OpenColumn?]

    init(_ index: BlockIndex, templates: [LineTemplate], frames: ColumnFrames, times: [Timestamp]) throws(FormatError) {
        (self.index, self.templates, self.frames, self.times) = (index, templates, frames, times)
        guard index.templates.count <= UInt16.max else { throw FormatError(.invalid("\(index.templates.count) templates"), at: 0) }
        var counts = [Int](repeating: 0, count: index.templates.count)
        let codes = try index.codes.shortCodes(frames, counting: &counts)
        guard codes.count == times.count else { throw FormatError(.truncated(needed: times.count, left: codes.count), at: 0) }
        var rows = [Int](repeating: 0, count: index.columns.count)
        for (template, count) in zip(index.templates, counts) { for column in template.columns { rows[column] += count } }
        for (column, rows) in rows.enumerated() where rows != index.columns[column].count {
            throw FormatError(.invalid("column \(column) of \(index.columns[column].count) values for \(rows) rows"), at: 0)
        }
        (self.codes, rowsOfTemplate) = (codes, counts)
        open = Array(repeating: nil, count: index.columns.count)
    }

    var count: Int { codes.count }

    func column(_ number: Int) throws(FormatError) -> OpenColumn {
        if let column = open[number] { return column }
        let column = try OpenColumn(index.columns[number], frames)
        open[number] = column
        return column
    }

    /// By place of a template whether its lines have a value of the column.
    func uses(of column: Int) -> [Bool] { index.templates.map { $0.columns.contains(column) } }

    /// Of each value of a column its row.
    func rows(of column: Int) -> [UInt32] {
        if index.columns[column].count == count { return (0..<UInt32(count)).map { $0 } }
        let uses = uses(of: column)
        var rows: [UInt32] = []
        rows.reserveCapacity(index.columns[column].count)
        for (row, code) in codes.enumerated() where uses[Int(code)] { rows.append(UInt32(row)) }
        return rows
    }

    /// Writes the lines of `wanted` (nil: all) into the batch; rows in between have no bytes.
    ///
    /// - Parameters:
    ///   - bytesMax: of all lines of the block.
    ///   - projected: by template how its lines are written instead.
    func render(
        _ wanted: RowBits?, bytesMax: Int, projected: [ProjectedTemplate?] = [], into lines: inout [UInt8], ends: inout [UInt32]
    ) throws(FormatError) {
        let sources = index.templates.enumerated().map { place, template -> Source in
            guard !projected.isEmpty, let projected = projected[place] else {
                return Source(texts: templates[template.number].texts, columns: template.columns)
            }
            return Source(texts: projected.texts, columns: projected.slots.map { template.columns[$0.number] })
        }
        var isNeeded = [Bool](repeating: false, count: index.templates.count)
        var capacity = 0
        var longest: [Int] = []
        for source in sources {
            longest.append(source.columns.reduce(source.texts.reduce(0) { $0 + $1.count }) { $0 + index.columns[$1].stamp.longest })
        }
        for row in 0..<count where wanted?[row] != false {
            isNeeded[Int(codes[row])] = true
            capacity = min(bytesMax, capacity + longest[Int(codes[row])])
        }
        // Few lines need few values.
        let isSparse = wanted.map { $0.population < count / 8 } ?? false
        var isRead = [Bool](repeating: false, count: index.columns.count)
        for (source, isNeeded) in zip(sources, isNeeded) where isNeeded { for column in source.columns { isRead[column] = true } }
        let picks = isSparse ? valuesOfRows(wanted!.rows, isRead) : []
        let plans = try plan(sources, isNeeded, isRead) { column throws(FormatError) in
            isSparse ? try OpenColumn(index.columns[column], frames, only: picks[column]) : try self.column(column)
        }
        defer { for plan in plans { plan.ops.deallocate() } }
        if lines.count < capacity { lines.append(contentsOf: repeatElement(0, count: capacity - lines.count)) }
        ends.removeAll(keepingCapacity: true)
        ends.reserveCapacity(count)
        var failed: Int?
        lines.withUnsafeMutableBufferPointer { buffer in
            guard let base = buffer.baseAddress ?? UnsafeMutablePointer(bitPattern: 1) else { return }
            var out = LineBuffer(base, capacity: capacity)
            failed = isSparse ? writeFew(plans, wanted!.rows, to: &out, ends: &ends) : write(plans, wanted, to: &out, ends: &ends)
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
        var ops: UnsafeMutableBufferPointer<Op>
        /// Those of its columns that are read in any template, each once.
        var columns: UnsafeMutableBufferPointer<Int>
    }

    /// For each template what to write, one after the other; nothing for those that no wanted line has.
    private func plan(
        _ sources: [Source], _ isNeeded: [Bool], _ isRead: [Bool], _ column: (Int) throws(FormatError) -> OpenColumn
    ) throws(FormatError) -> [Plan] {
        var all: [[Op]] = []
        for (place, source) in sources.enumerated() {
            var ops: [Op] = []
            if isNeeded[place] {
                // What comes before the next value that is not the same in all lines.
                var text: [UInt8] = []
                for (slot, number) in source.columns.enumerated() {
                    let open = try column(number)
                    text += source.texts[slot]
                    for piece in open.pieces {
                        text += piece.text
                        if piece.cursor.kind == .constant {
                            text += piece.cursor.texts.bytes.raw
                        } else {
                            ops.append(op(text, piece.cursor, number))
                            text = []
                        }
                    }
                    text += open.tail
                }
                ops.append(op(text + source.texts[source.columns.count], nil, 0))
            }
            all.append(ops)
        }
        return zip(all, index.templates).map { ops, template in
            let copy = UnsafeMutableBufferPointer<Op>.allocate(capacity: ops.count)
            _ = copy.initialize(from: ops)
            let read = template.columns.filter { isRead[$0] }
            let columns = frames.memory.allocate(Int.self, read.count)
            for (at, column) in read.enumerated() { columns[at] = column }
            return Plan(ops: copy, columns: UnsafeMutableBufferPointer(start: columns, count: read.count))
        }
    }

    private func op(_ text: [UInt8], _ cursor: ColumnCursor?, _ column: Int) -> Op {
        let held = cursor.map { cursor in
            let held = frames.memory.allocate(ColumnCursor.self, 1)
            held.initialize(to: cursor)
            return UnsafePointer(held)
        }
        return Op(text: frames.memory.copy(text), cursor: held, column: column)
    }

    /// The row that could not be written, if there is one.
    private func write(_ plans: [Plan], _ wanted: RowBits?, to out: inout LineBuffer, ends: inout [UInt32]) -> Int? {
        // Of each column the number of its next value.
        let next = UnsafeMutablePointer<Int>.allocate(capacity: max(1, index.columns.count))
        next.update(repeating: 0, count: index.columns.count)
        defer { next.deallocate() }
        return plans.withUnsafeBufferPointer { plans in
            times.withUnsafeBufferPointer { times in
                codes.withUnsafeBufferPointer { codes -> Int? in
                    for row in 0..<codes.count {
                        let plan = plans[Int(codes[row])]
                        if wanted == nil || wanted![row] {
                            for at in plan.ops.indices where !plan.ops[at].write(next, time: times[row], to: &out) { return row }
                        }
                        for column in plan.columns { next[column] &+= 1 }
                        ends.append(UInt32(truncatingIfNeeded: out.count))
                    }
                    return nil
                }
            }
        }
    }

    /// Of the given rows those of some templates, and the numbers that their values have in a column of them all.
    func values(of column: Int, templates: [Int], in rows: RowBits) -> (rows: [UInt32], values: [Int]) {
        let isIn = index.templates.indices.map { templates.contains($0) }
        var found: (rows: [UInt32], values: [Int]) = ([], [])
        if index.columns[column].count == count {
            found.rows = rows.rows
            if isIn.contains(false) { found.rows.removeAll { !isIn[Int(codes[Int($0)])] } }
            found.values = found.rows.map { Int($0) }
            return found
        }
        let uses = uses(of: column)
        var next = 0
        for (row, code) in codes.enumerated() where uses[Int(code)] {
            if isIn[Int(code)] && rows[row] {
                found.rows.append(UInt32(row))
                found.values.append(next)
            }
            next &+= 1
        }
        return found
    }

    /// Of each column that is read the numbers of the values that stand in these rows, ascending.
    private func valuesOfRows(_ rows: [UInt32], _ isRead: [Bool]) -> [[Int]] {
        var values = [[Int]](repeating: [], count: index.columns.count)
        // Where every row has a value it has the number of the row.
        let isWhole = index.columns.map { $0.count == count }
        let columns = index.templates.map { $0.columns.filter { isRead[$0] } }
        let isAnyCounted = columns.contains { $0.contains { !isWhole[$0] } }
        var rowsBefore = [Int](repeating: 0, count: index.templates.count)
        var next = 0
        for row in rows.lazy.map({ Int($0) }) {
            if isAnyCounted { for passed in next..<row { rowsBefore[Int(codes[passed])] &+= 1 } }
            next = row
            for column in columns[Int(codes[row])] {
                values[column].append(isWhole[column] ? row : users[column].reduce(0) { $0 + rowsBefore[$1] })
            }
        }
        return values
    }

    /// Like `write`, from columns that have the values of these rows only.
    private func writeFew(_ plans: [Plan], _ rows: [UInt32], to out: inout LineBuffer, ends: inout [UInt32]) -> Int? {
        var next = [Int](repeating: 0, count: index.columns.count)
        for row in rows.lazy.map({ Int($0) }) {
            ends.append(contentsOf: repeatElement(UInt32(truncatingIfNeeded: out.count), count: row - ends.count))
            let plan = plans[Int(codes[row])]
            for at in plan.ops.indices where !plan.ops[at].write(next, time: times[row], to: &out) { return row }
            for column in plan.columns { next[column] &+= 1 }
            ends.append(UInt32(truncatingIfNeeded: out.count))
        }
        ends.append(contentsOf: repeatElement(UInt32(truncatingIfNeeded: out.count), count: codes.count - ends.count))
        return nil
    }
}
