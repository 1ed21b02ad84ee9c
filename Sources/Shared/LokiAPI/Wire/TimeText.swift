import LogModel

/// Times as they are written in parameters and messages.
public enum TimeText {
    /// Why a time cannot be read, in the words of Go's strconv.
    public struct Unreadable: Error {
        public var message: String
    }

    /// A `start`, `end` or `time` parameter: decimal seconds, whole seconds (at most 10 characters), nanoseconds, or RFC 3339.
    public static func parameter(_ text: String) throws(Unreadable) -> Timestamp {
        if text.utf8.contains(UInt8(ascii: ".")), let seconds = Double(text), seconds.isFinite {
            return decimalSeconds(seconds)
        }
        do {
            let number = try GoNumber.parseInt(Array(text.utf8), base: 10)
            if text.utf8.count > 10 { return number }
            let (time, overflow) = number.multipliedReportingOverflow(by: Timestamp.nanosecondsPerSecond)
            return overflow ? (number < 0 ? .min : .max) : time
        } catch {
            if let time = rfc3339(text) { return time }
            throw Unreadable(message: error.message(function: "ParseInt", text: text))
        }
    }

    /// Returns the parameter for a time: nanoseconds, with leading zeros close to 1970, where ten digits or fewer would be read as seconds.
    public static func parameter(for time: Timestamp) -> String {
        if time == 0 { return "0" }
        let digits = String(time.magnitude)
        let padding = String(repeating: "0", count: max(0, 11 - digits.utf8.count))
        return (time < 0 ? "-" : "") + padding + digits
    }

    /// Rounded to milliseconds, as Loki reads decimal seconds.
    private static func decimalSeconds(_ seconds: Double) -> Timestamp {
        let whole = seconds.rounded(.towardZero)
        guard abs(whole) < 9.2e9 else { return whole < 0 ? .min : .max }
        let milliseconds = ((seconds - whole) * 1000).rounded(.toNearestOrAwayFromZero)
        return Int64(whole) &* Timestamp.nanosecondsPerSecond &+ Int64(milliseconds) &* 1_000_000
    }

    /// `2026-08-20T10:00:00.123Z`, `…+02:00`; nil for anything else. Times beyond what nanoseconds can hold are cut to the ends.
    public static func rfc3339(_ text: String) -> Timestamp? { RFC3339(text, .go)?.clampedTimestamp }

    /// In UTC with as many decimals as it needs: `2026-08-20T10:00:00Z`, `2026-08-20T10:00:00.5Z`.
    public static func rfc3339(_ time: Timestamp) -> String { RFC3339.shortestText(time) }
}
