import LogModel

/// Recognizes a lifetime of lines such as `3m`, whose author probably means months.
public enum MonthMistake {
    private static let minute: Int64 = 60 * .nanosecondsPerSecond
    private static let monthsMax: Int64 = 120

    /// Returns nil for a plausible lifetime. Whole hours are plausible.
    public static func warning(_ lifetime: Int64) -> String? {
        let (count, rest) = lifetime.quotientAndRemainder(dividingBy: minute)
        guard rest == 0, (1...monthsMax).contains(count), count % 60 != 0 else { return nil }
        let days = count / 12 * 365 + count % 12 * 30
        return "\(count)m means minutes: for months, write \(days)d"
    }
}
