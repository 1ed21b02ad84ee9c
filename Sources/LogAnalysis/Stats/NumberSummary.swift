import LogEngine
import LogModel
import LogQL

/// A field's value as the measures of `stats` read it.
struct MeasuredValue {
    /// Values of different kinds are summarized separately, because the unit of a column is known only after the scan.
    enum Kind: Int, CaseIterable {
        case absent, text, zero, number, duration, size
    }

    var kind = Kind.absent
    /// Nanoseconds for a duration.
    var number = 0.0
    var hash: UInt32 = 0

    /// Sets the kind and the number. What does not start like a number is text, without the cost of an error.
    mutating func readNumber(_ text: UnsafeRawBufferPointer) {
        guard let first = text.first, let last = text.last, Bytes.isDigit(first) || text.count > 1 && "+-.".utf8.contains(first) else {
            return
        }
        if Bytes.isDigit(last) {
            guard case .success(let value) = ValueText.number(text), value.isFinite else { return }
            kind = value == 0 ? .zero : .number
            number = value
        } else if last | 0x20 == UInt8(ascii: "b") {
            guard case .success(let value) = ValueText.byteSize(text) else { return }
            kind = .size
            number = Double(value)
        } else if case .success(let value) = ValueText.duration(text) {
            kind = .duration
            number = Double(value)
        }
    }
}

/// The sum, extremes and distribution of some numbers.
struct NumberSummary: Sendable {
    /// So many samples are never worth condensing.
    private static let alwaysExactMax = 256

    private var count = 0
    private var sum = 0.0
    private var minimum = Double.infinity
    private var maximum = -Double.infinity
    private var samples = QuantileSamples()
    /// The samples that were left when they were last condensed; 0: never.
    private var condensedCount = 0

    /// Besides its own size.
    var byteCount: Int { samples.heapBytes }

    var isEmpty: Bool { count == 0 }
    var isApproximate: Bool { condensedCount > 0 }

    @inline(__always)
    mutating func add(_ value: Double, keepsSample: Bool) {
        count += 1
        sum += value
        minimum = min(minimum, value)
        maximum = max(maximum, value)
        guard keepsSample else { return }
        samples.add(value)
    }

    mutating func merge(_ other: NumberSummary) {
        count += other.count
        sum += other.sum
        minimum = min(minimum, other.minimum)
        maximum = max(maximum, other.maximum)
        samples.merge(other.samples)
    }

    /// Bounds the memory of the samples.
    @inline(__always)
    mutating func condenseIfMany() {
        if samples.values.count > Self.alwaysExactMax + 2 * condensedCount { condense() }
    }

    /// Makes the percentiles independent of how the numbers were divided among workers that have condensed them.
    mutating func condense() {
        guard count > Self.alwaysExactMax else { return }
        samples.compact()
        condensedCount = samples.values.count
    }

    /// Nil without numbers.
    func value(of function: StatsClause.Function) -> Double? {
        guard count > 0 else { return nil }
        switch function {
        case .sum: return sum
        case .mean: return sum / Double(count)
        case .minimum: return minimum
        case .maximum: return maximum
        case .quantile(let rank): return min(maximum, max(minimum, samples.quantile(rank, of: samples.values.indices)))
        case .count, .distinctCount: preconditionFailure("a count reads no numbers")
        }
    }
}
