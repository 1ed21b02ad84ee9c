import LogModel

/// Recognizes AWS formats by content. The evidence must be strong: an application's line that merely resembles a record stays text.
enum FormatEvidence {
    /// The format of a header line.
    static func format(ofHeader line: UnsafeRawBufferPointer) -> LineFormat? {
        guard line.starts(with: "#Fields:".utf8) else { return FlowLogParser.isHeader(line, isCertain: false) ? .vpcFlow : nil }
        let names = Set(line[8...].split { $0 <= 0x20 }.map { String(decoding: $0, as: UTF8.self) })
        if isCloudFront(names) { return .cloudfront }
        return isLoadBalancer(Set(names.map(LabelName.sanitized))) ? .elb : nil
    }

    /// The format of a record.
    ///
    /// - Parameter fields: the configured columns of CloudFront records.
    static func format(ofRecord line: UnsafeRawBufferPointer, fields: [String]) -> LineFormat? {
        guard line.count > 20 else { return nil }
        if line[0] == UInt8(ascii: "{") { return format(ofObject: line) }
        if line.index(of: 0x09) != nil {
            return format(ofTabs: line.split(separator: 0x09, omittingEmptySubsequences: false), line, fields)
        }
        if FlowLogParser.isDefaultRecord(line) { return .vpcFlow }
        if ServiceRecords.isAccessRecord(line) { return .s3Access }
        return LoadBalancerParser.looksRight(line) ? .elb : nil
    }

    private static func format(ofTabs columns: [Slice<UnsafeRawBufferPointer>], _ line: UnsafeRawBufferPointer, _ fields: [String])
        -> LineFormat?
    {
        guard columns.count >= 12 || columns.count == fields.count else { return nil }
        func isEdge(_ index: Int) -> Bool {
            let code = columns[index].prefix(4)
            return code.count == 4 && code.prefix(3).allSatisfy { (0x41...0x5A).contains($0) } && code.last.map(Bytes.isDigit) == true
        }
        let isRealtime = columns[0].count == 14 && TimeText.epoch(UnsafeRawBufferPointer(rebasing: columns[0])) != nil
        if columns.count == fields.count { return isRealtime ? .cloudfrontRealtime : CloudFrontParser.looksPlain(line) ? .cloudfront : nil }
        if isRealtime { return columns[3].count == 3 && isEdge(10) ? .cloudfrontRealtime : nil }
        return CloudFrontParser.looksPlain(line) && isEdge(2) ? .cloudfront : nil
    }

    private static let hints = [
        "\"x-edge-", "\"DistributionId\"", "\"cs-uri-stem\"", "\"elb\"", "\"target_group_id\"", "\"tls_verify_status\"",
        "\"terminatingRuleId\"",
        "\"eventVersion\"",
    ].map { Array($0.utf8) }

    private static func format(ofObject line: UnsafeRawBufferPointer, isInner: Bool = false) -> LineFormat? {
        if FlowLogParser.isDefaultRecord(FlowLogParser.unwrapped(line)) { return .vpcFlow }
        guard hints.contains(where: { Bytes.find($0, in: line) != nil }) else { return nil }
        var (members, names) = (JSONFields(line), Set<String>())
        var detail: Range<Int>?
        while let member = members.next() {
            names.insert(member.key)
            if member.key == "detail" && member.text == nil { detail = member.range }
        }
        // EventBridge's envelope.
        if let detail, names.contains("detail-type"), !isInner {
            return format(ofObject: UnsafeRawBufferPointer(rebasing: line[detail]), isInner: true) == .cloudTrail ? .cloudTrail : nil
        }
        if names.isSuperset(of: ["terminatingRuleId", "httpRequest", "timestamp"]) { return .waf }
        if names.isSuperset(of: ["eventVersion", "eventTime", "awsRegion"]), !names.contains("s3") { return .cloudTrail }
        if isCloudFront(names) && !names.isDisjoint(with: ["date", "timestamp", "timestamp(ms)"]) { return .cloudfront }
        return isLoadBalancer(Set(names.map(LabelName.sanitized))) ? .elb : nil
    }

    /// Other W3C logs share most names, but not these.
    private static func isCloudFront(_ names: Set<String>) -> Bool {
        let own = names.filter { $0.hasPrefix("x-edge-") || $0 == "DistributionId" || $0 == "timestamp(ms)" }
        return !own.isEmpty && names.count(where: { CloudFrontNames.role($0, isRealtime: false) != .other }) >= 3
    }

    private static func isLoadBalancer(_ names: Set<String>) -> Bool {
        [
            ["time", "elb", "client_port"], ["time", "elb", "elb_status_code"], ["time", "elb", "listener"],
            ["time", "target_group_id", "status"], ["timestamp", "listener_port", "tls_verify_status"],
        ].contains { names.isSuperset(of: $0) }
    }
}
