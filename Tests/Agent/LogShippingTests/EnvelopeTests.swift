import LogModel
import LogParsing
import TestSupport
import Testing

@testable import LogShipping

/// Every AWS format in every envelope, and text that only resembles one.
@Suite struct EnvelopeTests {
    static let alb =
        #"https 2026-07-01T10:00:00.1Z app/web/1 192.0.2.7:1 10.0.0.1:80 0.001 0.020 0.000 404 404 90 512 "GET https://a:443/error HTTP/1.1" "curl" - -"#
    static let flow = "2 123456789012 eni-1 192.0.2.1 10.0.0.1 1 22 6 20 4249 1782900000 1782900060 ACCEPT OK"
    static let trail = #"{"eventVersion":"1.08","eventTime":"2026-07-01T10:00:00Z","eventID":"e","awsRegion":"r","resources":[{"a":1}]}"#

    /// A record, and metadata that shows that it was parsed.
    static let records: [(text: String, name: String, value: String)] = [
        (alb, "detected_level", "warn"), (flow, "dstport", "22"), (#"{"message":"\#(flow)"}"#, "action", "ACCEPT"), (trail, "event_id", ""),
        (
            #"2026-07-01T10:00:00Z web 192.0.2.7:1 10.0.0.1:80 0.1 0.2 0.3 503 503 0 29 "GET http://a:80/ HTTP/1.1""#, "detected_level",
            "error"
        ),
        (#"{"detail-type":"AWS API Call via CloudTrail","detail":\#(trail)}"#, "event_id", ""),
        (#"{"timestamp":1782900000000,"terminatingRuleId":"r","httpRequest":{"uri":"/x"}}"#, "path", "/x"),
        (#"{"date":"2026-07-01","time":"10:00:00","x-edge-location":"FRA2","sc-status":"200"}"#, "detected_level", "info"),
        ("2026-07-01\t10:00:00\tFRA2-C1\t1\t192.0.2.7\tGET\th\t/\t502\t-\t-\t-", "detected_level", "error"),
        ("1782900000.000\t192.0.2.7\t0.1\t200\t1\tGET\thttps\th\t/\t1\tFRA2-C1\tid==", "request_id", "id"),
        (
            String(repeating: "ab", count: 32)
                + #" b [01/Jul/2026:10:00:00 +0000] 192.0.2.3 - 1 REST.GET.OBJECT k "GET /k HTTP/1.1" 403 - 1"#,
            "status", "403"
        ),
    ]

    static func gzip(_ bytes: [UInt8]) throws -> [UInt8] {
        let folder = TemporaryFolder()
        File.write(bytes, "\(folder.path)/data")
        let gzip = try ChildProcess("/bin/gzip", ["-n", "\(folder.path)/data"], output: "/dev/null", error: "/dev/null")
        #expect(gzip.wait() == .status(0))
        return try #require(bytesOfFile("\(folder.path)/data.gz"))
    }

    static func delivery(_ messages: [String], stream: String = "s") -> [UInt8] {
        let events = messages.enumerated().map {
            #"{"id":"\#(stream)\#($0)","timestamp":1782900000000,"message":\#(JSONValue.text($1).text)}"#
        }
        let head = #""messageType":"DATA_MESSAGE","owner":"1","logGroup":"/g","logStream":"\#(stream)""#
        return Array(#"{\#(head),"logEvents":[\#(events.joined(separator: ","))]}"#.utf8)
    }

    /// Reads an object in parts of `size` bytes.
    private func read(_ bytes: [UInt8], key: String = "object", size: Int = 1 << 20, source: String = "") throws -> [Record] {
        let config = try Configuration.read("targets: [{url: http://h}]\nsources: [{type: lambda, \(source)}]")
        let delivery = try Delivery([], world: Listener().world, metrics: Metrics())
        var flow = SourceFlow(config.sources[0], delivery: delivery, limits: config.batch, lineBytesMax: 1000, isStopping: { false })
        var records: [Record] = []
        flow.show = { records.append($0) }
        let reader = ObjectReader(config.sources[0].kind.format, flow: flow, lineBytesMax: 1000)
        reader.begin(key: key, time: 0, origin: ("object", key))
        for start in stride(from: 0, to: bytes.count, by: size) {
            _ = try bytes[start..<min(bytes.count, start + size)].withUnsafeBytes { try reader.take($0) }
        }
        try reader.end()
        reader.lines.flow.finish()
        return records
    }

    private func lines(_ records: [Record]) -> [String] { records.map { String(decoding: $0.line, as: UTF8.self) } }

    @Test(arguments: [
        ("/aws/lambda/shop", "shop"), ("/aws/rds/instance/shop/postgresql", "rds/shop"), ("/aws/rds/cluster/shop/error", "rds/shop"),
        ("/aws/docdb/shop/audit", "docdb/shop"), ("/ecs/shop", "/ecs/shop"), ("/aws/lambda/", "/aws/lambda/"),
    ])
    func `each function, database or log group is a service`(group: String, service: String) {
        #expect(LogGroupService.name(ofGroup: group) == service)
    }

    /// As in docs/reference/aws.md.
    private static let oneService =
        #"stages: [{match: {selector: '{log_group!=""}', stages: [{static_labels: {job: aws_cloudwatch, service_name: aws_cloudwatch}}]}}]"#

    @Test func `the removed key for one service is named with its remedy`() {
        let error = #expect(throws: ConfigError.self) { try read(Self.delivery(["text"]), source: "legacy_cloudwatch_labels: true") }
        #expect(error?.description.contains("legacy_cloudwatch_labels no longer exists: remove it") == true, "\(String(describing: error))")
    }

    @Test(arguments: [
        ("", "/g"), ("labels: {job: own}", "/g"), ("labels: {service_name: own}", "own"), ("labels: {app: own}", ""),
        ("stages: [{static_labels: {service: own}}]", ""), ("stages: [{labeldrop: [log_group]}]", ""),
        (oneService, "aws_cloudwatch"),
    ])
    func `a log group names the service unless the source does`(source: String, service: String) throws {
        #expect(try read(Self.delivery(["text"]), source: source).map { $0.labels["service_name"] ?? "" } == [service])
    }

    @Test func `access records in a log group get the job that dashboards and rules select`() throws {
        let json = #"{"time":"2026-07-01T10:00:00Z","elb":"app/web/1","elb_status_code":504}"#
        let cloudFront = #"{"date":"2026-07-01","time":"10:00:00","x-edge-location":"FRA2","sc-status":"200"}"#
        let delivery = Self.delivery([Self.alb, json, cloudFront, json.replacing("2026", with: "x"), Self.flow, "text"])
        func jobs(_ source: String) throws -> [String] { try read(delivery, source: source).map { $0.labels["job"] ?? "" } }
        #expect(try jobs("") == ["aws_alb", "aws_alb", "aws_cloudfront", "aws_cloudwatch", "aws_cloudwatch", "aws_cloudwatch"])
        #expect(try Set(jobs(Self.oneService)) == ["aws_cloudwatch"])
        #expect(try Set(jobs("labels: {job: own}")) == ["own"])
        #expect(try read(delivery).compactMap { $0.labels["lb"] } == ["web", "web"])
    }

    @Test(arguments: records.indices) func `a format is detected in every envelope`(index: Int) throws {
        let (text, name, value) = Self.records[index]
        let deliveries = ["a", "b"].map { Self.delivery([text], stream: $0) }
        let (plain, compressed) = (Array("\(text)\n\(text)\n".utf8), try deliveries.flatMap(Self.gzip))
        var envelopes = [plain, try Self.gzip(plain), deliveries[0] + deliveries[1], compressed, try Self.gzip(compressed)]
        if text.hasPrefix("{") { envelopes.append(Array((text + text).utf8)) }
        if text == Self.trail { envelopes.append(Array("{\n \"Records\": [\n\(text),\n\(text)\n]\n}\n".utf8)) }
        for (number, envelope) in envelopes.enumerated() {
            for size in [1, 1 << 20] {
                let records = try read(envelope, size: size)
                #expect(lines(records) == [text, text], "envelope \(number)")
                #expect(
                    records.allSatisfy { $0.metadata[name]?.hasPrefix(value) == true && $0.time / 1_000_000_000 == 1_782_900_000 },
                    "\(number)")
            }
        }
    }

    @Test(arguments: [
        "2026-07-01T10:00:00Z INFO order 17 was paid by card and will be sent to the customer on Monday",
        "INFO 2026-07-01T10:00:00Z order 17 was paid by card and will be sent to the customer on Monday",
        "2026-07-01T10:00:00Z 192.0.2.7 asked for page 17 of the catalog and got it after 12 ms",
        "2026-07-01\t10:00:00\tINFO\ta\tb\tc\td\te\tf\tg\th\ti", "#Version: 1.0", "#Fields: date time cs-method sc-status",
        #"{"msg":"request","headers":{"x-edge-location":"FRA2"},"elb":"web","time":"2026-07-01T10:00:00Z"}"#, "version of the protocol",
        "PAR1 is down", "8=FIX.4.2\u{1}9=5\u{1}35=A\u{1}49=S\u{1}56=C\u{1}34=1\u{1}52=2\u{1}98=0\u{1}108=3\u{1}10=6\u{1}",
    ])
    func `an application's log stays as it is`(first: String) throws {
        let all = [first, "#0 /srv/cart.php(12): pay()", "", "{ unbalanced"]
        for bytes in [Array(all.joined(separator: "\n").utf8), Self.delivery(all)] {
            let records = try read(bytes, source: "detect: false")
            #expect(lines(records) == all)
            #expect(records.allSatisfy { $0.metadata["parse_error"] == nil && $0.metadata["detected_level"] == nil })
        }
    }

    @Test(arguments: ["elb", "cloudfront", "cloudfront_realtime", "vpc_flow", "s3_access", "waf", "cloudtrail", "cri", "docker"])
    func `a line that does not fit its format is shipped whole`(format: String) throws {
        let all = [#"{"cut": "off"#, "#1 {main}", "2026-07-01T10:00:00Z stdout old runtimes write no tag", "}] the end"]
        let source = "format: \(format), detect: false, records: {line: json}"
        #expect(lines(try read(Array(all.joined(separator: "\n").utf8), source: source)) == all)
    }

    @Test(arguments: SeededRandom.seeds(3)) func `flow columns equal a plain split`(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        let names = ["srcaddr", "dstport", "action", "vpc_id", "region"]
        let rows = (0..<300).map { _ in
            names.map { _ in String((0...Int.random(in: 0..<20, using: &random)).map { _ in "0!-é".randomElement(using: &random)! }) }
        }
        let lines = rows.map { $0.joined(separator: Bool.random(using: &random) ? " " : "  ") }
        let records = try read(Array((["srcaddr dstport action vpc-id region"] + lines).joined(separator: "\n").utf8))
        #expect(records.map { record in names.map { record.metadata[$0] ?? "-" } } == rows)
    }

    @Test func `equal flow records without identifying columns stay distinct`() throws {
        let records = try read(Array("srcaddr action start\n192.0.2.1 REJECT 1782900000\n192.0.2.1 REJECT 1782900000\n".utf8))
        #expect(
            Set(records.map(\.time)).count == 2 && records.allSatisfy { $0.metadata["action"] == "REJECT" && $0.metadata["object"] != nil })
    }

    @Test(arguments: [("PAR1", "Parquet"), ("PK\u{3}\u{4}", "ZIP"), ("", "binary data")])
    func `binary input fails with its name`(start: String, name: String) throws {
        var random = SeededRandom(seed: 1)
        let bytes = Array(start.utf8) + (0..<50_000).map { _ in UInt8.random(in: 0...255, using: &random) }
        for input in [bytes, try Self.gzip(bytes)] {
            #expect(#expect(throws: ObjectReader.Unreadable.self) { try read(input) }?.description.contains(name) == true)
        }
    }

    @Test func `multiline blocks are per log stream`() throws {
        let input = Self.delivery(["ERROR a"], stream: "a") + Self.delivery(["INFO b"], stream: "b") + Self.delivery([" at a"], stream: "a")
        #expect(lines(try read(input, source: "multiline: {firstline: '^[A-Z]'}")).sorted() == ["ERROR a\n at a", "INFO b"])
    }

    @Test(arguments: [
        ("111122223333_elasticloadbalancing_r_app.web.1_20260701T1005Z_192.0.2.1_x.log.gz", "s3_lb", "web"),
        ("111122223333_vpcflowlogs_r_fl-0a1b_20260701T1005Z_0a1b.log.gz", "s3_vpc_flow", "fl-0a1b"),
        ("111122223333_waflogs_r_prod_shop_20260701T1005Z_0a1b.log.gz", "s3_waf", "prod_shop"),
        ("111122223333_CloudTrail-Insight_r_20260701T1005Z_0a1b.json.gz", "s3_cloudtrail", "0a1b"),
    ])
    func `a key gives lambda-promtail's labels`(key: String, type: String, source: String) throws {
        let labels = try #require(try read(Array("x".utf8), key: "AWSLogs/\(key)", source: "aws_labels: true").first).labels
        #expect([labels["__aws_log_type"], labels["__aws_\(type)"], labels["__aws_\(type)_owner"]] == [type, source, "111122223333"])
        #expect(ObjectKey(key).skipReason == nil)
    }
}
