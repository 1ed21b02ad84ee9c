import LogModel

/// Go's time.Time: an instant, and the zone it is shown in. Times compare as instants.
public struct GoTime: Sendable, Comparable {
    /// Seconds on either side of 1970 that a time may lie away: a billion years, so that no calendar overflows.
    private static let secondsMax: Int64 = 1 << 55

    /// Seconds since 1970 UTC.
    let seconds: Int64
    /// 0..<1_000_000_000
    let nanoseconds: Int64
    let location: GoZone

    init(seconds: Int64, nanoseconds: Int64 = 0, in location: GoZone = .utc) {
        self.seconds = max(-Self.secondsMax, min(Self.secondsMax, seconds))
        self.nanoseconds = nanoseconds
        self.location = location
    }

    /// The instant of a log line's timestamp.
    init(unixNanoseconds: Int64) {
        var (seconds, rest) = unixNanoseconds.quotientAndRemainder(dividingBy: 1_000_000_000)
        if rest < 0 {
            seconds -= 1
            rest += 1_000_000_000
        }
        self.init(seconds: seconds, nanoseconds: rest, in: .local)
    }

    public init(utcNanoseconds: Int64) { self = GoTime(unixNanoseconds: utcNanoseconds).shown(in: .utc) }

    /// January 1 of year 1: what `toDate` gives where it cannot read the text.
    static let zero = GoTime(seconds: -62_135_596_800)

    public static func == (a: GoTime, b: GoTime) -> Bool { (a.seconds, a.nanoseconds) == (b.seconds, b.nanoseconds) }
    public static func < (a: GoTime, b: GoTime) -> Bool { (a.seconds, a.nanoseconds) < (b.seconds, b.nanoseconds) }

    var unixNanoseconds: Int64 { seconds &* 1_000_000_000 &+ nanoseconds }
    var unixMicroseconds: Int64 { seconds &* 1_000_000 &+ nanoseconds / 1000 }
    var unixMilliseconds: Int64 { seconds &* 1000 &+ nanoseconds / 1_000_000 }

    /// What a clock in its zone shows.
    var local: GoZone.Local { location.lookup(seconds) }

    /// The date and time on the wall in its zone.
    var civil: GoCivil { GoCivil(localSeconds: seconds &+ Int64(local.offset)) }

    /// As Go prints a time: `2026-01-10 05:49:24.35927514 +0000 UTC`.
    public var description: String {
        var text: [UInt8] = []
        GoTimeFormat.append(self, GoLayout.ofDescription, to: &text)
        return String(decoding: text, as: UTF8.self)
    }
}

/// A date of the proleptic Gregorian calendar and a time of day.
struct GoCivil: Equatable {
    var year: Int64
    /// 1...12
    var month: Int
    var day: Int
    /// 1...366
    var yearDay: Int
    /// 0 is Sunday.
    var weekday: Int
    var hour: Int
    var minute: Int
    var second: Int

    /// - Parameter localSeconds: seconds since 1970-01-01 00:00 on the same wall.
    init(localSeconds: Int64) {
        var (days, rest) = localSeconds.quotientAndRemainder(dividingBy: 86_400)
        if rest < 0 {
            days -= 1
            rest += 86_400
        }
        hour = Int(rest / 3600)
        minute = Int(rest / 60 % 60)
        second = Int(rest % 60)
        weekday = Int(((days % 7) + 11) % 7)
        let date = CivilDate(dayNumber: days)
        (year, month, day) = (date.year, Int(date.month), Int(date.day))
        yearDay = 0
        yearDay = Int(days - GoCivil.days(year: year, month: 1, day: 1)) + 1
    }

    /// Days since 1970-01-01; month and day may lie outside of their range, as in Go's time.Date.
    static func days(year: Int64, month: Int, day: Int) -> Int64 {
        let months = year &* 12 &+ Int64(month - 1)
        let normalYear = months >= 0 ? months / 12 : (months - 11) / 12
        let normalMonth = months - normalYear * 12 + 1
        return CivilDate(year: normalYear, month: normalMonth, day: 1).dayNumber + Int64(day - 1)
    }

    static func daysIn(month: Int, year: Int64) -> Int { Int(CivilDate.days(inMonth: Int64(month), year: year)) }
}
