/// Times and durations, as Go calculates with them; a duration is nanoseconds.
extension GoTime {
    private static let second: Int64 = 1_000_000_000

    /// The same instant, shown in another zone.
    func shown(in location: GoZone) -> GoTime { GoTime(seconds: seconds, nanoseconds: nanoseconds, in: location) }

    func adding(_ duration: Int64) -> GoTime {
        let (whole, rest) = duration.quotientAndRemainder(dividingBy: Self.second)
        let sum = nanoseconds + rest
        let carry: Int64 = sum < 0 ? -1 : sum >= Self.second ? 1 : 0
        return GoTime(seconds: seconds + whole + carry, nanoseconds: sum - carry * Self.second, in: location)
    }

    /// The same time of day on another date; October 31 and a month is December 1.
    func adding(years: Int64, months: Int64, days: Int64) -> GoTime {
        func bounded(_ value: Int64) -> Int64 { max(-1_000_000_000, min(1_000_000_000, value)) }
        let civil = civil
        let date = GoCivil.days(
            year: civil.year + bounded(years), month: civil.month + Int(bounded(months)), day: civil.day + Int(bounded(days)))
        let wall = date * 86_400 + Int64(civil.hour * 3600 + civil.minute * 60 + civil.second)
        return GoTime(seconds: location.instant(wall: wall), nanoseconds: nanoseconds, in: location)
    }

    /// The duration from `earlier` to this time, or the longest there is.
    func since(_ earlier: GoTime) -> Int64 { Int64(clamping: sinceYearOne - earlier.sinceYearOne) }

    /// Cut to a multiple of `duration` since the beginning of year 1.
    func truncated(to duration: Int64) -> GoTime { duration > 0 ? adding(-excess(over: duration)) : self }

    /// The nearest such multiple, of two the later one.
    func rounded(to duration: Int64) -> GoTime {
        guard duration > 0 else { return self }
        let excess = excess(over: duration)
        return adding(excess < duration - excess ? -excess : duration - excess)
    }

    private var sinceYearOne: Int128 {
        (Int128(seconds) - Int128(GoTime.zero.seconds)) * Int128(Self.second) + Int128(nanoseconds)
    }

    /// 0..<duration
    private func excess(over duration: Int64) -> Int64 {
        let rest = Int64(sinceYearOne % Int128(duration))
        return rest < 0 ? rest + duration : rest
    }
}

/// Go's time.Duration.
enum GoDuration {
    static func truncated(_ duration: Int64, to unit: Int64) -> Int64 { unit > 0 ? duration - duration % unit : duration }

    /// The nearest multiple of `unit`, of two the one farther from zero; what does not fit is the longest there is.
    static func rounded(_ duration: Int64, to unit: Int64) -> Int64 {
        guard unit > 0 else { return duration }
        let rest = (duration % unit).magnitude
        let down = Int128(duration.magnitude - rest)
        let rounded = rest < unit.magnitude - rest ? down : down + Int128(unit)
        return Int64(clamping: duration < 0 ? -rounded : rounded)
    }

    /// How many `unit` it is, with decimals.
    static func count(_ duration: Int64, of unit: Int64) -> Double { Double(duration / unit) + Double(duration % unit) / Double(unit) }
}
