/// Decimal digits, to numbers and back.
enum DigitText {
    /// "00000000"
    static var zeros: UInt64 { 0x3030_3030_3030_3030 }

    /// The eight digits of a number below 10^8, the first in the lowest byte: halves, their halves and theirs are divided side by side.
    @inline(__always)
    static func eight(_ number: UInt64) -> UInt64 {
        let fours = number / 10_000 | (number % 10_000) << 32
        let hundreds = (fours &* 5243) >> 19 & 0x7F_0000_007F
        let twos = hundreds | (fours &- hundreds &* 100) << 16
        let tens = (twos &* 103) >> 10 & 0x000F_000F_000F_000F
        return tens | (twos &- tens &* 10) << 8 | zeros
    }

    /// How many digits a number has.
    @inline(__always)
    static func count(_ number: UInt64) -> Int {
        var (rest, count) = (number, 1)
        while rest >= 1_000_000 { (rest, count) = (rest / 1_000_000, count &+ 6) }
        @inline(__always)
        func above(_ limit: UInt64) -> Int { Int((limit &- rest) >> 63) }
        return count &+ above(9) &+ above(99) &+ above(999) &+ above(9999) &+ above(99_999)
    }

    /// 10^exponent, up to 10^18.
    @inline(__always)
    static func power(_ exponent: Int) -> Int64 {
        let low: Int64 = (exponent & 1 == 0 ? 1 : 10) &* (exponent & 2 == 0 ? 1 : 100)
        let middle: Int64 = (exponent & 4 == 0 ? 1 : 10_000) &* (exponent & 8 == 0 ? 1 : 100_000_000)
        return low &* (exponent & 16 == 0 ? middle : 10_000_000_000_000_000)
    }

    /// The number of eight digits as ``eight(_:)`` writes them; nil: there is something else.
    @inline(__always)
    private static func number(eight: UInt64) -> Int64? {
        let ones = eight ^ zeros
        guard (ones | (ones &+ 0x0606_0606_0606_0606)) & 0xF0F0_F0F0_F0F0_F0F0 == 0 else { return nil }
        let twos = (ones &* 10 &+ ones >> 8) & 0x00FF_00FF_00FF_00FF
        let fours = (twos &* 100 &+ twos >> 16) & 0x0000_FFFF_0000_FFFF
        return Int64((fours &* 10_000 &+ fours >> 32) & 0xFFFF_FFFF)
    }

    /// The same as ``number(_:_:)``, mostly without a loop, whose end nobody can guess: the eight bytes that end with the digits are read at once.
    ///
    /// - Parameter start: of the memory that the text lies in.
    @inline(__always)
    static func number(_ text: UnsafePointer<UInt8>, _ range: Range<Int>, behind start: UnsafePointer<UInt8>) -> Int64? {
        let (count, end) = (range.upperBound &- range.lowerBound, text + range.upperBound)
        if count == 0 || end - start < 8 { return number(text, range) }
        let last = UInt64(littleEndian: UnsafeRawPointer(end - 8).loadUnaligned(as: UInt64.self))
        if count <= 8 {
            let own = UInt64.max &<< UInt64(truncatingIfNeeded: 64 &- 8 &* count)
            return number(eight: last & own | zeros & ~own)
        }
        guard let high = number(text, range.lowerBound..<range.upperBound &- 8), let low = number(eight: last) else { return nil }
        return high &* 100_000_000 &+ low
    }

    /// Nil: there is something else.
    ///
    /// - Precondition: they are at most 18.
    @inline(__always)
    static func number(_ text: UnsafePointer<UInt8>, _ range: Range<Int>) -> Int64? {
        var number: Int64 = 0
        for at in range {
            let digit = text[at] &- 48
            if digit > 9 { return nil }
            number = number &* 10 &+ Int64(digit)
        }
        return number
    }

    /// `-1.50` as -150 and scale 2; nil: it is no such number, or -0, which a number cannot hold.
    static func decimal(_ text: UnsafeBufferPointer<UInt8>) -> (digits: Int64, scale: Int)? {
        let isNegative = text.first == UInt8(ascii: "-")
        let from = isNegative ? 1 : 0
        guard let base = text.baseAddress, text.count > from, text.count - from <= 18, text[from] &- 48 < 10 else { return nil }
        let dot = text[from...].firstIndex(of: UInt8(ascii: ".")) ?? text.count
        guard let whole = number(base, from..<dot) else { return nil }
        if dot == text.count { return isNegative && whole == 0 ? nil : (isNegative ? -whole : whole, 0) }
        guard dot < text.count - 1, let part = number(base, dot + 1..<text.count) else { return nil }
        let scale = text.count - dot - 1
        var digits = whole
        for _ in 0..<scale { digits *= 10 }
        digits += part
        return isNegative && digits == 0 ? nil : (isNegative ? -digits : digits, scale)
    }
}
