import LogModel

/// The streams of a segment. A stream costs the numbers of its values, and no object; memory is proportional to the labels that exist.
///
/// A selector is decided once for each distinct value, then looked up for each stream.
public struct StreamTable: Equatable, Sendable {
    /// A label name that many streams have.
    public struct DenseColumn: Equatable, Sendable {
        public var name: Int
        /// For each stream 0 if it lacks the label, else its value's number among those of the name, counted from 1.
        public var codes: PackedNumbers
        /// Whether some stream lacks the label.
        var isPartial: Bool
    }

    /// One stream's label with a name that few streams have.
    public struct RareLabel: Equatable, Sendable {
        public var stream: UInt32
        public var name: UInt32
        public var code: UInt32
    }

    /// Ascending in byte order.
    public var names = ByteTexts()
    /// The distinct values of each name in turn, ascending in byte order.
    public var values = ByteTexts()
    /// By name, where its values begin; then their total.
    public var valueStarts: [UInt32] = [0]
    /// Ascending by name.
    public var dense: [DenseColumn] = []
    /// Ascending by stream, then by name.
    public var rare: [RareLabel] = []
    public var rows: [UInt32] = []
    public var rawBytes: [Int] = []
    /// No entry of the stream is outside of these two; read from a segment they are whole milliseconds.
    public var firsts: [Timestamp] = []
    public var lasts: [Timestamp] = []

    static func isDense(labels: Int, streams: Int) -> Bool { labels * 16 >= streams }

    public var count: Int { rows.count }

    /// The label sets of all streams, made one at a time.
    public var labelsAndRawBytes: AnySequence<(Labels, Int)> { AnySequence((0..<count).lazy.map { (labels($0), rawBytes[$0]) }) }

    /// The positions in ``values`` of a name's values.
    public func valueRange(_ name: Int) -> Range<Int> { Int(valueStarts[name])..<Int(valueStarts[name + 1]) }

    /// Calls `body` with the positions in ``names`` and ``values`` of each label of a stream, ascending by name.
    @inline(__always)
    func forEachLabel(of stream: Int, _ body: (_ name: Int, _ value: Int) -> Void) {
        var next = rare.isEmpty ? 0 : rare.partition { Int($0.stream) < stream }
        func takeRare(before name: Int) {
            while next < rare.count && Int(rare[next].stream) == stream && Int(rare[next].name) < name {
                body(Int(rare[next].name), Int(valueStarts[Int(rare[next].name)] + rare[next].code) - 1)
                next += 1
            }
        }
        for index in dense.indices {
            let (name, code) = (dense[index].name, dense[index].codes[stream])
            if code == 0 { continue }
            takeRare(before: name)
            body(name, Int(valueStarts[name] + code) - 1)
        }
        takeRare(before: .max)
    }

    public func labels(_ stream: Int) -> Labels {
        var size = 0
        forEachLabel(of: stream) { size += names.range($0).count + values.range($1).count + 2 * Varint.bytesMax }
        return withUnsafeTemporaryAllocation(of: UInt8.self, capacity: size) { out in
            guard let start = out.baseAddress else { return Labels() }
            var end = start
            forEachLabel(of: stream) { name, value in
                names.withBytes(name) { end.write(counted: $0) }
                values.withBytes(value) { end.write(counted: $0) }
            }
            return Labels(encodedUnchecked: UnsafeRawBufferPointer(start: start, count: end - start))
        }
    }

    public subscript(stream: Int) -> SegmentDirectory.Stream {
        SegmentDirectory.Stream(
            labels: labels(stream), rows: Int(rows[stream]), rawBytes: rawBytes[stream], first: firsts[stream], last: lasts[stream])
    }

    /// For each stream whether all matchers hold; nil: they hold for every one.
    public func select(_ matching: LabelMatching?) -> [Bool]? {
        guard let matching else { return nil }
        var selected: [Bool]?
        for (index, matcher) in matching.matchers.enumerated() {
            guard let name = names.position(of: matcher.name) else {
                // A missing label counts as empty.
                if matching.holds(index, "") { continue }
                return [Bool](repeating: false, count: count)
            }
            let holds = verdicts(matching, index, name)
            let column = dense.first { $0.name == name }
            if holds.dropFirst().allSatisfy({ $0 }) && (holds[0] || column?.isPartial == false) { continue }
            var marks = selected ?? [Bool](repeating: true, count: count)
            if let column {
                column.codes.mask(&marks, holding: holds)
            } else {
                let before = marks
                if !holds[0] { marks = [Bool](repeating: false, count: count) }
                for label in rare where Int(label.name) == name {
                    marks[Int(label.stream)] = before[Int(label.stream)] && holds[Int(label.code)]
                }
            }
            selected = marks
        }
        return selected
    }

    /// Whether a matcher holds, by code.
    private func verdicts(_ matching: LabelMatching, _ index: Int, _ name: Int) -> [Bool] {
        let range = valueRange(name)
        var holds = [Bool](repeating: false, count: range.count + 1)
        holds[0] = matching.holds(index, "")
        let matcher = matching.matchers[index]
        if matcher.operation == .equal {
            if let at = values.position(of: matcher.value, among: range) { holds[at - range.lowerBound + 1] = true }
        } else {
            for value in range { holds[value - range.lowerBound + 1] = values.withBytes(value) { matching.holds(index, bytes: $0) } }
        }
        return holds
    }

    /// An estimate of the table's memory.
    public var memoryBytes: Int {
        count * 28 + names.memoryBytes + values.memoryBytes + 4 * valueStarts.count + 12 * rare.count
            + dense.reduce(0) { $0 + 64 + $1.codes.memoryBytes }
    }
}
