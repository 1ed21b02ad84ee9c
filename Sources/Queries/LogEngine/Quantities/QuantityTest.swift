import LogQL
import LogScan

/// A comparison in a `search` stage. A value of another kind fails, and sets no error.
///
/// A bare number, as the value or as the bound, has the ``NamedUnit`` of the field.
struct QuantityTest: Sendable {
    private let comparison: LabelFilter.Comparison
    let bound: MeasuredValue
    /// One of the unit in the field's name.
    private let named: MeasuredValue?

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
        named = NamedUnit(inName: filter.names[0])?.one
    }

    func holds(_ text: UnsafeRawBufferPointer) -> Bool { holds(MeasuredValue(reading: text)) }

    private func holds(_ value: MeasuredValue) -> Bool {
        bound(for: value).map { comparison.holds(value.number, $0) } ?? false
    }

    func reads(_ value: MeasuredValue) -> Bool { bound(for: value) != nil }

    /// The bound in the unit of the value's number; nil if the two cannot be compared.
    @inline(__always)
    private func bound(for value: MeasuredValue) -> Double? {
        if let named {
            if value.kind == .number && bound.kind == named.kind {
                return bound.number / named.number
            }
            if value.kind == named.kind && bound.kind == .number {
                return (bound.number * named.number).rounded()
            }
        }
        return value.isComparable(with: bound) ? bound.number : nil
    }

    /// The same test of a column's numbers before this text; nil if it needs their text.
    func numberTest(before text: [UInt8]) -> NumberTest? {
        guard let unit = text.withUnsafeBytes({ QuantityUnit($0) }),
            let scaled = bound(for: MeasuredValue(unit.kind, 1))
        else { return nil }
        let limit = scaled / unit.factor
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
