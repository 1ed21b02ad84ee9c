extension RFC3339 {
    private static let fractionDigitsMax = 9

    /// The time in UTC, rounded down to `fractionDigits` decimals: `2026-08-20T10:00:00Z`, `2026-08-20T10:00:00.500Z`.
    public static func text(_ time: Timestamp, fractionDigits: Int = 0) -> String {
        precondition((0...fractionDigitsMax).contains(fractionDigits))
        let date = CivilDate(dayNumber: UTCDay.number(time))
        let sinceMidnight = (time % UTCDay.nanoseconds + UTCDay.nanoseconds) % UTCDay.nanoseconds
        let seconds = sinceMidnight / .nanosecondsPerSecond
        var out: [UInt8] = []
        out.reserveCapacity("2026-08-20T10:00:00.123456789Z".utf8.count)
        append(date.year, digits: 4, followedBy: "-", to: &out)
        append(date.month, digits: 2, followedBy: "-", to: &out)
        append(date.day, digits: 2, followedBy: "T", to: &out)
        append(seconds / 3600, digits: 2, followedBy: ":", to: &out)
        append(seconds / 60 % 60, digits: 2, followedBy: ":", to: &out)
        append(seconds % 60, digits: 2, followedBy: fractionDigits == 0 ? "Z" : ".", to: &out)
        if fractionDigits > 0 {
            var fraction = sinceMidnight % .nanosecondsPerSecond
            for _ in fractionDigits..<fractionDigitsMax { fraction /= 10 }
            append(fraction, digits: fractionDigits, followedBy: "Z", to: &out)
        }
        return String(decoding: out, as: UTF8.self)
    }

    /// The time in UTC with as many decimals as it needs: `2026-08-20T10:00:00Z`, `2026-08-20T10:00:00.5Z`.
    public static func shortestText(_ time: Timestamp) -> String {
        var digits = fractionDigitsMax
        var rest = time
        while digits > 0 && rest % 10 == 0 {
            rest /= 10
            digits -= 1
        }
        return text(time, fractionDigits: digits)
    }

    private static func append(_ value: Int64, digits: Int, followedBy separator: Unicode.Scalar, to out: inout [UInt8]) {
        var place: Int64 = 1
        for _ in 1..<digits { place *= 10 }
        while place > 0 {
            out.append(UInt8(ascii: "0") + UInt8(value / place % 10))
            place /= 10
        }
        out.append(UInt8(ascii: separator))
    }
}
