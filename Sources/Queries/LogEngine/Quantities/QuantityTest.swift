import LogQL
import LogScan

/// A comparison in a `search` stage. A value of another kind fails, and sets no error.
struct QuantityTest: Sendable {
    private let comparison: LabelFilter.Comparison
    private let bound: MeasuredValue

    /// Nil unless the filter compares with a number, a duration or a size.
    init?(_ filter: LabelFilter) {
        switch filter {
        case .number(_, let comparison, let number):
            self.comparison = comparison
            bound = MeasuredValue(.number, number)
        case .duration(_, let comparison, let nanoseconds):
            self.comparison = comparison
            bound = MeasuredValue(.duration, Double(nanoseconds))
        case .bytes(_, let comparison, let bytes):
            self.comparison = comparison
            bound = MeasuredValue(.size, Double(bytes))
        case .string, .ip, .and, .or:
            return nil
        }
    }

    func holds(_ text: UnsafeRawBufferPointer) -> Bool { holds(MeasuredValue(reading: text)) }

    private func holds(_ value: MeasuredValue) -> Bool {
        value.isComparable(with: bound) && comparison.holds(value.number, bound.number)
    }

    /// The same test of a column's numbers before this text; nil if it needs their text.
    func numberTest(before text: [UInt8]) -> NumberTest? {
        guard let unit = text.withUnsafeBytes({ QuantityUnit($0) }),
            MeasuredValue(unit.kind, 1).isComparable(with: bound)
        else { return nil }
        let limit = bound.number / unit.factor
        // Durations are cut to whole nanoseconds, and sizes to whole bytes. Both have a maximum.
        let isExact = unit.kind == .number
        return NumberTest(
            limit: limit, margin: isExact ? 0 : 2 / unit.factor + limit.magnitude / 1e9,
            most: isExact ? .infinity : 1e18 / unit.factor,
            below: comparison.holds(0, 1) ? .passes : .fails,
            above: comparison.holds(1, 0) ? .passes : .fails
        ) { digits, scale in
            unit.value(digits, scale).map { holds($0) ? .passes : .fails } ?? .open
        }
    }
}
