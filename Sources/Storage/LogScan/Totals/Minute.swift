import LogModel

/// The minutes of per-minute totals. Like a window of LogQL, minute n is open at its start and closed at its end, n minutes after 1970.
public enum Minute {
    static let nanoseconds: Int64 = 60_000_000_000

    public static func number(of time: Timestamp) -> Int64 {
        let (quotient, rest) = time.quotientAndRemainder(dividingBy: nanoseconds)
        return rest > 0 ? quotient + 1 : quotient
    }

    /// Its last instant.
    public static func end(_ number: Int64) -> Timestamp {
        let (end, overflow) = number.multipliedReportingOverflow(by: nanoseconds)
        return overflow ? .max : end
    }
}
