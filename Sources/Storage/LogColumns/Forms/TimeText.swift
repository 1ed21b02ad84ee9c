import LogModel

/// A time of the form of RFC 3339 in UTC.
struct TimeShape: Equatable, Sendable {
    /// Digits of the second's fraction, 0…9.
    var fraction: Int
    /// It ends in `Z`.
    var isZulu: Bool
    /// `T`, or a space.
    var hasLetter: Bool

    var byteCount: Int { 19 + (fraction > 0 ? 1 + fraction : 0) + (isZulu ? 1 : 0) }
}

/// Times as lines write them, to numbers and back.
enum TimeText {
    /// In units of the last digit.
    @inline(__always)
    static func units(of time: Timestamp, fraction: Int) -> Int64 {
        let (units, rest) = split(time, digits: 9 &- fraction)
        return rest < 0 ? units &- 1 : units
    }

    /// Without its last digits, and these. Dividing by what the compiler knows is many times quicker.
    @inline(__always)
    private static func split(_ value: Int64, digits: Int) -> (Int64, Int64) {
        switch digits {
        case 0: (value, 0)
        case 3: value.quotientAndRemainder(dividingBy: 1000)
        case 6: value.quotientAndRemainder(dividingBy: 1_000_000)
        case 9: value.quotientAndRemainder(dividingBy: 1_000_000_000)
        default: value.quotientAndRemainder(dividingBy: DigitText.power(digits))
        }
    }

    @inline(__always)
    static func modulo(_ value: Int64, _ divisor: Int64) -> Int64 {
        let rest = value.magnitude < divisor ? value : value % divisor
        return rest < 0 ? rest + divisor : rest
    }

    static func unitsPerDay(fraction: Int) -> Int64 { 86_400 * DigitText.power(fraction) }

    static func clock(of time: Timestamp, fraction: Int) -> Int64 {
        units(of: modulo(time, 86_400_000_000_000), fraction: fraction)
    }

    static func clockBytes(fraction: Int) -> Int { fraction > 0 ? 9 + fraction : 8 }

    /// Whether it looks like `2026-01-15T10:00:00.057Z`.
    @inline(__always)
    static func shape(_ text: UnsafePointer<UInt8>, _ count: Int) -> TimeShape? {
        guard count >= 19, text[4] == UInt8(ascii: "-"), text[7] == UInt8(ascii: "-"), text[13] == UInt8(ascii: ":"),
            text[16] == UInt8(ascii: ":"),
            text[10] == UInt8(ascii: "T") || text[10] == UInt8(ascii: " ")
        else { return nil }
        let isZulu = text[count - 1] == UInt8(ascii: "Z")
        let rest = count - 19 - (isZulu ? 1 : 0)
        guard rest == 0 || rest >= 2 && rest <= 10 && text[19] == UInt8(ascii: ".") else { return nil }
        return TimeShape(fraction: max(0, rest - 1), isZulu: isZulu, hasLetter: text[10] == UInt8(ascii: "T"))
    }

    /// Digits of the fraction if it looks like `10:00:00.057`.
    static func clockFraction(_ text: UnsafePointer<UInt8>, _ count: Int) -> Int? {
        guard count == 8 || count >= 10 && count <= 18, text[2] == UInt8(ascii: ":"), text[5] == UInt8(ascii: ":") else { return nil }
        if count == 8 { return 0 }
        return text[8] == UInt8(ascii: ".") ? count - 9 : nil
    }

    @inline(__always)
    private static func digits(_ text: UnsafePointer<UInt8>, _ from: Int, _ count: Int) -> Int64? {
        DigitText.number(text, from..<from &+ count)
    }

    /// Days since 1970 of the first ten bytes.
    static func day(_ text: UnsafePointer<UInt8>) -> Int64? {
        guard let year = digits(text, 0, 4), let month = digits(text, 5, 2), let day = digits(text, 8, 2), (1971...2200).contains(year),
            (1...12).contains(month), day >= 1,
            day <= CivilDate.days(inMonth: month, year: year)
        else { return nil }
        return CivilDate(year: year, month: month, day: day).dayNumber
    }

    /// In units of the last digit since midnight.
    static func parseClock(_ text: UnsafePointer<UInt8>, _ fraction: Int) -> Int64? {
        guard text[2] == UInt8(ascii: ":"), text[5] == UInt8(ascii: ":"), let hour = digits(text, 0, 2), let minute = digits(text, 3, 2),
            let second = digits(text, 6, 2), hour < 24, minute < 60, second < 60
        else { return nil }
        let seconds = (hour * 60 + minute) * 60 + second
        if fraction == 0 { return seconds }
        guard text[8] == UInt8(ascii: "."), let part = DigitText.number(text, 9..<9 + fraction, behind: text) else { return nil }
        return seconds * DigitText.power(fraction) + part
    }

    /// Writes a time of `shape`; false: it lies outside of the years that are written so.
    static func write(_ time: Int64, _ shape: TimeShape, to out: inout LineBuffer) -> Bool {
        let (seconds, part) = split(time, digits: shape.fraction)
        let day = seconds / 86_400
        // 1970 … 2261
        guard time >= 0 && day < 106_751 else { return false }
        if day != out.date.day {
            let date = CivilDate(dayNumber: day)
            out.date = (day, DigitText.eight(UInt64(date.year * 10_000 + date.month * 100 + date.day)))
        }
        let (digits, dash) = (out.date.digits, UInt8(ascii: "-"))
        let written =
            out.append(word: digits, 4) && out.append(dash) && out.append(word: digits >> 32, 2) && out.append(dash)
            && out.append(word: digits >> 48, 2)
            && out.append(shape.hasLetter ? UInt8(ascii: "T") : UInt8(ascii: " "))
        return written && writeClock(seconds % 86_400, part, shape.fraction, to: &out) && (!shape.isZulu || out.append(UInt8(ascii: "Z")))
    }

    static func writeClock(_ clock: Int64, _ fraction: Int, to out: inout LineBuffer) -> Bool {
        let (seconds, part) = split(clock, digits: fraction)
        return writeClock(seconds, part, fraction, to: &out)
    }

    @inline(__always)
    private static func writeClock(_ seconds: Int64, _ part: Int64, _ fraction: Int, to out: inout LineBuffer) -> Bool {
        let seconds = UInt64(bitPattern: seconds)
        let (hour, minute, second) = (seconds / 3600, seconds / 60 % 60, seconds % 60)
        // A zero where a colon belongs, which is ten characters further on.
        let digits = DigitText.eight(hour &* 1_000_000 &+ minute &* 1000 &+ second)
        guard out.append(word: digits &+ 0x0A00_000A_0000) else { return false }
        return fraction == 0 || out.append(UInt8(ascii: ".")) && out.append(digits: part, width: fraction)
    }
}
