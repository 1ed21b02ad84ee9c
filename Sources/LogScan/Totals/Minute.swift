import LogModel

/// Minutes as counts know them: number n holds the times behind n - 1 minutes since 1970, up to and with n. So end the windows of LogQL.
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
