import LogModel
import LogScan

/// Whole numbers from -(10^18-1) to 10^18-1 without leading zeros or plus sign; not -0.
struct IntegersForm: ColumnForm {
    static let number: UInt8 = 3

    var numbers: PackedIntegers

    static func column(_ values: SlotValues, _ encoder: inout ColumnEncoder) -> Column? {
        let lines = encoder.lines
        var hasSign = false
        let numbers = values.numbers(in: lines) { _, value, count in
            let isNegative = count > 1 && value[0] == UInt8(ascii: "-")
            let from = isNegative ? 1 : 0
            guard count > from, count - from <= 18, value[from] != UInt8(ascii: "0") || count == 1 else { return nil }
            if isNegative { hasSign = true }
            return DigitText.number(value, from..<count, behind: lines).map { isNegative ? -$0 : $0 }
        }
        guard let numbers else { return nil }
        let (shortest, longest) = values.lengths
        return Column(
            count: values.count,
            stamp: ColumnStamp(
                classes: hasSign ? [.digit, .dash] : .digit, shortest: shortest, longest: longest, longestWord: longest,
                bounds: NumberBounds(integers: numbers)),
            form: IntegersForm(numbers: PackedIntegers.encode(numbers, into: &encoder.frames)))
    }

    /// Parts of addresses and the like: where numbers are no larger than codes and many of them differ, a dictionary only costs. The first ones tell.
    static func manyBytes(_ values: SlotValues, _ encoder: inout ColumnEncoder) -> Column? {
        var seen = SIMD4<UInt64>.zero
        for range in values.ranges.prefix(128) {
            let count = SlotValues.count(range)
            guard count <= 3, let number = DigitText.number(encoder.lines + SlotValues.start(range), 0..<count), number < 256 else {
                return nil
            }
            seen[Int(number >> 6)] |= 1 << UInt64(number & 63)
        }
        return seen.nonzeroBitCount.wrappedSum() > 40 ? column(values, &encoder) : nil
    }

    func joined(_ values: MovedValues, _ encoder: inout ColumnEncoder) throws(FormatError) -> Column? {
        guard values.are(Self.self) else { return nil }
        return values.column(Self(numbers: values.numbers(into: &encoder.frames)))
    }

    func encode(_ out: inout [UInt8]) { numbers.encode(&out) }

    static func decode(_ reader: inout ByteReader, _ head: Column.Head) throws(FormatError) -> IntegersForm {
        IntegersForm(numbers: try PackedIntegers.decode(&reader, count: head.count))
    }

    func open(_ values: ValueChoice, into column: OpenColumn) throws(FormatError) {
        var cursor = ColumnCursor(.integers)
        cursor.numbers = try numbers.values(values.frames, only: values.picks)
        column.add(cursor)
    }
}
