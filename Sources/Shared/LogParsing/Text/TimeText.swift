import LogModel

/// Times as log records write them, to nanoseconds since 1970.
public enum TimeText {
    /// Reads `2026-07-01T10:00:00.123456Z`, with a space for the `T`, up to 9 decimals, `Z`, `+02:00`, `+0200` or no zone (then UTC).
    ///
    /// - Returns: nil for anything else, and for times that an `Int64` cannot hold.
    public static func iso(_ text: UnsafeRawBufferPointer) -> Timestamp? { RFC3339(text, .logs)?.timestamp }

    /// Reads `1607374321.541`: seconds with decimals.
    public static func epoch(_ text: UnsafeRawBufferPointer) -> Timestamp? {
        var at = 0
        var seconds: Int64 = 0
        while at < text.count, Bytes.isDigit(text[at]) {
            guard seconds < 100_000_000_000 else { return nil }
            seconds = seconds * 10 + Int64(text[at] - 0x30)
            at += 1
        }
        guard at > 0 else { return nil }
        var nanoseconds = 0
        if at < text.count {
            guard text[at] == UInt8(ascii: ".") else { return nil }
            at += 1
            var scale = 100_000_000
            while at < text.count {
                guard Bytes.isDigit(text[at]) else { return nil }
                nanoseconds += Int(text[at] - 0x30) * scale
                scale /= 10
                at += 1
            }
        }
        return Timestamp(unixSeconds: seconds, nanoseconds: Int64(nanoseconds))
    }

    /// Seconds since 1970 of a civil time in UTC; nil for days and hours that there are not. A leap second counts as the next second.
    public static func seconds(_ year: Int, _ month: Int, _ day: Int, _ hour: Int, _ minute: Int, _ second: Int) -> Int64? {
        CivilDate(year: Int64(year), month: Int64(month), day: Int64(day)).unixSeconds(hour: hour, minute: minute, second: second)
    }

    /// The year of a time in UTC.
    public static func year(of time: Timestamp) -> Int { Int(CivilDate(dayNumber: UTCDay.number(time)).year) }
}
