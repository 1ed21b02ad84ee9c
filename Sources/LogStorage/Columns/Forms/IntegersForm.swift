import LogModel

/// Whole numbers from -(10^18-1) to 10^18-1 without leading zeros or plus sign; not -0.
struct IntegersForm: ColumnForm {
    static let number: UInt8 = 3

    var numbers: PackedIntegers

    static func column(_ values: SlotValues, _ encoder: inout ColumnEncoder) -> Column? {
        let lines = encoder.lines
        var numbers: [Int64] = []
        numbers.reserveCapacity(values.count)
        var hasSign = false
        for range in values.ranges {
            let value = lines + SlotValues.start(range)
            let count = SlotValues.count(range)
            let isNegative = count > 1 && value[0] == UInt8(ascii: "-")
            let from = isNegative ? 1 : 0
            guard count > from, count - from <= 18, value[from] != UInt8(ascii: "0") || count == 1 else { return nil }
            guard let number = DigitText.number(value, from..<count) else { return nil }
            hasSign = hasSign || isNegative
            numbers.append(isNegative ? -number : number)
        }
        let (shortest, longest) = values.lengths
        return Column(
            count: values.count,
            stamp: ColumnStamp(classes: hasSign ? [.digit, .dash] : .digit, shortest: shortest, longest: longest, longestWord: longest),
            form: IntegersForm(numbers: PackedIntegers.encode(numbers, into: &encoder.frames)))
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
