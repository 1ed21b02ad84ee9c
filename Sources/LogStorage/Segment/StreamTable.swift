import LogModel

/// The streams of a segment as a table, a column for each label name: a stream costs its values' numbers, not objects.
///
/// Selectors are decided value by value, then looked up for each stream.
struct StreamTable: Equatable, Sendable {
    struct Column: Equatable, Sendable {
        var name: String
        /// Distinct values, ascending in byte order.
        var values: ByteTexts
        /// For each stream 0 where it has no such label, else the value's number plus 1.
        var codes: PackedNumbers
        /// Whether some stream has no such label.
        let isSparse: Bool

        init(name: String, values: ByteTexts, codes: PackedNumbers) {
            self.name = name
            self.values = values
            self.codes = codes
            isSparse = (0..<codes.count).contains { codes[$0] == 0 }
        }

        /// - Parameter values: in any order.
        fileprivate init(name: String, values: ByteTexts, codes: [UInt32]) {
            var sorted = ByteTexts()
            var places = [UInt32](repeating: 0, count: values.count + 1)
            for (place, value) in values.sorted().enumerated() {
                values.withBytes(value) { sorted.append($0) }
                places[value + 1] = UInt32(place + 1)
            }
            var packed = PackedNumbers(below: values.count + 1)
            for code in codes { packed.append(places[Int(code)]) }
            self.init(name: name, values: sorted, codes: packed)
        }
    }

    /// Ascending by name in byte order.
    private(set) var columns: [Column] = []
    private(set) var rows: [UInt32] = []
    private(set) var rawBytes: [Int] = []
    /// No entry of the stream lies outside of these two; read from a segment they are whole milliseconds.
    private(set) var firsts: [Timestamp] = []
    private(set) var lasts: [Timestamp] = []

    init() {}

    /// - Parameter streams: in the order of their labels.
    init(_ streams: [SegmentDirectory.Stream]) {
        for stream in streams { append(rows: stream.rows, rawBytes: stream.rawBytes, first: stream.first, last: stream.last) }
        var names = NumberedTexts()
        var values: [NumberedTexts] = []
        /// By name and stream: the value's number plus 1, 0: there is none.
        var codes: [[UInt32]] = []
        // Most streams have the names of the one before.
        var namesOfLast: [Int] = []
        for (number, stream) in streams.enumerated() {
            var at = 0
            stream.labels.forEach { text, value in
                let isKnown = at < namesOfLast.count && names.isText(namesOfLast[at], text)
                let name = isKnown ? namesOfLast[at] : names.number(of: text).number
                if at == namesOfLast.count { namesOfLast.append(name) } else { namesOfLast[at] = name }
                at += 1
                if name == values.count {
                    values.append(NumberedTexts())
                    codes.append(Array(repeating: 0, count: streams.count))
                }
                codes[name][number] = UInt32(values[name].number(ofRepeating: value) + 1)
            }
        }
        for name in names.texts.sorted() {
            columns.append(Column(name: names.texts.string(name), values: values[name].texts, codes: codes[name]))
        }
    }

    mutating func append(rows: Int, rawBytes: Int, first: Timestamp, last: Timestamp) {
        self.rows.append(UInt32(rows))
        self.rawBytes.append(rawBytes)
        firsts.append(first)
        lasts.append(last)
    }

    mutating func append(_ column: Column) { columns.append(column) }

    var count: Int { rows.count }

    func labels(_ stream: Int) -> Labels {
        let size = columns.reduce(0) { size, column in
            let code = Int(column.codes[stream])
            return code == 0 ? size : size + column.name.utf8.count + column.values.range(code - 1).count + 4
        }
        var labels = Labels(reserving: size)
        for column in columns {
            let code = Int(column.codes[stream])
            if code == 0 { continue }
            var name = column.name
            name.withUTF8 { name in column.values.withBytes(code - 1) { labels.append(name: UnsafeRawBufferPointer(name), value: $0) } }
        }
        return labels
    }

    subscript(stream: Int) -> SegmentDirectory.Stream {
        SegmentDirectory.Stream(
            labels: labels(stream), rows: Int(rows[stream]), rawBytes: rawBytes[stream], first: firsts[stream], last: lasts[stream])
    }

    /// For each stream whether all matchers hold; nil: they hold for every one.
    func select(_ matching: LabelMatching?) -> [Bool]? {
        guard let matching else { return nil }
        var selected: [Bool]?
        for (index, matcher) in matching.matchers.enumerated() {
            guard let column = columns.first(where: { Labels.bytesEqual($0.name, matcher.name) }) else {
                // A missing label counts as empty.
                if matching.holds(index, "") { continue }
                return [Bool](repeating: false, count: count)
            }
            let holds = Self.verdicts(matching, index, column)
            if holds.dropFirst().allSatisfy({ $0 }) && (holds[0] || !column.isSparse) { continue }
            var marks = selected ?? [Bool](repeating: true, count: count)
            column.codes.mask(&marks, holding: holds)
            selected = marks
        }
        return selected
    }

    /// Whether a matcher holds, by code.
    private static func verdicts(_ matching: LabelMatching, _ index: Int, _ column: Column) -> [Bool] {
        var holds = [Bool](repeating: false, count: column.values.count + 1)
        holds[0] = matching.holds(index, "")
        let matcher = matching.matchers[index]
        if matcher.operation == .equal {
            if let at = column.values.position(of: matcher.value) { holds[at + 1] = true }
        } else {
            for value in 0..<column.values.count {
                holds[value + 1] = column.values.withBytes(value) { matching.holds(index, bytes: $0) }
            }
        }
        return holds
    }

    /// About what the table takes in memory.
    var memoryBytes: Int {
        count * 28 + columns.reduce(0) { $0 + 96 + $1.values.memoryBytes + $1.codes.memoryBytes }
    }
}
