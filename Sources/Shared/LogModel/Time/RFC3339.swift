/// A time that was read from RFC 3339 text, such as `2026-08-20T10:00:00.123Z` or `2026-08-20T12:00:00+02:00`.
public struct RFC3339: Sendable {
    /// The accepted variations. In all of them a comma may precede the fraction, and digits after the ninth are ignored.
    public enum Dialect: Sendable {
        /// As Go reads it: upper-case `T` and `Z`, no leap second, offsets up to 24:59.
        case go
        /// Like ``go``, with leap seconds.
        case aws
        /// As programs log it: also `t` or a space for `T`, `z`, `+0200`, no zone (UTC) and leap seconds. Offsets up to 23:59.
        case logs
    }

    /// The length of `2026-08-20T10:00:00`.
    private static let dateAndClockBytes = 19

    /// Whole seconds since 1970. A leap second counts as the next second.
    public let seconds: Int64
    private let nanoseconds: Int64

    /// Nil for invalid text, and for a date or time of day that does not exist.
    public init?(_ text: UnsafeRawBufferPointer, _ dialect: Dialect) {
        guard let local = Self.dateAndClock(text, dialect) else { return nil }
        var at = Self.dateAndClockBytes
        guard let fraction = Self.fraction(text, at: &at) else { return nil }
        guard let offset = Self.offset(text, at: at, dialect) else { return nil }
        seconds = local - offset
        nanoseconds = fraction
    }

    public init?(_ text: String, _ dialect: Dialect) {
        var text = text
        guard let time = text.withUTF8({ RFC3339(UnsafeRawBufferPointer($0), dialect) }) else { return nil }
        self = time
    }

    /// Nil if the time is out of range (before 1677 or after 2262).
    public var timestamp: Timestamp? { Timestamp(unixSeconds: seconds, nanoseconds: nanoseconds) }

    /// The time, or the nearest end of the range.
    public var clampedTimestamp: Timestamp { timestamp ?? (seconds < 0 ? .min : .max) }

    /// Reads the text before the fraction as seconds since 1970.
    @inline(__always)
    private static func dateAndClock(_ text: UnsafeRawBufferPointer, _ dialect: Dialect) -> Int64? {
        guard text.count >= dateAndClockBytes else { return nil }
        guard text[4] == UInt8(ascii: "-"), text[7] == UInt8(ascii: "-") else { return nil }
        guard text[13] == UInt8(ascii: ":"), text[16] == UInt8(ascii: ":") else { return nil }
        let isLenientSeparator = text[10] == UInt8(ascii: "t") || text[10] == UInt8(ascii: " ")
        guard text[10] == UInt8(ascii: "T") || dialect == .logs && isLenientSeparator else { return nil }
        guard let year = Bytes.decimal(text, at: 0, digits: 4),
            let month = Bytes.decimal(text, at: 5, digits: 2),
            let day = Bytes.decimal(text, at: 8, digits: 2),
            let hour = Bytes.decimal(text, at: 11, digits: 2),
            let minute = Bytes.decimal(text, at: 14, digits: 2),
            let second = Bytes.decimal(text, at: 17, digits: 2)
        else { return nil }
        if second == 60 && dialect == .go { return nil }
        return CivilDate(year: Int64(year), month: Int64(month), day: Int64(day)).unixSeconds(hour: hour, minute: minute, second: second)
    }

    /// Reads an optional fraction as nanoseconds.
    @inline(__always)
    private static func fraction(_ text: UnsafeRawBufferPointer, at: inout Int) -> Int64? {
        guard at < text.count, text[at] == UInt8(ascii: ".") || text[at] == UInt8(ascii: ",") else { return 0 }
        at += 1
        let start = at
        var nanoseconds: Int64 = 0
        var place = Timestamp.nanosecondsPerSecond
        while at < text.count, Bytes.isDigit(text[at]) {
            place /= 10
            nanoseconds += Int64(text[at] - UInt8(ascii: "0")) * place
            at += 1
        }
        return at > start ? nanoseconds : nil
    }

    /// Reads the zone, which must end the text, as seconds east of UTC.
    @inline(__always)
    private static func offset(_ text: UnsafeRawBufferPointer, at: Int, _ dialect: Dialect) -> Int64? {
        let isLenient = dialect == .logs
        switch text.count - at {
        case 0: return isLenient ? 0 : nil
        case 1: return text[at] == UInt8(ascii: "Z") || isLenient && text[at] == UInt8(ascii: "z") ? 0 : nil
        case 5 where isLenient: break
        case 6 where text[at + 3] == UInt8(ascii: ":"): break
        default: return nil
        }
        guard text[at] == UInt8(ascii: "+") || text[at] == UInt8(ascii: "-") else { return nil }
        guard let hours = Bytes.decimal(text, at: at + 1, digits: 2), hours <= (isLenient ? 23 : 24) else { return nil }
        guard let minutes = Bytes.decimal(text, at: text.count - 2, digits: 2), minutes < 60 else { return nil }
        let seconds = Int64(hours * 3600 + minutes * 60)
        return text[at] == UInt8(ascii: "-") ? -seconds : seconds
    }
}
