import LogModel

/// Times as the composed lines write them, in UTC.
struct DemoTime {
    private let time: Timestamp

    init(_ time: Timestamp) { self.time = time }

    /// `2026-07-01`
    var date: String { String(milliseconds.prefix(10)) }

    /// `10:00:01`
    var clock: String { String(milliseconds.dropFirst(11).prefix(8)) }

    /// `2026-07-01T10:00:01.186641Z`
    var microseconds: String { RFC3339.text(time, fractionDigits: 6) }

    /// `2026-07-01T10:00:01.186Z`
    var milliseconds: String { RFC3339.text(time, fractionDigits: 3) }

    /// `2026-07-01 10:00:01.186`
    var spaced: String { "\(date) \(milliseconds.dropFirst(11).dropLast())" }

    /// `01/Jul/2026:10:00:01 +0000`, as web servers write it.
    var accessLog: String {
        let months = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"]
        let month = months[Int(CivilDate(dayNumber: UTCDay.number(time)).month) - 1]
        return "\(date.suffix(2))/\(month)/\(date.prefix(4)):\(clock) +0000"
    }
}

/// Seconds with three decimals, as load balancers write them: `0.023`.
func threeDecimals(_ seconds: Double) -> String {
    let thousandths = Int((seconds * 1000).rounded())
    let fraction = String(thousandths % 1000)
    return "\(thousandths / 1000)." + String(repeating: "0", count: 3 - fraction.count) + fraction
}
