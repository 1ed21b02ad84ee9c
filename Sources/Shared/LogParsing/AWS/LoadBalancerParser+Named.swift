import LogModel

/// Load balancer logs as CloudWatch Logs delivers them: JSON, or columns that a `#Fields` line names, each with a choice of AWS' names. They
/// are put into the order of the files that load balancers write themselves, and read as those.
extension LoadBalancerParser {
    mutating func json(_ line: UnsafeRawBufferPointer, into record: inout Record) -> LineOutcome {
        var members = JSONFields(line)
        var pairs: [(name: String, value: [UInt8])] = []
        while let member = members.next() { if let text = member.text { pairs.append((Self.name(member.key), text)) } }
        guard members.isComplete else { return unparsed(line, "expected one JSON object", &record) }
        return named(pairs, line, into: &record)
    }

    /// `#Fields: type time elb client:port …`
    mutating func readHeader(_ line: UnsafeRawBufferPointer) {
        guard line.starts(with: "#Fields:".utf8) else { return }
        header = line[8...].split { $0 <= 0x20 }.map { Self.name(String(decoding: $0, as: UTF8.self)) }
    }

    mutating func underHeader(_ line: UnsafeRawBufferPointer, into record: inout Record) -> LineOutcome {
        var values: [Slice<UnsafeRawBufferPointer>]
        if line.index(of: 0x09) != nil {
            values = line.split(separator: 0x09, omittingEmptySubsequences: false)
        } else {
            var columns = SpacedColumns()
            guard columns.split(line) else { return unparsed(line, "unterminated quoted string", &record) }
            values = columns.ranges.map { line[$0] }
        }
        if values.count != header.count { return unparsed(line, "\(values.count) columns, expected \(header.count)", &record) }
        return named(zip(header, values).map { ($0, Array($1)) }, line, into: &record)
    }

    private mutating func named(
        _ pairs: [(name: String, value: [UInt8])], _ line: UnsafeRawBufferPointer, into record: inout Record
    ) -> LineOutcome {
        let names = Set(pairs.map(\.name))
        let layout: LoadBalancerLayout =
            if names.contains("target_addr") || names.contains("target_group_id") {
                .health
            } else if names.contains("tls_verify_status") || names.contains("listener_port") {
                .connection
            } else if names.contains("listener") || names.contains("destination_port") {
                .network
            } else {
                .application
            }
        var columns = [[UInt8]](repeating: [UInt8(ascii: "-")], count: layout.names.count)
        for (name, value) in pairs where !value.isEmpty {
            if let index = layout.names.firstIndex(where: { $0.description == name }) { columns[index] = value }
        }
        guard let time = columns[layout.timeColumn].withUnsafeBytes({ TimeText.iso($0) }) else {
            return unparsed(line, "missing or invalid time: expected `\(layout.names[layout.timeColumn])`", &record)
        }
        var text: [UInt8] = []
        var ranges: [Range<Int>] = []
        for column in columns {
            ranges.append(text.count..<text.count + column.count)
            text += column
        }
        self.columns = SpacedColumns(ranges)
        record.time = time
        text.withUnsafeBytes { text in
            label(layout, text, record.labels, &record)
            fill(layout, text, &record)
            if options.line != .raw { render(layout, text, &record) }
        }
        if options.line == .raw {
            record.line.append(contentsOf: line)
            if options.clientIP != .keep { record.line = options.clientIP.masked(record.line) }
        }
        return .record
    }

    /// `client:port` is `client_port` in JSON, and `request_line` what the files call `request`.
    private static func name(_ text: String) -> String {
        let name = LabelName.sanitized(text)
        return name == "request_line" ? "request" : name
    }
}
