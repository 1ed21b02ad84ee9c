import Glibc
import LogModel

/// The values of a quantile. Where there are too many (``ExactSamples``), those within 1 % of one another become one value with a weight
/// (the buckets of DDSketch, VLDB 2019).
package struct QuantileSamples: Accumulator {
    /// A value, with the room to grow its array and to sort it.
    package static let sampleBytes = 32
    /// The maximum distance of a value from that of its bucket, as a share of it.
    static let error = 0.01
    private static let gamma = (1 + error) / (1 - error)
    /// Values nearer to zero are zero.
    private static let least = 1e-300
    private static let recentValuesMax = 2048
    private static let arrayBytes = 32
    /// Sums of weights from a peer cannot overflow.
    private static let weightMax = 1 << 40
    /// With at most so many windows for a sample, selecting in each window costs less than a tree.
    private static let sortedWindowsMax: Int64 = 4

    private(set) var values: [Double] = []
    /// How often each value counts; empty: once.
    private(set) var weights: [Int] = []

    init() {}

    var isEmpty: Bool { values.isEmpty }
    var heapBytes: Int { isEmpty ? 0 : Self.arrayBytes + values.count * Self.sampleBytes }

    mutating func add(_ samples: UnsafeBufferPointer<Sample>) {
        for sample in samples { add(sample.value, times: sample.rows) }
    }

    @inline(__always)
    mutating func add(_ value: Double, times: Int = 1) {
        if times != 1 || !weights.isEmpty {
            if weights.isEmpty { weights = Array(repeating: 1, count: values.count) }
            weights.append(times)
        }
        values.append(value)
    }

    /// The same samples, and as many zeros as it takes to have so many.
    func filledWithZeros(to count: Int) -> QuantileSamples {
        let missing = min(Self.weightMax, max(0, count)) - (weights.isEmpty ? values.count : weights.reduce(0, +))
        guard missing > 0 else { return self }
        var all = QuantileSamples()
        all.values = [0]
        all.weights = [missing]
        all.merge(self)
        return all
    }

    mutating func merge(_ other: QuantileSamples) {
        if isEmpty {
            self = other
            return
        }
        if !weights.isEmpty || !other.weights.isEmpty {
            weights += repeatElement(1, count: values.count - weights.count)
            weights += other.values.indices.lazy.map(other.weight)
        }
        values += other.values
    }

    mutating func compact() {
        let old = exchange(&self, with: QuantileSamples())
        var index = HashIndex()
        // Logged numbers repeat, and a logarithm costs more than all the rest.
        var recent = [(value: Double, bucket: Int)](repeating: (.nan, 0), count: min(Self.recentValuesMax, old.values.count) | 1)
        for (number, value) in old.values.enumerated() {
            let place = Int((value.bitPattern &* 0x9E37_79B9_7F4A_7C15).multipliedFullWidth(by: UInt64(recent.count)).high)
            if recent[place].value != value { recent[place] = (value, bucket(of: Self.bucketValue(value), &index)) }
            weights[recent[place].bucket] += old.weight(number)
        }
    }

    private mutating func bucket(of value: Double, _ index: inout HashIndex) -> Int {
        let hash = withUnsafeBytes(of: value) { KeyedHash.of($0) }
        if let known = index.number(hash, where: { values[$0].bitPattern == value.bitPattern }) { return known }
        index.add(hash)
        values.append(value)
        weights.append(0)
        return values.count - 1
    }

    /// The value that represents all of its bucket.
    static func bucketValue(_ value: Double) -> Double {
        guard value.isFinite else { return value.isNaN ? .nan : value }
        if value.magnitude < least { return 0 }
        let bucket = (log(value.magnitude) / log(gamma)).rounded(.up)
        let middle = 2 * exp(bucket * log(gamma)) / (gamma + 1)
        return value < 0 ? -middle : middle
    }

    private func weight(_ index: Int) -> Int { weights.isEmpty ? 1 : weights[index] }
}

extension QuantileSamples {
    init(_ reader: inout ByteReader) throws(FormatError) {
        self.init()
        for _ in 0..<(try reader.elementCount()) { values.append(Double(bitPattern: try reader.uint64())) }
        guard try reader.uint8() == 1 else { return }
        for _ in values { weights.append(max(1, min(Self.weightMax, try reader.wholeNumber()))) }
    }

    func encode(_ out: inout [UInt8]) {
        out.append(varint: values.count)
        for value in values { out.append(uint64: value.bitPattern) }
        out.append(weights.isEmpty ? 0 : 1)
        for weight in weights { out.append(varint: weight) }
    }
}

extension QuantileSamples {
    /// Looks up ranks in a tree of counts: a sample costs the logarithm of their number, however long the window.
    static func slide(_ panes: [Pane<Self>], rank: Double, _ grid: PaneGrid, _ context: QueryContext, into result: inout StepSeries)
        throws(QueryError)
    {
        try context.check()
        var all = QuantileSamples()
        var starts = [0]
        for pane in panes {
            all.merge(pane.state)
            starts.append(all.values.count)
        }
        func samples(of window: Range<Int>) -> Range<Int> { starts[window.lowerBound]..<starts[window.upperBound] }
        if grid.steps.count == 1 || grid.range / grid.steps.step <= sortedWindowsMax {
            return grid.forEachWindow(of: panes) { point, window in result[point] = all.quantile(rank, of: samples(of: window)) }
        }
        let byValue = try context.order(of: all.values) { WindowRanks.isBefore($0, $1) }
        var places = [Int32](repeating: 0, count: byValue.count)
        for (place, index) in byValue.enumerated() { places[index] = Int32(truncatingIfNeeded: place) }
        var ranks = WindowRanks(sorted: byValue.map { all.values[$0] })
        var held = 0..<0
        grid.forEachWindow(of: panes) { point, window in
            let next = samples(of: window)
            for index in held.lowerBound..<min(next.lowerBound, held.upperBound) { ranks.add(-all.weight(index), at: Int(places[index])) }
            for index in max(held.upperBound, next.lowerBound)..<next.upperBound { ranks.add(all.weight(index), at: Int(places[index])) }
            held = next
            result[point] = interpolate(rank, count: ranks.total) { ranks.value($0) }
        }
    }

    func quantile(_ rank: Double, of samples: Range<Int>) -> Double {
        let count = weights.isEmpty ? samples.count : weights[samples].reduce(0, +)
        // Most queried ranks are high: what is below a value that enough others reach cannot be selected.
        let needed = rank > 0.5 && rank <= 1 ? count - Int(rank * Double(count - 1)) : count
        let least = reached(by: needed, of: samples)
        var window: [(value: Double, weight: Int)] = []
        for index in samples where least.map({ values[index] >= $0 }) ?? true { window.append((values[index], weight(index))) }
        let omitted = count - window.reduce(0) { $0 + $1.weight }
        return Self.interpolate(rank, count: count) { Self.select($0 - omitted, in: &window) }
    }

    /// Returns the value at a place in the order of the weighted values, by quickselect with a pivot that input cannot predict.
    private static func select(_ place: Int, in values: inout [(value: Double, weight: Int)]) -> Double {
        var place = place
        var range = values.indices
        while true {
            let pivot = values[range.lowerBound + Int(UInt(bitPattern: withUnsafeBytes(of: range, KeyedHash.of)) % UInt(range.count))].value
            let equal = partition(&values, range) { WindowRanks.isBefore($0, pivot) }
            let greater = partition(&values, equal..<range.upperBound) { !WindowRanks.isBefore(pivot, $0) }
            let below = values[range.lowerBound..<equal].reduce(0) { $0 + $1.weight }
            let through = values[equal..<greater].reduce(below) { $0 + $1.weight }
            if place < below {
                range = range.lowerBound..<equal
            } else if place < through {
                return pivot
            } else {
                range = greater..<range.upperBound
                place -= through
            }
        }
    }

    /// Moves the values that are `isFirst` to the front of a range, and returns their end.
    @inline(__always)
    private static func partition(_ values: inout [(value: Double, weight: Int)], _ range: Range<Int>, _ isFirst: (Double) -> Bool) -> Int {
        values.withUnsafeMutableBufferPointer { values in
            var end = range.lowerBound
            for at in range {
                values.swapAt(at, end)
                end += isFirst(values[end].value) ? 1 : 0
            }
            return end
        }
    }

    /// The least of the greatest values of so many parts; nil if the parts are too small to gain anything.
    private func reached(by count: Int, of samples: Range<Int>) -> Double? {
        let size = samples.count / count
        if size < 4 { return nil }
        var least = Double.infinity
        for start in stride(from: samples.lowerBound, to: samples.lowerBound + count * size, by: size) {
            var greatest = -Double.infinity
            for at in start..<start + size { greatest = values[at] > greatest ? values[at] : greatest }
            least = min(least, greatest)
        }
        return least == -.infinity ? nil : least
    }

    /// Between the two values nearest to the rank, in proportion.
    private static func interpolate(_ rank: Double, count: Int, _ value: (Int) -> Double) -> Double {
        if rank.isNaN { return .nan }
        if rank < 0 { return -.infinity }
        if rank > 1 { return .infinity }
        let position = rank * Double(count - 1)
        let lower = Int(position)
        let upper = min(lower + 1, count - 1)
        let share = position - Double(lower)
        return value(lower) * (1 - share) + value(upper) * share
    }
}
