import LogModel
import TestSupport
import Testing

@testable import LogParsing

/// Records of further services of AWS, composed after its documentation.
@Suite struct ServiceRecordTests {
    private static func parse(_ format: LineFormat, _ lines: [String], key: String = "", mask: AddressMask = .keep) -> [(
        Record, LineOutcome
    )] {
        var options = RecordOptions()
        options.clientIP = mask
        var parser = LineParser(format, options: options, key: key)
        return lines.map { line in
            var record = Record()
            let outcome = Array(line.utf8).withUnsafeBytes { parser.parse($0, into: &record) }
            return (record, outcome)
        }
    }

    @Test func `VPC flow logs have the columns of their first line`() {
        let results = Self.parse(
            .auto,
            ["version account-id srcaddr dstaddr dstport start action", "5 123456789012 192.0.2.7 10.0.0.1 443 1782900000 ACCEPT", "5 x"],
            key: "123456789012_vpcflowlogs_eu-central-1_fl-1_20260701T1005Z_ab.log.gz")
        #expect(results[0].1 == .dropped(reason: "directive"))
        #expect(results[1].1 == .record && results[1].0.time == 1_782_900_000_000_000_000)
        #expect(results[1].0.metadata["srcaddr"] == "192.0.2.7" && results[1].0.metadata["action"] == "ACCEPT")
        guard case .unparsed = results[2].1 else { return #expect(Bool(false)) }
    }

    private static let access =
        #"79a59df900b949e5 acme [01/Jul/2026:10:00:00 +0000] 192.0.2.3 - 3E57427F33A59F07 REST.GET.OBJECT photos/a.jpg "GET /acme/photos/a.jpg HTTP/1.1" 200 - 113 113 7 6 "-" "S3Console/0.4" -"#

    @Test func `S3's access logs`() {
        let (record, outcome) = Self.parse(.s3Access, [Self.access])[0]
        #expect(outcome == .record && record.time == 1_782_900_000_000_000_000)
        #expect(record.labels["bucket"] == "acme" && record.metadata["status"] == "200" && record.metadata["key"] == "photos/a.jpg")
        #expect(
            record.metadata["client_ip"] == "192.0.2.3" && record.metadata["user_agent"] == "S3Console/0.4"
                && record.metadata["requester"] == nil)
        let masked = Self.parse(.s3Access, [Self.access], mask: .truncate)[0].0
        #expect(!String(decoding: masked.line, as: UTF8.self).contains("192.0.2.3") && masked.metadata["client_ip"] == "192.0.2.0")
    }

    @Test func `WAF is known by its first line`() {
        let line =
            #"{"timestamp":1782900000123,"action":"BLOCK","terminatingRuleId":"rate","httpRequest":{"clientIp":"192.0.2.9","country":"DE","uri":"/login","httpMethod":"POST","requestId":"r"}}"#
        let (record, outcome) = Self.parse(.auto, [line])[0]
        #expect(outcome == .record && record.time == 1_782_900_000_123_000_000 && record.labels["job"] == "aws_waf")
        #expect(record.metadata["client_ip"] == "192.0.2.9" && record.metadata["path"] == "/login" && record.metadata["rule"] == "rate")
    }

    private static let trail =
        #"{"Records":[{"eventTime":"2026-07-01T10:00:00Z","eventName":"PutObject","userIdentity":{"arn":"arn:x"},"awsRegion":"eu-west-1","a":"}]\""},"#
        + #"{"eventTime":"2026-07-01T10:00:01Z","eventName":"Get","list":[{"b":[1]}]}]}"#

    @Test func `events of CloudTrail are one entry each, in parts of any size`() {
        let bytes = Array(Self.trail.utf8)
        for size in 1...bytes.count {
            var elements = JSONDocuments()
            var found: [String] = []
            for start in stride(from: 0, to: bytes.count, by: size) {
                Array(bytes[start..<min(start + size, bytes.count)]).withUnsafeBytes { part in
                    _ = elements.take(part) { element in
                        found.append(String(decoding: element, as: UTF8.self))
                        return true
                    }
                }
            }
            #expect(found.count == 2, "parts of \(size)")
            let records = Self.parse(.cloudTrail, found)
            #expect(records.map { $0.0.metadata["event"] } == ["PutObject", "Get"] && records.allSatisfy { $0.1 == .record })
            #expect(records[0].0.metadata["user"] == "arn:x" && records[0].0.labels["region"] == "eu-west-1")
        }
    }
}
