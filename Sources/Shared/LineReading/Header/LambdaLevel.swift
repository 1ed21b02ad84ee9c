import LogModel

/// Finds the level of the lines that AWS Lambda itself writes. An invocation that does not succeed is an error, as in Lambda's metrics.
enum LambdaLevel {
    private static let typePrefix = Array(#""platform."#.utf8)
    /// `2026-08-20T10:00:00.123Z `
    private static let timeBytes = 25

    static func ofText(_ line: UnsafeRawBufferPointer) -> LogLevel? {
        if line.has("REPORT RequestId: ") || line.has("INIT_REPORT ") || line.has("RESTORE_REPORT ") {
            guard let status = line.end(of: "Status: ") else { return .info }
            return line.has("success", at: status) ? .info : .error
        }
        if line.has("START RequestId: ") || line.has("END RequestId: ") { return .info }
        if line.has("INIT_START ") || line.has("RESTORE_START ") { return .info }
        return line.has("RequestId: ") && follows(" Error: ", wordAt: "RequestId: ".utf8.count, in: line) ? .error : nil
    }

    /// `2026-08-20T10:00:03.000Z REQUEST-ID Task timed out after 3.00 seconds`
    static func ofTimeout(_ line: UnsafeRawBufferPointer) -> LogLevel? {
        guard line.has("Z ", at: timeBytes - 2), line.has("-", at: timeBytes + 8) else { return nil }
        return follows(" Task timed out after ", wordAt: timeBytes, in: line) ? .error : nil
    }

    /// `{"time":"…","type":"platform.report","record":{"status":"timeout"}}`
    static func ofJSON(_ line: UnsafeRawBufferPointer) -> LogLevel? {
        guard let type = Bytes.find(typePrefix, in: line) else { return nil }
        let key = line[..<type].reversed().drop { $0 == UInt8(ascii: " ") || $0 == UInt8(ascii: ":") }
        guard key.starts(with: #""type""#.utf8.reversed()), line.end(of: #""record""#) != nil else { return nil }
        if line.has(#""platform.fault""#, at: type) { return .error }
        if line.has(#""platform.logsDropped""#, at: type) { return .warn }
        if line.jsonString(#""errorType""#)?.isEmpty == false { return .error }
        return line.jsonString(#""status""#)?.has("success") == false ? .error : .info
    }

    private static func follows(_ text: StaticString, wordAt start: Int, in line: UnsafeRawBufferPointer) -> Bool {
        line.position(of: UInt8(ascii: " "), in: start..<line.count).map { line.has(text, at: $0) } ?? false
    }
}
