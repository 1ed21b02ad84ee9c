import LineReading
import LogModel

/// Reads the times that programs and devices put at the head of a message.
///
///     Oct 11 22:14:15            RFC 3164          2026-07-01T10:00:00.123Z    what many put in its place
///     Oct 10 2026 12:34:56       Cisco ASA         Jun  7 2026 02:22:45+08:00  Huawei
///     *Mar  1 18:46:11.123 CET:  Cisco IOS         2026 Oct 10 12:34:56 UTC:   NX-OS
///     00:20:10:  3w2d:           Cisco IOS without a clock: the time since its start
struct SyslogTime {
    /// Nil: it says nothing of the day.
    var time: Timestamp?
    /// Behind it and the blanks that follow.
    var end: Int
    var hasZone = true

    /// - Parameter zoneSeconds: east of UTC, of times that name no zone.
    /// - Returns: nil when no time stands there.
    static func read(_ text: UnsafeRawBufferPointer, _ start: Int, now: Timestamp, zoneSeconds: Int) -> SyslogTime? {
        var at = start
        // Cisco marks times of a clock that nobody has set.
        if at < text.count, text[at] == UInt8(ascii: "*") || text[at] == UInt8(ascii: ".") { at += 1 }
        guard at < text.count, !text[at].isLowercase else { return nil }
        if let end = text[at...].firstIndex(of: 0x20), end > at {
            let word = UnsafeRawBufferPointer(rebasing: text[at..<(text[end - 1] == UInt8(ascii: ":") ? end - 1 : end)])
            if let time = TimeText.iso(word) { return SyslogTime(time: time, end: behind(text, end)) }
        }
        if let dated = dated(text, at, now: now, zoneSeconds: zoneSeconds) { return dated }
        return sinceStart(text, at)
    }

    private static let months = Array("Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec ".utf8).withUnsafeBytes { names in
        (0..<12).map { names.loadUnaligned(fromByteOffset: 4 * $0, as: UInt32.self) }
    }

    private static func dated(_ text: UnsafeRawBufferPointer, _ start: Int, now: Timestamp, zoneSeconds: Int) -> SyslogTime? {
        var at = start
        var year = number(text, &at, digits: 4...4, before: 0x20)
        guard at + 4 < text.count, let month = months.firstIndex(of: text.loadUnaligned(fromByteOffset: at, as: UInt32.self))
        else { return nil }
        at += 4
        if at < text.count, text[at] == 0x20 { at += 1 }
        guard let day = number(text, &at, digits: 1...2, before: 0x20) else { return nil }
        if year == nil { year = number(text, &at, digits: 4...4, before: 0x20) }
        guard let hour = number(text, &at, digits: 2...2, before: UInt8(ascii: ":")),
            let minute = number(text, &at, digits: 2...2, before: UInt8(ascii: ":")), let second = Bytes.decimal(text, at: at, digits: 2)
        else { return nil }
        at += 2
        let nanoseconds = fraction(text, &at)
        let zone = zone(text, &at, configured: zoneSeconds)
        if at < text.count, text[at] == UInt8(ascii: ":") { at += 1 }
        guard at == text.count || text[at] == 0x20 else { return nil }
        // No year: the one in which it is not more than a day ahead; in the east the new one begins earlier.
        let current = TimeText.year(of: now)
        for candidate in stride(from: year ?? current + 1, through: year ?? current - 1, by: -1) {
            guard let seconds = TimeText.seconds(candidate, month + 1, day, hour, minute, second),
                let time = Timestamp(unixSeconds: seconds - Int64(zone ?? zoneSeconds), nanoseconds: Int64(nanoseconds))
            else { continue }
            if year != nil || time <= now + UTCDay.nanoseconds {
                return SyslogTime(time: time, end: behind(text, at), hasZone: zone != nil)
            }
        }
        return nil
    }

    /// `00:20:10:`, `1y2w:`, `3d04h:`
    private static func sinceStart(_ text: UnsafeRawBufferPointer, _ start: Int) -> SyslogTime? {
        let word = text[start...].prefix { $0 != 0x20 }
        guard word.count >= 4, word.last == UInt8(ascii: ":"), Bytes.isDigit(word.first ?? 0) else { return nil }
        let isClock = word.count == 9 && word.allSatisfy { Bytes.isDigit($0) || $0 == UInt8(ascii: ":") }
        let isSpan =
            word.dropLast().allSatisfy { Bytes.isDigit($0) || "ywdhm".utf8.contains($0) } && !Bytes.isDigit(word.dropLast().last ?? 0)
        return isClock || isSpan ? SyslogTime(time: nil, end: behind(text, word.endIndex)) : nil
    }

    private static func number(_ text: UnsafeRawBufferPointer, _ at: inout Int, digits: ClosedRange<Int>, before: UInt8) -> Int? {
        let count = text[min(at, text.count)...].prefix { Bytes.isDigit($0) }.count
        guard digits.contains(count), at + count < text.count, text[at + count] == before,
            let value = Bytes.decimal(text, at: at, digits: count)
        else {
            return nil
        }
        at += count + 1
        return value
    }

    private static func fraction(_ text: UnsafeRawBufferPointer, _ at: inout Int) -> Int64 {
        guard at + 1 < text.count, text[at] == UInt8(ascii: ".") || text[at] == UInt8(ascii: ","), Bytes.isDigit(text[at + 1]) else {
            return 0
        }
        at += 1
        var (nanoseconds, scale) = (Int64(0), Int64(100_000_000))
        while at < text.count, Bytes.isDigit(text[at]) {
            nanoseconds += Int64(text[at] - 0x30) * scale
            scale /= 10
            at += 1
        }
        return nanoseconds
    }

    /// - Parameter configured: the offset that decides between the meanings of an abbreviation.
    private static func zone(_ text: UnsafeRawBufferPointer, _ at: inout Int, configured: Int) -> Int? {
        if at < text.count, text[at] == UInt8(ascii: "+") || text[at] == UInt8(ascii: "-"),
            let hours = Bytes.decimal(text, at: at + 1, digits: 2)
        {
            let hasColon = at + 3 < text.count && text[at + 3] == UInt8(ascii: ":")
            let minutes = Bytes.decimal(text, at: at + (hasColon ? 4 : 3), digits: 2)
            let seconds = (hours * 60 + (minutes ?? 0)) * 60 * (text[at] == UInt8(ascii: "-") ? -1 : 1)
            at += minutes == nil ? 3 : hasColon ? 6 : 5
            return seconds
        }
        guard at < text.count else { return nil }
        let start = text[at] == 0x20 ? at + 1 : at
        let word = text[start...].prefix { $0 >= UInt8(ascii: "A") && $0 <= UInt8(ascii: "Z") }
        guard word.endIndex == text.count || text[word.endIndex] == 0x20 || text[word.endIndex] == UInt8(ascii: ":"),
            let offsets = ZoneAbbreviation(word)?.offsets
        else { return nil }
        at = word.endIndex
        return offsets.contains(Int64(configured)) ? configured : Int(offsets[0])
    }

    private static func behind(_ text: UnsafeRawBufferPointer, _ at: Int) -> Int {
        var at = at
        while at < text.count, text[at] == 0x20 { at += 1 }
        return at
    }
}
