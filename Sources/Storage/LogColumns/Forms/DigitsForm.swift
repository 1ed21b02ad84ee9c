import LogModel
import LogScan

/// As many digits each: `0017`.
struct DigitsForm: ColumnForm {
    static let number: UInt8 = 4
    private static let widths = 1...18

    var width: Int
    var numbers: PackedIntegers

    static func column(_ values: SlotValues, _ encoder: inout ColumnEncoder) -> Column? {
        let (lines, width) = (encoder.lines, SlotValues.count(values.ranges[0]))
        guard widths.contains(width) else { return nil }
        let numbers = values.numbers(in: lines) { _, value, count in
            count == width ? DigitText.number(value, 0..<width, behind: lines) : nil
        }
        guard let numbers else { return nil }
        return Column(
            count: values.count,
            stamp: ColumnStamp(
                classes: .digit, shortest: width, longest: width, longestWord: width,
                bounds: NumberBounds(integers: numbers)),
            form: DigitsForm(width: width, numbers: PackedIntegers.encode(numbers, into: &encoder.frames)))
    }

    func joined(_ values: MovedValues, _ encoder: inout ColumnEncoder) throws(FormatError) -> Column? {
        guard values.are(Self.self, { $0.width == width }) else { return nil }
        return values.column(Self(width: width, numbers: values.numbers(into: &encoder.frames)))
    }

    func encode(_ out: inout [UInt8]) {
        out.append(varint: width)
        numbers.encode(&out)
    }

    static func decode(_ reader: inout ByteReader, _ head: Column.Head) throws(FormatError) -> DigitsForm {
        let at = reader.offset
        let width = try reader.varintCount()
        guard widths.contains(width) else { throw FormatError(.invalid("numbers of \(width) digits"), at: at) }
        return DigitsForm(width: width, numbers: try PackedIntegers.decode(&reader, count: head.count))
    }

    func open(_ values: ValueChoice, into column: OpenColumn) throws(FormatError) {
        var cursor = ColumnCursor(.digits)
        cursor.numbers = try numbers.values(values.frames, only: values.picks)
        cursor.width = width
        column.add(cursor)
    }
}
