import LogModel

/// Times as people type them: `now-1h`, `yesterday 23:30 to 00:30`, `Dec 25, 2026 @ 09:00`.
///
/// The web UI has the same grammar in timeinput.js; both are tested with Tests/Shared/LokiAPITests/Fixtures/time-expressions.json.
public struct TimeExpression {
    private static let day = 86_400 * Timestamp.nanosecondsPerSecond
    private static let months = [
        "january", "february", "march", "april", "may", "june", "july", "august", "september", "october", "november", "december",
    ]
    private static let weekdays = ["thursday", "friday", "saturday", "sunday", "monday", "tuesday", "wednesday"]

    private let now: Timestamp
    private let offset: (Timestamp) -> Int64

    /// - Parameter offset: the seconds by which the zone's clocks are ahead of UTC at a time.
    public init(now: Timestamp, offset: @escaping (Timestamp) -> Int64 = { _ in 0 }) { (self.now, self.offset) = (now, offset) }

    private struct Point {
        var exact: Timestamp?
        /// Days since 1970 and nanoseconds since midnight, by the clocks of the zone.
        var date: Int64?
        var time: Int64?
        /// Seconds, if the text names its own zone.
        var offset: Int64?
    }

    private var today: Int64 { now.saturatingAdd(offset(now) * .nanosecondsPerSecond) / Self.day }

    /// Nil: invalid.
    public func time(_ text: String) -> Timestamp? { point(Self.normalized(text)).map { instant(dated($0)) } }

    /// A duration or a time, up to now; a day; or two times.
    public func range(_ typed: String) -> TimeRange? {
        let text = Self.normalized(typed).replacing(#/^(the )?(last|past) /#, with: "")
        if let length = Self.duration(["minute", "hour", "day", "week"].contains(text) ? "1" + text : text) {
            return TimeRange(start: now.saturatingSubtract(length), end: now)
        }
        var parts = text.split(separator: /\ to | until | ?– ?| - |\.\.| ?→ ?/, omittingEmptySubsequences: false).map(String.init)
        if parts.count == 1,
            let match = text.wholeMatch(of: /((?:.* )?\d\d?:\d\d(?:[ap]m)?|\d\d?:\d\d:\d\d|\d\d?[ap]m)-(\d\d?(?::\d\d)*(?:[ap]m)?)/)
        {
            parts = [String(match.1), String(match.2)]
        }
        guard parts.count <= 2, var first = point(parts[0]).map(dated) else { return nil }
        var end = now
        if parts.count == 2 {
            guard var last = point(parts[1]) else { return nil }
            (first.offset, last.offset) = (first.offset ?? last.offset, last.offset ?? first.offset)
            if last.date == nil, let date = first.date, let time = last.time {
                // Over midnight, if that is the shorter way.
                last.date = (first.time ?? 0) - time >= Self.day / 2 ? date + 1 : date
            }
            end = instant(dated(last), isEnd: true)
        } else if first.exact == nil && first.time == nil {
            end = min(now, instant(first, isEnd: true))
        }
        return instant(first) < end ? TimeRange(start: instant(first), end: end) : nil
    }

    private static func normalized(_ text: String) -> String {
        text.lowercased().split(whereSeparator: \.isWhitespace).joined(separator: " ")
    }

    /// A time of day alone is the last such time.
    private func dated(_ point: Point) -> Point {
        guard point.exact == nil, point.date == nil else { return point }
        var point = point
        point.date = today
        if instant(point) > now { point.date = today - 1 }
        return point
    }

    /// - Parameter isEnd: a whole day means its end.
    private func instant(_ point: Point, isEnd: Bool = false) -> Timestamp {
        if let exact = point.exact { return exact }
        let wall = (point.date ?? 0).saturatingMultiply(by: Self.day).saturatingAdd(point.time ?? (isEnd ? Self.day : 0))
        func shifted(_ seconds: Int64) -> Timestamp { wall.saturatingSubtract(seconds * .nanosecondsPerSecond) }
        if let own = point.offset { return shifted(own) }
        // Of an hour that comes twice it is the first; one that never comes is the one after it.
        let before = offset(wall.saturatingSubtract(Self.day))
        let after = offset(wall.saturatingAdd(Self.day))
        return shifted(offset(shifted(before)) == before || offset(shifted(after)) != after ? before : after)
    }

    private static func duration(_ text: String) -> Int64? {
        let part = /\ ?([0-9]{1,9}(?:\.[0-9]+)?) ?(weeks?|days?|hours?|hrs?|minutes?|mins?|seconds?|secs?|ms|[wdhms])/
        var (rest, seconds) = (text[...], 0.0)
        while !rest.isEmpty {
            guard let match = rest.prefixMatch(of: part) else { return nil }
            let unit: Double = match.2 == "ms" ? 0.001 : ["w": 604_800, "d": 86_400, "h": 3600, "m": 60][match.2.prefix(1)] ?? 1
            (seconds, rest) = (seconds + (Double(match.1) ?? 0) * unit, rest[match.range.upperBound...])
        }
        return seconds >= 0.001 && seconds < 4e9 ? Int64((seconds * 1000).rounded()) * 1_000_000 : nil
    }

    private static func nanoseconds(fraction: Substring?) -> Int64 { Int64(((fraction ?? "") + "000000000").prefix(9)) ?? 0 }

    private func point(_ text: String) -> Point? {
        if text == "now" { return Point(exact: now) }
        if let length = (text.wholeMatch(of: /now ?- ?(.+)/)?.1 ?? text.wholeMatch(of: /(.+) ago/)?.1) {
            return Self.duration(String(length)).map { Point(exact: now.saturatingSubtract($0)) }
        }
        if let match = text.wholeMatch(of: /([0-9]{10}|[0-9]{13}|[0-9]{16}|[0-9]{19})(?:\.([0-9]+))?/) {
            guard match.2 == nil || match.1.count == 10, let whole = Int64((match.1 + "000000000").prefix(19)) else { return nil }
            return Point(exact: whole.saturatingAdd(Self.nanoseconds(fraction: match.2)))
        }
        var (rest, point) = (text.replacing(/[\[\]]/, with: ""), Point())
        func take<Output>(_ pattern: Regex<Output>) -> Output? {
            guard let match = rest.firstMatch(of: pattern.wordBoundaryKind(.simple)) else { return nil }
            defer { rest.replaceSubrange(match.range, with: " ") }
            return match.output
        }
        var (year, month, day): (Int?, Int?, Int?)
        func number(ofMonth name: Substring) -> Int? { Self.months.firstIndex { name.count >= 3 && $0.hasPrefix(name) }.map { $0 + 1 } }
        if let date = take(/\b([0-9]{4})[-\/]([0-9]{1,2})[-\/]([0-9]{1,2})t?/) {
            (year, month, day) = (Int(date.1), Int(date.2), Int(date.3))
        } else if let date = take(/\b([0-9]{1,2})\/([a-z]{3})\/([0-9]{4}):?/) {
            (year, month, day) = (Int(date.3), number(ofMonth: date.2) ?? 0, Int(date.1))
        }
        func hour(_ text: Substring, _ half: Substring?) -> Int64 {
            half.map { (Int64(text) ?? 0) % 12 + ($0 == "pm" ? 12 : 0) } ?? Int64(text) ?? 0
        }
        if let time = take(/\b([0-9]{1,2}):([0-9]{2})(?::([0-9]{2})(?:[.,]([0-9]+))?)?(?: ?([ap]m))?/) {
            let (hours, minutes, seconds) = (hour(time.1, time.5), Int64(time.2) ?? 0, Int64(time.3 ?? "0") ?? 0)
            guard hours * 60 + minutes <= 1440, minutes < 60, seconds < 60 else { return nil }
            point.time = ((hours * 60 + minutes) * 60 + seconds) * .nanosecondsPerSecond + Self.nanoseconds(fraction: time.4)
        } else if let time = take(/\b([0-9]{1,2}) ?([ap]m)\b/) {
            point.time = hour(time.1, time.2) * 3600 * .nanosecondsPerSecond
        }
        if let zone = take(/([+-])([01][0-9]):?([0-5][0-9])\b/) {
            point.offset = (zone.1 == "-" ? -60 : 60) * ((Int64(zone.2) ?? 0) * 60 + (Int64(zone.3) ?? 0))
        }
        if take(/\b(?:z|utc|gmt)\b/) != nil { point.offset = point.offset ?? 0 }
        for word in rest.split(whereSeparator: { " ,@".contains($0) }) where word != "at" {
            if word == "today" || word == "yesterday" {
                point.date = today - (word == "today" ? 0 : 1)
            } else if let weekday = Self.weekdays.firstIndex(where: { word.count >= 3 && $0.hasPrefix(word) }) {
                point.date = today - ((today - Int64(weekday)) % 7 + 7) % 7
            } else if month == nil, let number = number(ofMonth: word) {
                month = number
            } else if day == nil, word.wholeMatch(of: /[0-9]{1,2}/) != nil {
                day = Int(word)
            } else if year == nil, word.wholeMatch(of: /[0-9]{4}/) != nil {
                year = Int(word)
            } else {
                return nil
            }
        }
        if year != nil || month != nil || day != nil {
            guard let month, let day, let date = date(year: year, month: month, day: day) else { return nil }
            point.date = date
        }
        return point.date == nil && point.time == nil ? nil : point
    }

    /// Without a year it is the last such day.
    private func date(year: Int?, month: Int, day: Int) -> Int64? {
        guard (1...12).contains(month), (1...31).contains(day) else { return nil }
        func days(_ year: Int64) -> Int64 { CivilDate(year: year, month: Int64(month), day: Int64(day)).dayNumber }
        let current = CivilDate(dayNumber: today).year
        let date = days(year.map { Int64($0) } ?? (days(current) > today ? current - 1 : current))
        return CivilDate(dayNumber: date).day == day ? date : nil
    }
}
