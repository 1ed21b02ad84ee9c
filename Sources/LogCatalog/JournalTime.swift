import LogModel

public enum JournalTime {
    /// `2026-07-01T10:05:03Z`
    public static func text(_ time: Timestamp) -> String {
        let day = UTCDay.number(time)
        let second = time.saturatingSubtract(UTCDay.start(day)) / .nanosecondsPerSecond
        let date = CivilDate(dayNumber: day)
        func two(_ number: Int64) -> String { number < 10 ? "0\(number)" : "\(number)" }
        return "\(date.year)-\(two(date.month))-\(two(date.day))T\(two(second / 3600)):\(two(second / 60 % 60)):\(two(second % 60))Z"
    }
}
