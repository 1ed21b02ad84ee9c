import LogModel

/// Reads records of further services of AWS: S3's access logs, WAF, CloudTrail. Each is an entry at its own time.
struct ServiceRecords: Sendable {
    private let options: RecordOptions
    private let format: LineFormat

    init(_ format: LineFormat, _ options: RecordOptions) { (self.format, self.options) = (format, options) }

    func parse(_ line: UnsafeRawBufferPointer, into record: inout Record) -> LineOutcome {
        if line.allSatisfy({ $0 <= 0x20 }) { return .dropped(reason: "empty") }
        record.line.append(contentsOf: line)
        let fault: String?
        switch format {
        case .s3Access: fault = access(line, &record)
        case .waf: fault = json(line, &record, job: "aws_waf", time: "timestamp", Self.wafNames)
        default: fault = json(Self.detail(of: line), &record, job: "aws_cloudtrail", time: "eventTime", Self.trailNames)
        }
        guard let fault else {
            if options.clientIP != .keep { record.line = options.clientIP.masked(record.line) }
            return .record
        }
        record.metadata.set("parse_error", fault)
        return .unparsed(reason: fault)
    }

    private func label(_ record: inout Record, _ name: String, _ value: some Collection<UInt8>) {
        if record.labels.index(of: name) == nil, !value.isEmpty { record.labels.append(name, value) }
    }

    /// Metadata, unless there is no value; addresses as the options want them.
    private func add(_ record: inout Record, _ name: String, _ value: some Collection<UInt8>) {
        if value.isEmpty || value.elementsEqual("-".utf8) { return }
        let text = Array(value.prefix(options.textBytesMax))
        record.metadata.set(name, name == "client_ip" ? options.clientIP.masked(text) : text)
    }

    // MARK: S3's access logs

    /// Columns of docs.aws.amazon.com/AmazonS3/latest/userguide/LogFormat.html that become metadata.
    private static let accessNames: [Int: String] = [
        3: "client_ip", 4: "requester", 5: "request_id", 6: "operation", 7: "key", 9: "status", 10: "error_code", 11: "bytes_out",
        12: "object_bytes",
        13: "total_ms", 14: "turnaround_ms", 15: "referer", 16: "user_agent",
    ]

    /// `owner bucket [06/Feb/2026:00:00:38 +0000] 192.0.2.3 requester id REST.GET.OBJECT key "GET /key HTTP/1.1" 200 - 113 …`
    private func access(_ line: UnsafeRawBufferPointer, _ record: inout Record) -> String? {
        let columns = Self.accessColumns(line)
        guard columns.count >= 10, let time = Self.bracketTime(UnsafeRawBufferPointer(rebasing: line[columns[2]])) else {
            return "not an S3 access log: expected owner, bucket and a time in brackets"
        }
        record.time = time
        label(&record, "job", "aws_s3_access".utf8)
        label(&record, "bucket", line[columns[1]])
        for (index, name) in Self.accessNames where index < columns.count { add(&record, name, line[columns[index]]) }
        record.addLevel(labelsStatusClass: false)
        return nil
    }

    /// Whether a line begins with a canonical user ID, a bucket and a time in brackets.
    static func isAccessRecord(_ line: UnsafeRawBufferPointer) -> Bool {
        guard line.count > 100, line[64] == 0x20, line[..<64].allSatisfy({ Bytes.isDigit($0) || $0 &- 0x61 < 6 }) else { return false }
        let columns = accessColumns(line)
        return columns.count >= 10 && bracketTime(UnsafeRawBufferPointer(rebasing: line[columns[2]])) != nil
    }

    /// Apart by spaces, but for those in quotes and brackets.
    private static func accessColumns(_ line: UnsafeRawBufferPointer) -> [Range<Int>] {
        var columns: [Range<Int>] = []
        var at = 0
        while at < line.count {
            if line[at] == 0x20 {
                at += 1
                continue
            }
            let close: UInt8 =
                line[at] == UInt8(ascii: "\"") ? UInt8(ascii: "\"") : line[at] == UInt8(ascii: "[") ? UInt8(ascii: "]") : 0x20
            let start = close == 0x20 ? at : at + 1
            let end = line[start...].firstIndex(of: close) ?? line.count
            columns.append(start..<end)
            at = end + 1
        }
        return columns
    }

    /// `06/Feb/2026:00:00:38 +0000`
    static func bracketTime(_ text: UnsafeRawBufferPointer) -> Timestamp? {
        let months = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"]
        guard text.count == 26, let day = Bytes.decimal(text, at: 0, digits: 2),
            let month = months.firstIndex(where: { text[3..<6].elementsEqual($0.utf8) }),
            let year = Bytes.decimal(text, at: 7, digits: 4)
        else { return nil }
        func two(_ number: Int) -> String { number < 10 ? "0\(number)" : "\(number)" }
        let iso = Array("\(year)-\(two(month + 1))-\(two(day))T".utf8) + text[12..<20] + text[21...]
        return iso.withUnsafeBytes { TimeText.iso($0) }
    }

    // MARK: WAF and CloudTrail

    private static let envelopeKey = Array(#""detail-type""#.utf8)

    /// The event inside EventBridge's envelope, or else the line itself.
    private static func detail(of line: UnsafeRawBufferPointer) -> UnsafeRawBufferPointer {
        guard Bytes.find(envelopeKey, in: line) != nil else { return line }
        var members = JSONFields(line)
        while let member = members.next() { if member.key == "detail" { return UnsafeRawBufferPointer(rebasing: line[member.range]) } }
        return line
    }

    private static let wafNames = [
        "action": "action", "terminatingRuleId": "rule", "httpRequest.clientIp": "client_ip", "httpRequest.country": "country",
        "httpRequest.uri": "path",
        "httpRequest.httpMethod": "method", "httpRequest.requestId": "request_id",
    ]
    private static let trailNames = [
        "eventName": "event", "eventSource": "source", "eventID": "event_id", "sourceIPAddress": "client_ip", "userIdentity.arn": "user",
        "errorCode": "error_code", "userAgent": "user_agent",
    ]

    private func json(_ line: UnsafeRawBufferPointer, _ record: inout Record, job: String, time: String, _ names: [String: String])
        -> String?
    {
        var own: Timestamp?
        var members = JSONFields(line)
        while let member = members.next() {
            let text = member.text ?? []
            if member.key == time {
                // WAF counts milliseconds.
                own =
                    text.withUnsafeBytes { TimeText.iso($0) }
                    ?? Int64(String(decoding: text, as: UTF8.self)).flatMap { Timestamp(unixMilliseconds: $0) }
            }
            if let name = names[member.key] { add(&record, name, text) }
            if member.key == "awsRegion" { label(&record, "region", text) }
            if member.key == "recipientAccountId" { label(&record, "account_id", text) }
            if names.keys.contains(where: { $0.hasPrefix(member.key + ".") }) {
                var inner = JSONFields(UnsafeRawBufferPointer(rebasing: line[member.range]))
                while let field = inner.next() {
                    if let name = names["\(member.key).\(field.key)"] { add(&record, name, field.text ?? []) }
                }
            }
        }
        label(&record, "job", job.utf8)
        guard members.isComplete, let own else { return "invalid \(job) record: expected an object with `\(time)`" }
        record.time = own
        return nil
    }
}
