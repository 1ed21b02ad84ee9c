import LogModel

/// Parses VPC and transit gateway flow logs, with the columns that their header names.
///
///     2 123456789010 eni-1235b8ca 172.31.16.139 172.31.16.21 20641 22 6 20 4249 1418530010 1418530070 ACCEPT OK
struct FlowLogParser: Sendable {
    private enum Role: UInt8 { case skipped, time, metadata, address }

    private struct Column {
        var role: Role
        /// In `names`.
        var name: Range<Int>
    }

    private let options: RecordOptions
    private var columns: [Column] = []
    private var names: [UInt8] = []
    private var isFirstLine = true
    /// Whether the columns identify a flow, so that equal lines are the same record.
    private(set) var hasUniqueRecords = true
    private var lastLabels: (before: Fields, after: Fields)?

    private static let defaults = [
        "version", "account-id", "interface-id", "srcaddr", "dstaddr", "srcport", "dstport", "protocol", "packets", "bytes", "start", "end",
        "action", "log-status",
    ]
    private static let known = Set(
        defaults + [
            "vpc-id", "subnet-id", "instance-id", "tcp-flags", "type", "pkt-srcaddr", "pkt-dstaddr", "region", "az-id", "sublocation-type",
            "sublocation-id", "pkt-src-aws-service", "pkt-dst-aws-service", "flow-direction", "traffic-path", "reject-reason",
            "resource-type",
        ])

    init(_ options: RecordOptions) {
        self.options = options
        name(options.fields.isEmpty ? Self.defaults : options.fields)
    }

    /// - Parameter isCertain: the text is known to be a flow log, and this is its first line.
    static func isHeader(_ line: UnsafeRawBufferPointer, isCertain: Bool) -> Bool {
        guard line.allSatisfy({ $0 == 0x20 || $0 == 0x2D || $0 &- 0x61 < 26 }) else { return false }
        let words = line.split(separator: 0x20).map { String(decoding: $0, as: UTF8.self) }
        let count = words.count { known.contains($0) || $0.hasPrefix("tgw-") || $0.hasPrefix("ecs-") || $0.hasPrefix("packets-lost-") }
        if isCertain { return count > 0 }
        return count >= 3 && count * 4 >= words.count * 3 && words.contains { $0.hasSuffix("addr") || $0.hasSuffix("-id") }
    }

    static func isDefaultRecord(_ line: UnsafeRawBufferPointer) -> Bool {
        guard line.starts(with: "2 ".utf8) else { return false }
        let words = line.split(separator: 0x20)
        return words.count == defaults.count && words[2].starts(with: "eni-".utf8) && words[10].allSatisfy(Bytes.isDigit)
    }

    /// Firehose delivers a record as `{"message":"…"}`.
    static func unwrapped(_ line: UnsafeRawBufferPointer) -> UnsafeRawBufferPointer {
        guard line.count > 14, line[0] == UInt8(ascii: "{"), line.starts(with: #"{"message":""#.utf8),
            line.suffix(2).elementsEqual("\"}".utf8)
        else { return line }
        return UnsafeRawBufferPointer(rebasing: line[12..<line.count - 2])
    }

    private mutating func name(_ words: [String]) {
        (columns, names) = ([], [])
        let time = words.contains("start") ? "start" : "end"
        var seen: Set<String> = ["version", "account-id", "end", "log-status"]
        for word in words {
            let start = names.count
            names += LabelName.sanitized(word).utf8
            let role: Role = word == time ? .time : !seen.insert(word).inserted ? .skipped : word.hasSuffix("addr") ? .address : .metadata
            columns.append(Column(role: role == .address && options.clientIP == .keep ? .metadata : role, name: start..<names.count))
        }
        hasUniqueRecords = seen.isSuperset(of: ["interface-id", "srcaddr", "dstaddr", "srcport", "dstport", "protocol"]) && time == "start"
    }

    mutating func parse(_ line: UnsafeRawBufferPointer, into record: inout Record) -> LineOutcome {
        guard let first = line.first(where: { $0 > 0x20 }) else { return .dropped(reason: "empty") }
        defer { isFirstLine = false }
        if first &- 0x61 < 26, Self.isHeader(line, isCertain: isFirstLine) {
            name(line.split(separator: 0x20).map { String(decoding: $0, as: UTF8.self) })
            return .dropped(reason: "directive")
        }
        record.line.append(contentsOf: line)
        let (count, time) = read(Self.unwrapped(line), into: &record.metadata)
        guard count == columns.count, let time = time ?? (columns.contains { $0.role == .time } ? nil : record.time) else {
            let reason = count == columns.count ? "invalid start time" : "\(count) columns, expected \(columns.count)"
            record.metadata.removeAll()
            record.metadata.append("parse_error", reason)
            return .unparsed(reason: reason)
        }
        record.time = time
        label(&record.labels)
        if options.clientIP != .keep { record.line = options.clientIP.masked(record.line) }
        return .record
    }

    private func read(_ line: UnsafeRawBufferPointer, into metadata: inout Fields) -> (count: Int, time: Timestamp?) {
        var (at, count, time) = (0, 0, Timestamp?.none)
        names.withUnsafeBytes { names in
            while true {
                while at < line.count, line[at] == 0x20 { at += 1 }
                if at == line.count { return }
                let start = at
                while at < line.count, line[at] != 0x20 { at += 1 }
                count += 1
                guard count <= columns.count, at - start > 1 || line[start] != UInt8(ascii: "-") else { continue }
                let (column, value) = (columns[count - 1], UnsafeRawBufferPointer(rebasing: line[start..<at]))
                let name = UnsafeRawBufferPointer(rebasing: names[column.name])
                switch column.role {
                case .skipped: break
                case .time: time = TimeText.epoch(value)
                case .metadata: metadata.append(name: name, value)
                case .address: options.clientIP.masked(Array(value)).withUnsafeBytes { metadata.append(name: name, $0) }
                }
            }
        }
        return (count, time)
    }

    private mutating func label(_ labels: inout Fields) {
        if let lastLabels, lastLabels.before == labels {
            labels = lastLabels.after
            return
        }
        let before = labels
        if labels.index(of: "job") == nil { labels.append("job", "aws_vpc_flow") }
        lastLabels = (before, labels)
    }
}
