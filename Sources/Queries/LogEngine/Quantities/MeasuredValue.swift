import LogModel
import LogQL
import LogScan

/// A value as `search`, `sort`, `stats` and search rules read it (docs/reference/stats.md).
/// Only Loki's label filters and conversions use ``ValueText`` instead.
package struct MeasuredValue: Sendable {
    package enum Kind: Sendable {
        case absent, text, number, duration, size
    }

    package var kind: Kind
    /// Whole nanoseconds for a duration, and whole bytes for a size.
    package var number = 0.0

    init(_ kind: Kind, _ number: Double = 0) {
        self.kind = kind
        self.number = number
    }

    /// The number, seconds or bytes, by which values are ordered; nil unless it is a quantity.
    package var amount: Double? {
        switch kind {
        case .absent, .text: nil
        case .number, .size: number
        case .duration: number / 1e9
        }
    }

    package var unit: StatsUnit { kind == .duration ? .seconds : kind == .size ? .bytes : .number }

    /// Whether one column of `stats` can have both.
    package func isComparable(with other: MeasuredValue) -> Bool {
        fits(.number) && other.fits(.number) || fits(.seconds) && other.fits(.seconds)
    }

    /// A bare number is a size among sizes, but only 0 is also a duration.
    func fits(_ unit: StatsUnit) -> Bool {
        guard unit == .seconds else { return kind == .number || kind == .size }
        return kind == .duration || kind == .number && number == 0
    }
}

/// A sample is one `Double`, from the columns to the accumulators. So each other kind is scaled by a
/// power of two, which is exact, into magnitudes of its own below those of numbers.
extension MeasuredValue {
    private static let absentSample = 0x1p-1020
    private static let textSample = 0x1p-1010
    private static let durationScale = 0x1p-1000
    private static let sizeScale = 0x1p-920
    /// Numbers nearer to zero, below 1e-232, are zero.
    private static let numberMin = 0x1p-770
    /// Stands for a whole 0, which would lose its scale.
    private static let scaledZero = 0.5

    @inline(__always)
    var sample: Double {
        switch kind {
        case .absent: Self.absentSample
        case .text: Self.textSample
        case .number: number.magnitude < Self.numberMin ? 0 : number
        case .duration: (number == 0 ? Self.scaledZero : number) * Self.durationScale
        case .size: (number == 0 ? Self.scaledZero : number) * Self.sizeScale
        }
    }

    @inline(__always)
    init(sample: Double) {
        if sample.magnitude >= Self.numberMin || sample == 0 {
            self.init(.number, sample)
        } else if sample.magnitude <= Self.textSample {
            self.init(sample == Self.textSample ? .text : .absent)
        } else {
            let isSize = sample.magnitude >= Self.scaledZero * Self.sizeScale
            let whole = isSize ? sample / Self.sizeScale : sample / Self.durationScale
            self.init(isSize ? .size : .duration, whole == Self.scaledZero ? 0 : whole)
        }
    }
}

/// Lets storage compute the ``MeasuredValue/sample``s of a column.
struct QuantityMeasure: RowMeasure {
    let isTemplate = false

    func values(of operands: [[ScaledInteger]], units: [[UInt8]]) -> [Double]? {
        guard let unit = units[0].withUnsafeBytes({ QuantityUnit($0) }) else { return nil }
        return operands[0].map { unit.value($0.digits, $0.scale)?.sample ?? .nan }
    }

    func value(of text: UnsafeRawBufferPointer) -> Double { MeasuredValue(reading: text).sample }
}

extension StatsUnit {
    package var noun: String {
        switch self {
        case .number: "a number"
        case .seconds: "a duration"
        case .bytes: "a size"
        case .ratio: "a percentage"
        }
    }
}
