import LogModel
import LogQL

/// A state from which `stats` reads its aggregates.
protocol StatsState: Accumulator {
    var tally: ValueTally { get }

    /// Nil without numbers of this unit. Durations are in nanoseconds.
    ///
    /// - Parameter context: is warned of an approximation.
    func value(
        of function: StatsAggregate.Function, unit: StatsUnit, _ context: QueryContext?
    ) -> Double?
}

extension RowCount: StatsState {
    var tally: ValueTally {
        var tally = ValueTally()
        tally.absent = Int(rows)
        return tally
    }

    func value(
        of function: StatsAggregate.Function, unit: StatsUnit, _ context: QueryContext?
    ) -> Double? { nil }
}

/// The accumulators for the values of one unit.
protocol UnitState: Accumulator {
    mutating func add(_ number: Double, times: Int)
    mutating func addZeros(_ count: Int)
    func value(of function: StatsAggregate.Function, _ context: QueryContext?) -> Double?
}

/// All aggregates of one field. Durations are kept apart from other numbers, and bare zeros, which
/// belong to both, are only counted.
struct FieldState<Part: UnitState>: StatsState {
    private(set) var tally = ValueTally()
    private var numbers = Part()
    private var durations = Part()

    init() {}

    init(_ reader: inout ByteReader) throws(FormatError) {
        tally = try ValueTally(&reader)
        numbers = try Part(&reader)
        durations = try Part(&reader)
    }

    var isEmpty: Bool { tally.isEmpty }
    var heapBytes: Int { numbers.heapBytes + durations.heapBytes }

    mutating func add(_ samples: UnsafeBufferPointer<Sample>) {
        for sample in samples {
            let value = MeasuredValue(sample: sample.value)
            tally.add(value, lines: sample.rows)
            if value.kind == .duration {
                durations.add(value.number, times: sample.rows)
            } else if value.kind == .size || value.number != 0 {
                numbers.add(value.number, times: sample.rows)
            }
        }
    }

    mutating func merge(_ other: FieldState) {
        tally.merge(other.tally)
        numbers.merge(other.numbers)
        durations.merge(other.durations)
    }

    mutating func compact() {
        numbers.compact()
        durations.compact()
    }

    func encode(_ out: inout [UInt8]) {
        tally.encode(&out)
        numbers.encode(&out)
        durations.encode(&out)
    }

    func value(
        of function: StatsAggregate.Function, unit: StatsUnit, _ context: QueryContext?
    ) -> Double? {
        let part = part(of: unit)
        return part.isEmpty ? nil : part.value(of: function, context)
    }

    /// The values that count in a column of this unit.
    func part(of unit: StatsUnit) -> Part {
        var part = unit == .seconds ? durations : numbers
        if tally.zeros > 0 { part.addZeros(tally.zeros) }
        return part
    }
}

struct SumAndExtremes: UnitState, BitwiseCopyable {
    private(set) var total = ValueSum()
    private(set) var extremes = Extremes()

    var isEmpty: Bool { total.isEmpty }

    /// Rounding and approximation can move a quantile beyond the extremes.
    func clamped(_ value: Double) -> Double { min(extremes.greatest, max(extremes.least, value)) }

    mutating func add(_ samples: UnsafeBufferPointer<Sample>) {
        for sample in samples { add(sample.value, times: sample.rows) }
    }

    @inline(__always)
    mutating func add(_ number: Double, times: Int) {
        total.merge(ValueSum(count: times, sum: number * Double(times)))
        extremes.add(number)
    }

    mutating func addZeros(_ count: Int) {
        total.merge(ValueSum(count: count, sum: 0))
        extremes.add(0)
    }

    mutating func merge(_ other: SumAndExtremes) {
        total.merge(other.total)
        extremes.merge(other.extremes)
    }

    func value(of function: StatsAggregate.Function, _ context: QueryContext?) -> Double? {
        switch function {
        case .sum: total.sum
        case .mean: total.sum / Double(total.count)
        case .minimum: extremes.least
        case .maximum: extremes.greatest
        case .count, .distinctCount, .quantile:
            preconditionFailure("the scan has not gathered \(function)")
        }
    }
}

struct Distribution: UnitState {
    /// So few samples are never worth compacting.
    private static let alwaysExactMax = 256

    private(set) var summary = SumAndExtremes()
    private var samples = QuantileSamples()

    init() {}

    init(_ reader: inout ByteReader) throws(FormatError) {
        summary = try SumAndExtremes(&reader)
        samples = try QuantileSamples(&reader)
    }

    var isEmpty: Bool { samples.isEmpty && summary.isEmpty }
    var heapBytes: Int { samples.heapBytes }
    var samplesWithZeros: QuantileSamples { samples.filledWithZeros(to: summary.total.count) }

    mutating func add(_ samples: UnsafeBufferPointer<Sample>) {
        for sample in samples { add(sample.value, times: sample.rows) }
    }

    @inline(__always)
    mutating func add(_ number: Double, times: Int) {
        summary.add(number, times: times)
        samples.add(number, times: times)
    }

    /// The samples get them only for a quantile.
    mutating func addZeros(_ count: Int) { summary.addZeros(count) }

    mutating func merge(_ other: Distribution) {
        summary.merge(other.summary)
        samples.merge(other.samples)
    }

    mutating func compact() {
        if summary.total.count > Self.alwaysExactMax { samples.compact() }
    }

    func encode(_ out: inout [UInt8]) {
        summary.encode(&out)
        samples.encode(&out)
    }

    func value(of function: StatsAggregate.Function, _ context: QueryContext?) -> Double? {
        guard case .quantile(let rank) = function else {
            return summary.value(of: function, context)
        }
        if !samples.weights.isEmpty {
            context?.warn("percentiles of so many lines are approximate, within 1 %")
        }
        let all = samplesWithZeros
        if all.isEmpty { return nil }
        return summary.clamped(all.quantile(rank, of: all.values.indices))
    }
}

/// Its numbers are ``ValueHash``es, which are never 0.
extension DistinctSketch: UnitState {
    @inline(__always)
    mutating func add(_ number: Double, times: Int) { insert(UInt32(number)) }

    mutating func addZeros(_ count: Int) {}

    func value(of function: StatsAggregate.Function, _ context: QueryContext?) -> Double? {
        estimate
    }
}
