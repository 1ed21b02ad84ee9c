import LogModel

/// Finds a trace ID in text: `trace_id=…`, `"traceId": "…"`, or a W3C `traceparent`.
public enum TraceIDs {
    private static let pattern = try? Regex2(
        #"(?i)trace[_.-]?(?:id|parent)\\?["']?\s?[=:]\s?\\?["']?(?:00-)?"#
            + #"([0-9a-f]{32}|[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}|[0-9a-f]{16})\b"#)
    private static let hints = ["race", "RACE"].map { Array($0.utf8) }
    private static let bytesMin = 8

    public static func find(in line: UnsafeRawBufferPointer) -> Range<Int>? {
        guard hints.contains(where: { Bytes.find($0, in: line) != nil }), let range = pattern?.captures(line)?[1] else { return nil }
        return isValid(UnsafeRawBufferPointer(rebasing: line[range])) ? range : nil
    }

    /// Outside a span, libraries write zeros, `null` or nothing.
    static func isValid(_ value: UnsafeRawBufferPointer) -> Bool {
        value.count >= bytesMin && value.allSatisfy { Bytes.isNameByte($0) || $0 == UInt8(ascii: "-") }
            && value.contains { Bytes.isDigit($0) && $0 != UInt8(ascii: "0") || $0 > UInt8(ascii: "9") }
    }
}
