import LogModel

/// Reads the timestamp of a document: RFC 3339, its shorter forms that Elasticsearch accepts, or a Unix time.
enum DocumentTime {
    private static let dateBytes = "2026-08-20".utf8.count
    private static let midnight = Array("T00:00:00".utf8)
    /// Longer text is no shortened time.
    private static let textBytesMax = 64

    static func read(_ text: UnsafeRawBufferPointer) -> Timestamp? {
        RFC3339(text, .logs)?.clampedTimestamp ?? DecimalTime.inAnyUnit(text) ?? shortened(text)
    }

    /// Whether a valid time has a time of day, but no zone.
    static func isLocal(_ text: UnsafeRawBufferPointer) -> Bool {
        guard text.count >= "2026-08-20T10:00".utf8.count, text[4] == UInt8(ascii: "-"), Bytes.isDigit(text[text.count - 1]) else {
            return false
        }
        return !text[dateBytes...].contains { $0 == UInt8(ascii: "+") || $0 == UInt8(ascii: "-") }
    }

    /// `2026-08-20T10:00+01` is `2026-08-20T10:00:00+01:00`.
    private static func shortened(_ text: UnsafeRawBufferPointer) -> Timestamp? {
        guard (dateBytes...textBytesMax).contains(text.count) else { return nil }
        var clock = text[dateBytes...].prefix { !"+-ZzU".utf8.contains($0) }
        let zone = text[clock.endIndex...]
        // Ruby writes `10:00:00 +0100` and `10:00:00 UTC`.
        if clock.last == UInt8(ascii: " ") { clock = clock.dropLast() }
        guard clock.count >= midnight.count || clock.count.isMultiple(of: ":00".utf8.count) else { return nil }
        var whole = Array(text[..<clock.endIndex])
        whole += midnight.dropFirst(clock.count)
        if zone.elementsEqual("UTC".utf8) {
            whole += "Z".utf8
        } else {
            whole += zone
            if zone.count == "+01".utf8.count { whole += ":00".utf8 }
        }
        return whole.withUnsafeBytes { RFC3339($0, .logs)?.clampedTimestamp }
    }
}
