import APIParameters
import LogModel
import LogqLines
import LokiAPI

/// Times and durations as they are typed.
enum TimeArguments {
    /// - Throws: ``CommandFailure`` naming the flag that cannot be read.
    static func range(from: String?, to: String?, since: String, now: Timestamp, zone: TimeOutput) throws(CommandFailure) -> TimeRange {
        if let from, let to, TimeText.rfc3339(from) == nil, TimeText.rfc3339(to) == nil, Int64(from) == nil, Int64(to) == nil,
            let range = TimeExpression(now: now, offset: zone.offset).range("\(from) to \(to)"), to.contains(":")
        {
            // The end is on the day of the start.
            return range
        }
        let end = try to.map { text throws(CommandFailure) in try time(text, flag: "--to", now: now, zone: zone) } ?? now
        if let from {
            let start = try time(from, flag: "--from", now: now, zone: zone)
            guard start < end else { throw CommandFailure(sentence: "--from \(from) is not before the end of the range") }
            return TimeRange(start: start, end: end)
        }
        if let length = DurationText.parse(since), length > 0 { return TimeRange(start: end.saturatingSubtract(length), end: end) }
        guard let range = TimeExpression(now: end, offset: zone.offset).range(since) else {
            throw CommandFailure(
                sentence: "--since expects a duration such as 90s or 2d, or a range such as 'yesterday 09:00-09:30', not `\(since)`")
        }
        return range
    }

    /// Nanoseconds, above 0.
    static func duration(_ text: String, flag: String) throws(CommandFailure) -> Int64 {
        guard let value = DurationText.parse(text), value > 0 else {
            throw CommandFailure(sentence: "\(flag) expects a duration such as 90s, 1h or 2d, not `\(text)`")
        }
        return value
    }

    /// `flag` is named if the text is invalid.
    static func time(_ text: String, flag: String, now: Timestamp = WallClock.system.now(), zone: TimeOutput) throws(CommandFailure)
        -> Timestamp
    {
        if let time = TimeText.rfc3339(text) ?? TimeExpression(now: now, offset: zone.offset).time(text) { return time }
        if let number = Int64(text) {
            // As in the API: up to ten digits are seconds, more are nanoseconds.
            return text.utf8.count > 10 ? number : number.saturatingMultiply(by: .nanosecondsPerSecond)
        }
        throw CommandFailure(sentence: "\(flag) expects a time such as 14:20, now-1h, 2026-08-20T10:00:00Z or 1787000000, not `\(text)`")
    }
}
