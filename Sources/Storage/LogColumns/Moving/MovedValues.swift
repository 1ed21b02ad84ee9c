import LogModel
import LogScan

/// The values of a column on its way into a block, where they stand in the columns of others.
struct MovedValues {
    struct Source {
        let column: Column
        /// One, or one for each innermost part of a shape.
        let cursors: ArraySlice<ColumnCursor>

        var cursor: ColumnCursor { cursors[cursors.startIndex] }

        /// None: it has no shape.
        var parts: [Source] {
            var rest = cursors
            return ((column.form as? ShapeForm)?.parts ?? []).map { part in
                let count = part.form is ShapeForm ? Self.texts(around: part).count - 1 : 1
                defer { rest = rest.dropFirst(count) }
                return Source(column: part, cursors: rest.prefix(count))
            }
        }

        /// What stands before, between and behind its cursors.
        fileprivate static func texts(around column: Column) -> [[UInt8]] {
            guard let shape = column.form as? ShapeForm else { return [[], []] }
            var all = [shape.separators[0]]
            for (part, separator) in zip(shape.parts, shape.separators.dropFirst()) {
                let inner = texts(around: part)
                all[all.count - 1] += inner[0]
                all += inner.dropFirst()
                all[all.count - 1] += separator
            }
            return all
        }
    }

    var sources: [Source] = []
    /// In the order of the new rows.
    var slices: [(source: Int, values: Range<Int>)] = []
    var count = 0
    /// Of all lines of the new block.
    var bytesMax = 0
    /// Of each value its new row.
    var findRows: () -> [UInt32] = { [] }
    /// How many shapes are around it.
    private(set) var depth = 0

    func are<Form: ColumnForm>(_ type: Form.Type, _ agrees: (Form) -> Bool = { _ in true }) -> Bool {
        sources.allSatisfy { ($0.column.form as? Form).map(agrees) == true }
    }

    var stamp: ColumnStamp { sources.reduce(sources[0].column.stamp) { $0.union($1.column.stamp) } }

    /// As far as they matter: for the times that are written from those of the rows, which all have colons.
    var rows: [UInt32] { stamp.classes.contains(.colon) ? findRows() : Array(repeating: 0, count: count) }

    func column(_ form: some ColumnForm) -> Column { Column(count: count, stamp: stamp, form: form) }

    /// Of shapes that agree.
    func part(_ number: Int) -> MovedValues {
        var part = self
        (part.sources, part.depth) = (sources.map { $0.parts[number] }, depth + 1)
        return part
    }

    func gathered<T>(_ some: (ColumnCursor, _ values: Range<Int>) -> Stored<T>) -> [T] {
        var all: [T] = []
        all.reserveCapacity(count)
        for slice in slices { all += some(sources[slice.source].cursor, slice.values).buffer }
        return all
    }

    /// Of dictionaries and constants: for each value the number that its source and text have here.
    func translated(_ numbers: [[Int64]]) -> [Int64] {
        [Int64](unsafeUninitializedCapacity: count) { out, filled in
            for (source, values) in slices {
                let (cursor, numbers, own) = (sources[source].cursor, numbers[source], out.baseAddress! + filled)
                if cursor.kind == .constant {
                    own.initialize(repeating: numbers[0], count: values.count)
                } else {
                    for (at, code) in cursor.codes[values].buffer.enumerated() { own[at] = numbers[Int(code)] }
                }
                filled += values.count
            }
        }
    }

    func numbers(into frames: inout FrameBuilder) -> PackedIntegers { PackedIntegers.encode(gathered { $0.numbers[$1] }, into: &frames) }

    /// - Parameter time: of the row of a value.
    func written(to memory: ColumnMemory, time: (Int) -> Timestamp) throws(FormatError) -> StoredTexts {
        let around = sources.map { memory.copy(Source.texts(around: $0.column).map { memory.copy($0) }) }
        let cursors = sources.map { memory.copy(Array($0.cursors)) }
        var writer = ValueWriter(count: count, capacity: min(bytesMax, count * min(bytesMax, stamp.longest)), memory)
        for (source, values) in slices { writer.write(values, of: cursors[source], around: around[source], time: time) }
        guard let texts = writer.texts else { throw FormatError(.invalid("cannot render a value"), at: 0) }
        return texts
    }
}

extension MovedValues.Source {
    init(_ column: Int, of block: ColumnBlock) throws(FormatError) {
        self.init(column: block.index.columns[column], cursors: try block.column(column).pieces.map { $0.cursor }[...])
    }
}
