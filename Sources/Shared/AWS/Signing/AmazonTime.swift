import LogModel

/// Times as AWS writes them.
enum AmazonTime {
    /// The years in which a time is plausible. All of them fit a ``Timestamp``, whatever the zone.
    private static let years = 1970...2261

    /// `20150830T123600Z`
    static func basic(_ time: Timestamp) -> String {
        String(decoding: RFC3339.text(time).utf8.filter { $0 != UInt8(ascii: "-") && $0 != UInt8(ascii: ":") }, as: UTF8.self)
    }

    /// Reads `2026-11-26T05:00:00Z`, `2026-11-26T05:00:00.123Z` and `2026-11-26T07:00:00+02:00` to the second; nil for anything else.
    static func parse(iso text: String) -> Timestamp? {
        guard let time = RFC3339(text, .aws), let year = Int(text.prefix(4)), years.contains(year) else { return nil }
        return Timestamp(unixSeconds: time.seconds, nanoseconds: 0)
    }

    /// Reads the `Date` header, `Thu, 26 Nov 2026 05:00:00 GMT` (RFC 9110 §5.6.7); nil for anything else.
    static func parse(http text: String) -> Timestamp? {
        let words = text.split(separator: " ")
        let months = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"]
        guard words.count == 6, words[5] == "GMT", let day = Int(words[1]), let month = months.firstIndex(of: String(words[2])),
            let year = Int(words[3])
        else { return nil }
        let clock = words[4].split(separator: ":").map { Int($0) }
        guard clock.count == 3, let hour = clock[0], let minute = clock[1], let second = clock[2] else { return nil }
        guard years.contains(year) else { return nil }
        let date = CivilDate(year: Int64(year), month: Int64(month + 1), day: Int64(day))
        return date.unixSeconds(hour: hour, minute: minute, second: second).flatMap { Timestamp(unixSeconds: $0, nanoseconds: 0) }
    }
}
