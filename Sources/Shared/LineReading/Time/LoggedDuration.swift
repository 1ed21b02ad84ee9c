import LogModel

/// Reads a duration as logs write it: `18ms`, `12.3 ms`, `1m2.5s`, `412µs`.
enum LoggedDuration {
    /// The unit of a number that has none.
    enum Unit: Sendable {
        case nanoseconds, microseconds, milliseconds, seconds
        /// Seconds if it has a fraction, and milliseconds otherwise.
        case byFraction

        fileprivate func microseconds(hasFraction: Bool) -> Double {
            switch self {
            case .nanoseconds: 1e-3
            case .microseconds: 1
            case .milliseconds: 1e3
            case .seconds: 1e6
            case .byFraction: hasFraction ? 1e6 : 1e3
            }
        }
    }

    private static let microsecondsMax = 1e15
    private static let microsecondWords = Vocabulary("us usec usecs micros microseconds")
    private static let millisecondWords = Vocabulary("msec msecs millis milliseconds")
    private static let secondWords = Vocabulary("sec secs second seconds")

    /// Returns the duration with which the text begins.
    static func microseconds(_ text: LineText, unit: Unit? = nil) -> Int64? {
        var rest = text
        guard let first = popNumber(&rest) else { return nil }
        var total = first.value
        if let factor = popUnit(&rest) {
            total *= factor
            var larger = factor
            while true {
                if rest.begins(" ") { rest = rest.dropFirst() }
                guard let part = popNumber(&rest), let smaller = popUnit(&rest), smaller < larger
                else { break }
                total += part.value * smaller
                larger = smaller
            }
        } else {
            guard let unit, rest.isEmpty else { return nil }
            total *= unit.microseconds(hasFraction: first.hasFraction)
        }
        return total < microsecondsMax ? Int64(total + 0.5) : nil
    }

    /// Returns the first duration with a unit that begins a word.
    static func first(in text: LineText) -> Int64? {
        var rest = text
        while !rest.isEmpty {
            if let found = microseconds(rest) { return found }
            rest = rest.drop { $0 > 0x20 }.dropFirst()
        }
        return nil
    }

    private static func popNumber(_ text: inout LineText) -> (value: Double, hasFraction: Bool)? {
        var value = 0.0
        func popDigits(after marks: StaticString) -> LineText? {
            guard text.first?.isOne(of: marks) == true else { return nil }
            let digits = text.dropFirst().prefix(while: Bytes.isDigit)
            if digits.isEmpty { return nil }
            text = text[digits.endIndex...]
            return digits
        }
        func append(_ digits: LineText) {
            for digit in digits { value = value * 10 + Double(digit &- 0x30) }
        }
        let whole = text.prefix(while: Bytes.isDigit)
        if whole.isEmpty { return nil }
        text = text[whole.endIndex...]
        append(whole)
        // A comma separates thousands, or else the fraction.
        var fraction = popDigits(after: ",")
        if let thousands = fraction, thousands.count == 3 {
            append(thousands)
            fraction = nil
        }
        fraction = fraction ?? popDigits(after: ".")
        var divisor = 1.0
        if let digits = fraction?.prefix(12) {
            append(digits)
            for _ in digits { divisor *= 10 }
        }
        // Go writes small numbers as `5.2e-05`.
        if text.begins("e-") {
            text = text.dropFirst()
            guard let exponent = popDigits(after: "-"), exponent.count <= 2,
                let places = Bytes.decimal(exponent.buffer, at: 0, digits: exponent.count)
            else { return nil }
            for _ in 0..<places { divisor *= 10 }
        }
        return (value / divisor, divisor > 1)
    }

    /// Returns the microseconds of the unit.
    private static func popUnit(_ text: inout LineText) -> Double? {
        let start = text.begins(" ") ? text.dropFirst() : text
        let word = start.prefix { ($0 | 0x20).isLowercase || $0 >= 0x80 }
        guard !word.isEmpty, let factor = microseconds(ofUnit: word) else { return nil }
        text = text[word.endIndex...]
        return factor
    }

    private static func microseconds(ofUnit word: LineText) -> Double? {
        if word.equals("ms") || millisecondWords.contains(word) { return 1e3 }
        if word.equals("s") || secondWords.contains(word) { return 1e6 }
        if word.equals("\u{B5}s") || word.equals("\u{3BC}s") { return 1 }
        if word.equals("ns") { return 1e-3 }
        if word.equals("m") { return 60e6 }
        if word.equals("h") { return 3600e6 }
        return microsecondWords.contains(word) ? 1 : nil
    }
}
