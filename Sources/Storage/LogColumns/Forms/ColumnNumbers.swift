import LogModel
import LogScan

/// Values that are decimal numbers: digits, and how many of them stand behind the point.
struct ColumnNumbers {
    private let digits: Stored<Int64>
    /// Empty: none has a point.
    private let scales: Stored<UInt32>
    /// Of each value the place of its number; empty: each has its own.
    private let codes: Stored<UInt32>

    /// Whether a value may be written as `007` is.
    private(set) var hasLeadingZeros = false

    @inline(__always)
    subscript(index: Int) -> ScaledInteger {
        let place = codes.count == 0 ? index : Int(codes[index])
        return ScaledInteger(digits: digits[place], scale: scales.count == 0 ? 0 : Int(scales[place]))
    }

    /// What is said of the values: of a dictionary each is asked about once, of others only those near the limit.
    func verdicts(_ test: NumberTest) -> ValueVerdicts {
        if codes.count > 0 { return ValueVerdicts(codes, (0..<digits.count).map { test.exact(digits[$0], Int(scales[$0])) }) }
        var (verdicts, left) = (ValueVerdicts(count: digits.count), RowBits(all: digits.count))
        for side in test.sides where left.population > digits.count / 8 {
            let found = values(in: side.digits)
            verdicts.note(side.verdict, of: found)
            left.subtract(found)
        }
        for value in left.rows.lazy.map({ Int($0) }) { verdicts.note(test.exact(digits[value], self[value].scale), of: value) }
        return verdicts
    }

    /// - Parameter ranges: of digits, by scale.
    private func values(in ranges: [Range<Int64>]) -> RowBits {
        @inline(__always)
        func holds(_ range: Range<Int64>, _ digits: Int64) -> Bool {
            UInt64(bitPattern: digits &- range.lowerBound) < UInt64(bitPattern: range.upperBound &- range.lowerBound)
        }
        var found = RowBits(none: digits.count)
        let (digits, scales) = (digits.buffer, scales.buffer)
        let first = scales.first ?? 0
        if scales.reduce(0, { $0 | ($1 ^ first) }) == 0 {
            found.insert { [range = ranges[Int(first)]] in holds(range, digits[$0]) }
        } else {
            found.insert { holds(ranges[Int(scales[$0])], digits[$0]) }
        }
        return found
    }

    /// Nil: there are others among them.
    init?(_ column: OpenColumn, _ memory: ColumnMemory) {
        guard let cursor = column.plain else { return nil }
        hasLeadingZeros = cursor.kind == .digits
        switch cursor.kind {
        case .integers, .digits: (digits, scales, codes) = (cursor.numbers, .none, .none)
        case .decimals: (digits, scales, codes) = (cursor.numbers, cursor.codes, .none)
        case .constant, .dictionary:
            var (numbers, points): ([Int64], [UInt32]) = ([], [])
            for index in 0..<cursor.texts.count {
                guard let number = DigitText.decimal(cursor.texts[index].buffer) else { return nil }
                let whole = cursor.texts[index].buffer.drop { $0 == UInt8(ascii: "-") }.prefix { $0 != UInt8(ascii: ".") }
                if whole.count > 1 && whole.first == UInt8(ascii: "0") { hasLeadingZeros = true }
                numbers.append(number.digits)
                points.append(UInt32(number.scale))
            }
            (digits, scales) = (memory.copy(numbers), memory.copy(points))
            codes = cursor.kind == .dictionary ? cursor.codes : memory.copy([UInt32](repeating: 0, count: column.count))
        case .texts, .hex, .times, .clock: return nil
        }
    }
}
