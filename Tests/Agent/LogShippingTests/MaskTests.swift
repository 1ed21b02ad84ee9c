import LogModel
import LogParsing
import TestSupport
import Testing

@testable import LogShipping

/// `replace` covers what was derived from the line.
@Suite struct MaskTests {
    private let card = "4012888888881881"
    private let maskCard = #"{replace: {expression: '\d{16}', replace: CARD}}"#

    private func ship(_ line: String, _ stages: [String], source: String = "labels: {app: shop}") throws -> Record {
        let config = try Configuration.read(
            "targets: [{url: http://h}]\nsources: [{type: stdin, \(source), stages: [\(stages.joined(separator: ", "))]}]")
        var records: [Record] = []
        let delivery = try Delivery([], world: Listener().world, metrics: Metrics())
        let backfill = Backfill(config, source: config.sources[0], delivery: delivery, show: { records.append($0) })
        let folder = TemporaryFolder()
        _ = backfill.read(folder.write("a.log", line + "\n")) { _, _ in }
        #expect(backfill.finish())
        var record = try #require(records.first)
        record.metadata.remove("filename")
        return record
    }

    private func balancerLine(path: String, agent: String = "till") -> String {
        "https 2026-07-01T10:00:00.000001Z app/shop/0123456789abcdef 192.0.2.7:4000 10.0.0.5:80 0.001 0.020 0.000 200 200 90 400 "
            + #""GET https://shop.example:443\#(path) HTTP/1.1" "\#(agent)" - - - "Root=1-a-b" "-" "-" 1 2026-07-01T10:00:00.000001Z "forward""#
    }

    @Test func `wherever the mask stands among the stages, no secret is sent`() throws {
        var random = SeededRandom(seed: 1)
        let users = [
            "{labels: {note: }}", "{structured_metadata: {password: , note: }}", "{output: {source: message}}",
            "{template: {source: loud, template: '{{ upper .note }}-{{ .note }}'}}, {structured_metadata: {loud: }}",
            "{relabel: {source_labels: [password], regex: '(.{8}).*', target_label: start}}",
        ]
        for _ in 0..<40 {
            let secret = "pw" + String(random.next(), radix: 36)
            let line = #"{"password":"\#(secret)","note":"caf\u00e9 \"\#(card)\"","message":"paid with \#(card)"}"#
            var stages = users.shuffled(using: &random)
            let output = try #require(stages.firstIndex { $0.contains("output") })
            // After `output`, the line has no password field to be found.
            stages.insert(#"{replace: {expression: '"password":"([^"]+)', replace: x}}"#, at: Int.random(in: 0...output, using: &random))
            stages.insert(maskCard, at: Int.random(in: 0...stages.count, using: &random))
            let sent = RecordText.json(try ship(line, ["{json: {expressions: {password: , note: , message: }}}"] + stages))
            #expect(!sent.contains(card) && !sent.lowercased().contains(secret.prefix(8)) && sent.contains("café"), "\(stages): \(sent)")
        }
    }

    @Test(arguments: ["raw", "json", "logfmt"])
    func `the metadata of a load balancer is masked, also where it is truncated`(style: String) throws {
        let line = balancerLine(path: "/cards/\(card)/limit", agent: "till \(card)")
        let record = try ship(line, [maskCard], source: "format: elb, records: {line: \(style), text_bytes_max: 17}")
        #expect(record.metadata["path"] == "/cards/CARD/limit" && record.metadata["user_agent"] == "till CARD")
        #expect(record.metadata["status"] == "200" && record.labels["job"] == "aws_alb")
    }

    @Test func `a value that decoding reveals is masked`() throws {
        let line = "1782900000.5\t/users/ann%40example.org"
        let source = "format: cloudfront_realtime, records: {fields: [timestamp, cs-uri-stem]}"
        for expression in [#"\w+@example.org"#, #"\w+%40example.org"#] {
            let record = try ship(line, ["{replace: {expression: '\(expression)', replace: MAIL}}"], source: source)
            #expect(record.metadata["path"] == "/users/MAIL")
        }
    }

    @Test func `a mask of the whole URL covers its parts, and one with a source covers that metadata`() throws {
        let line = balancerLine(path: "/users/ann")
        let whole = try ship(line, [#"{replace: {expression: 'GET (\S+)', replace: URL}}"#], source: "format: elb")
        #expect(whole.metadata["path"] == "URL" && whole.metadata["host"] == "URL" && whole.metadata["method"] == "GET")
        let one = try ship(line, ["{replace: {source: path, expression: ann, replace: X}}"], source: "format: elb")
        #expect(one.metadata["path"] == "/users/X")
    }

    @Test(arguments: [
        #"{expression: 'user=(\w+)', replace: x}"#, #"{expression: '(level=\w+ )', replace: ''}"#,
        #"{expression: '^(.*)$', replace: 'shop: {{ .Value }}'}"#, #"{expression: 'level=(\w+)', replace: x, line_only: true}"#,
    ])
    func `the source's labels, moved values and visible values stay`(replace: String) throws {
        let record = try ship("level=warn user=shop", ["{logfmt: {mapping: {level: }}}", "{replace: \(replace)}", "{labels: {level: }}"])
        #expect(record.labels.labels.description == #"{app="shop", level="warn"}"#)
    }
}
