import LogModel
import LogScan

/// `-1.50` as -150 and scale 2.
struct DecimalsForm: ColumnForm {
    static let number: UInt8 = 5
    static let scales = NumberTest.scales

    var numbers: PackedIntegers
    /// Digits behind the point; 0: there is no point.
    var scales: PackedIntegers

    static func column(_ values: SlotValues, _ encoder: inout ColumnEncoder) -> Column? {
        let lines = encoder.lines
        var scales: [Int64] = []
        scales.reserveCapacity(values.count)
        var hasSign = false
        let numbers = values.numbers(in: lines) { _, value, count in
            let isNegative = count > 1 && value[0] == UInt8(ascii: "-")
            let from = isNegative ? 1 : 0
            guard count > from, count - from <= 18, value[from] &- 48 < 10 else { return nil }
            // From behind, where it mostly stands at the same place.
            var dot = count - 1
            while dot > from && value[dot] != UInt8(ascii: ".") { dot -= 1 }
            if dot == from { dot = count }
            // `01.5` and `1.` have no such form.
            if value[from] == UInt8(ascii: "0") && dot > from + 1 || dot == count - 1 { return nil }
            guard let whole = DigitText.number(value, from..<dot, behind: lines),
                let part = dot < count ? DigitText.number(value, dot + 1..<count) : 0
            else { return nil }
            let scale = max(0, count - dot - 1)
            let number = whole &* DigitText.power(scale) &+ part
            // The sign of -0.0 would be lost.
            if isNegative && number == 0 { return nil }
            if isNegative { hasSign = true }
            scales.append(Int64(scale))
            return isNegative ? -number : number
        }
        guard let numbers else { return nil }
        let (shortest, longest) = values.lengths
        return Column(
            count: values.count,
            stamp: ColumnStamp(
                classes: hasSign ? [.digit, .dot, .dash] : [.digit, .dot], shortest: shortest, longest: longest, longestWord: longest,
                bounds: NumberBounds(decimals: numbers, scales: scales)),
            form: DecimalsForm(
                numbers: PackedIntegers.encode(numbers, into: &encoder.frames), scales: PackedIntegers.encode(scales, into: &encoder.frames)
            ))
    }

    func joined(_ values: MovedValues, _ encoder: inout ColumnEncoder) throws(FormatError) -> Column? {
        guard values.are(Self.self) else { return nil }
        let scales = values.gathered { $0.codes[$1] }.map { Int64($0) }
        return values.column(
            Self(numbers: values.numbers(into: &encoder.frames), scales: PackedIntegers.encode(scales, into: &encoder.frames)))
    }

    func encode(_ out: inout [UInt8]) {
        numbers.encode(&out)
        scales.encode(&out)
    }

    static func decode(_ reader: inout ByteReader, _ head: Column.Head) throws(FormatError) -> DecimalsForm {
        let numbers = try PackedIntegers.decode(&reader, count: head.count)
        return DecimalsForm(numbers: numbers, scales: try PackedIntegers.decode(&reader, count: head.count))
    }

    func open(_ values: ValueChoice, into column: OpenColumn) throws(FormatError) {
        var cursor = ColumnCursor(.decimals)
        cursor.numbers = try numbers.values(values.frames, only: values.picks)
        cursor.codes = try scales.codes(values.frames, below: Self.scales.upperBound, only: values.picks)
        column.add(cursor)
    }
}
