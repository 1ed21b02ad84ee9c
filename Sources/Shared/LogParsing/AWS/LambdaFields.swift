import LineReading
import LogModel

/// Reads the request ID, the measurements and the status in the lines of AWS Lambda and its runtimes, as text or JSON.
public enum LambdaFields {
    /// A field's metadata name, its label in text, and its key in JSON.
    private static let fields: [(name: String, label: [UInt8], key: [UInt8])] = [
        ("request_id", "RequestId: ", "requestId"), ("duration_ms", "Duration: ", "durationMs"),
        ("billed_duration_ms", "Billed Duration: ", "billedDurationMs"), ("memory_size_mb", "Memory Size: ", "memorySizeMB"),
        ("max_memory_used_mb", "Max Memory Used: ", "maxMemoryUsedMB"), ("init_duration_ms", "Init Duration: ", "initDurationMs"),
        ("restore_duration_ms", "Restore Duration: ", "restoreDurationMs"), ("phase", "Phase: ", "phase"),
        ("status", "Status: ", "status"), ("error_type", "Error Type: ", "errorType"),
    ].map { (name: String, label: String, key: String) in (name, Array(label.utf8), Array(key.utf8)) }

    private static let typePrefix = Array(#""platform."#.utf8)
    private static let requestIDBytes = 36
    private static let valueBytesMax = 128

    /// Adds nothing for any other line, and keeps the values that the metadata has.
    public static func add(of line: UnsafeRawBufferPointer, to metadata: inout Fields) {
        if line.first == UInt8(ascii: "{") {
            if Bytes.find(typePrefix, in: line) != nil { addJSON(line, to: &metadata) }
            if line.has(#"{"timestamp":"#) { addRuntimeJSON(line, to: &metadata) }
        } else if line.has("REPORT RequestId: ") || line.has("START RequestId: ") || line.has("END RequestId: ")
            || line.has("INIT_REPORT ") || line.has("RESTORE_REPORT ")
        {
            addText(line, to: &metadata)
        } else if let start = failedRequestStart(line) ?? requestColumnStart(line) {
            add("request_id", line[start..<start + requestIDBytes], to: &metadata)
        }
    }

    /// Whether the line has a field `request_id`, which metadata of that name would hide.
    static func hasOwnField(_ line: UnsafeRawBufferPointer) -> Bool {
        line.end(of: #""request_id""#) != nil || line.end(of: " request_id=") != nil || line.has("request_id=")
    }

    /// Node.js and .NET write `TIME⇥ID⇥`, and Python puts its level before that.
    private static func requestColumnStart(_ line: UnsafeRawBufferPointer) -> Int? {
        let timeBytes = "2026-08-20T10:00:00.123Z\t".utf8.count
        let levelEnd = line.has("[") ? line.end(of: "]\t", before: "[CRITICAL]".utf8.count) ?? 0 : 0
        let start = levelEnd + timeBytes
        guard line.has("Z\t", at: start - 2), line.has("\t", at: start + requestIDBytes), isRequestID(line, at: start) else { return nil }
        return hasOwnField(line) ? nil : start
    }

    private static func isRequestID(_ line: UnsafeRawBufferPointer, at start: Int) -> Bool {
        start + requestIDBytes <= line.count && line.has("-", at: start + 8) && line.has("-", at: start + 23)
    }

    /// The runtimes' JSON begins with its timestamp.
    private static func addRuntimeJSON(_ line: UnsafeRawBufferPointer, to metadata: inout Fields) {
        guard line.end(of: #"equestId""#) != nil, !hasOwnField(line),
            let value = member("requestId", ofObjectAt: 0, line) ?? member("AWSRequestId", ofObjectAt: 0, line),
            value.range.count == requestIDBytes, isRequestID(line, at: value.range.lowerBound)
        else { return }
        add("request_id", line[value.range], to: &metadata)
    }

    /// The position of the request ID in the two lines that report a failure.
    private static func failedRequestStart(_ line: UnsafeRawBufferPointer) -> Int? {
        let timeBytes = "2026-08-20T10:00:00.123Z ".utf8.count
        if line.has(" Task timed out after ", at: timeBytes + requestIDBytes) { return timeBytes }
        let labelBytes = "RequestId: ".utf8.count
        return line.has(" Error: Runtime ", at: labelBytes + requestIDBytes) ? labelBytes : nil
    }

    private static func add(_ name: String, _ value: Slice<UnsafeRawBufferPointer>, to metadata: inout Fields) {
        if (1...valueBytesMax).contains(value.count), metadata.index(of: name) == nil { metadata.append(name, value) }
    }

    private static func addText(_ line: UnsafeRawBufferPointer, to metadata: inout Fields) {
        let isInvocation = line.has("REPORT RequestId: ")
        // In other reports, `Duration: ` is the end of a longer label.
        for field in fields where isInvocation || field.name != "duration_ms" {
            guard let label = Bytes.find(field.label, in: line) else { continue }
            add(field.name, line[(label + field.label.count)...].prefix { !Bytes.isSpace($0) }, to: &metadata)
        }
    }

    private static func addJSON(_ line: UnsafeRawBufferPointer, to metadata: inout Fields) {
        guard let type = member("type", ofObjectAt: 0, line), line[type.range].starts(with: "platform.".utf8),
            let record = member("record", ofObjectAt: 0, line), record.kind == .object
        else { return }
        // Only a report has measurements and a status, so that an invocation counts once.
        let durationName: String?
        switch String(decoding: line[type.range].dropFirst("platform.".utf8.count), as: UTF8.self) {
        case "report": durationName = "duration_ms"
        case "initReport": durationName = "init_duration_ms"
        case "restoreReport": durationName = "restore_duration_ms"
        default: durationName = nil
        }
        let metrics = member("metrics", ofObjectAt: record.range.lowerBound, line)
        for object in [record, metrics] {
            guard let object, object.kind == .object else { continue }
            var members = JSONMembers(line, object.range.lowerBound, line.count)
            while let member = members.next() {
                guard let name = fields.first(where: { line[member.key].elementsEqual($0.key) })?.name else { continue }
                guard durationName != nil || name == "request_id" else { continue }
                add(name == "duration_ms" ? durationName ?? name : name, line[member.value.range], to: &metadata)
            }
        }
    }

    private static func member(_ key: String, ofObjectAt start: Int, _ line: UnsafeRawBufferPointer) -> JSONScan.Value? {
        var members = JSONMembers(line, start, line.count)
        while let member = members.next() {
            if line[member.key].elementsEqual(key.utf8) { return member.value }
        }
        return nil
    }
}
