import LogModel

/// The first nanosecond of a minute, or the rest of it.
///
/// The windows of LogQL include their end and those of `stats` their start, and many logs have only
/// whole seconds. With two slots a minute, both kinds of window consist of whole slots.
public struct MinuteSlot: Sendable, Hashable, Comparable {
    public static let minute = 60 * Timestamp.nanosecondsPerSecond

    /// Twice the minutes since 1970, plus one for the rest of the minute.
    public var number: Int32

    @inlinable
    public init(number: Int32) { self.number = number }

    public init(holding time: Timestamp) {
        let (minutes, rest) = time.quotientAndRemainder(dividingBy: Self.minute)
        number = Int32(2 * minutes + rest.signum())
    }

    public var time: TimeRange {
        let minutes = Int64(number >> 1)
        let start = minutes.saturatingMultiply(by: Self.minute)
        if number.isMultiple(of: 2) { return TimeRange(first: start, last: start) }
        let end = (minutes + 1).saturatingMultiply(by: Self.minute)
        return TimeRange(start: start == .min ? start : start.saturatingAdd(1), end: end)
    }

    @inlinable
    public static func < (left: MinuteSlot, right: MinuteSlot) -> Bool {
        left.number < right.number
    }
}
