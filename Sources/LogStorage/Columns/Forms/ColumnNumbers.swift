/// Values that are decimal numbers: digits, and how many of them stand behind the point.
struct ColumnNumbers {
    private let digits: Stored<Int64>
    /// Empty: none has a point.
    private let scales: Stored<UInt32>
    /// Of each value the place of its number; empty: each has its own.
    private let codes: Stored<UInt32>

    @inline(__always)
    subscript(index: Int) -> (digits: Int64, scale: Int) {
        let place = codes.count == 0 ? index : Int(codes[index])
        return (digits[place], scales.count == 0 ? 0 : Int(scales[place]))
    }

    /// What is said of the values: of a dictionary each is asked about once.
    ///
    /// - Parameter wanted: their numbers, ascending; of the others anything may be said.
    func verdicts(_ test: (_ digits: Int64, _ scale: Int) -> ValueVerdict, wanted: () -> [Int]) -> ValueVerdicts {
        if codes.count > 0 { return ValueVerdicts(codes, (0..<digits.count).map { test(digits[$0], Int(scales[$0])) }) }
        return ValueVerdicts(count: digits.count, wanted()) { test(digits[$0], scales.count == 0 ? 0 : Int(scales[$0])) }
    }

    /// Nil: there are others among them.
    init?(_ column: OpenColumn, _ memory: ColumnMemory) {
        guard let cursor = column.plain else { return nil }
        switch cursor.kind {
        case .integers, .digits: (digits, scales, codes) = (cursor.numbers, .none, .none)
        case .decimals: (digits, scales, codes) = (cursor.numbers, cursor.codes, .none)
        case .constant, .dictionary:
            var (numbers, points): ([Int64], [UInt32]) = ([], [])
            for index in 0..<cursor.texts.count {
                guard let number = DigitText.decimal(cursor.texts[index].buffer) else { return nil }
                numbers.append(number.digits)
                points.append(UInt32(number.scale))
            }
            (digits, scales) = (memory.copy(numbers), memory.copy(points))
            codes = cursor.kind == .dictionary ? cursor.codes : memory.copy([UInt32](repeating: 0, count: column.count))
        case .texts, .hex, .times, .clock: return nil
        }
    }
}
