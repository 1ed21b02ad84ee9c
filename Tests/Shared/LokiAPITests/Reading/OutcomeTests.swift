import LineReading
import LogModel
import TestSupport
import Testing

struct OutcomeTests {
    /// Returns `KIND RESULT SECONDS NAME`, or `none`.
    private static func describe(
        _ entry: some Sequence<UInt8>, metadata: KeyValuePairs<String, String> = [:],
        with reader: inout OutcomeReader
    ) -> String {
        for (name, value) in metadata {
            guard let attribute = OutcomeReader.attributeNames.firstIndex(of: name) else {
                continue
            }
            Array(value.utf8).withUnsafeBytes { reader.add(attribute, $0) }
        }
        guard let outcome = Array(entry).withUnsafeBytes({ reader.read($0) }) else { return "none" }
        let seconds = outcome.microseconds.map { GoNumber.plain(Double($0) / 1e6) } ?? "-"
        let name = reader.name.isEmpty ? "" : " " + String(decoding: reader.name, as: UTF8.self)
        return "\(outcome.kind.name) \(outcome.result.name) \(seconds)\(name)"
    }

    @Test func `each format has its outcome`() throws {
        var reader = OutcomeReader()
        for (expected, entry) in try #require(EntryExamples.named("outcomes.txt")) {
            #expect(Self.describe(entry.utf8, with: &reader) == expected, "\(entry)")
            guard expected.contains(" failed ") else { continue }
            let hasCue = Array(entry.utf8).withUnsafeBytes(FailureCues.mayFail(line:))
            #expect(hasCue, "\(entry)")
        }
    }

    @Test func `line breaks and Docker's wrapper do not change an outcome`() throws {
        var reader = OutcomeReader()
        for (expected, entry) in try #require(EntryExamples.named("outcomes.txt")) {
            var wrapped = Array(#"{"log":"#.utf8)
            JSONText.append(string: entry + "\n", to: &wrapped)
            wrapped += #","stream":"stdout"}"#.utf8
            for variant in [wrapped, Array((entry + "\n").utf8), Array((entry + "\r\n").utf8)] {
                #expect(Self.describe(variant, with: &reader) == expected, "\(entry)")
            }
        }
    }

    @Test func `metadata completes the line, and counts for one entry only`() {
        var reader = OutcomeReader()
        func read(_ line: String, _ metadata: KeyValuePairs<String, String>) -> String {
            Self.describe(line.utf8, metadata: metadata, with: &reader)
        }
        let telemetry: KeyValuePairs = [
            "http_request_method": "GET", "url_path": "/orders/ann", "http_route": "/orders/{id}",
            "http_response_status_code": "503",
        ]
        #expect(read("served", telemetry) == "request failed - GET /orders/{id}")
        #expect(read("served", [:]) == "none")
        let balancer = #"{"elb_status_code":460,"request":"GET https://shop/cart HTTP/1.1"}"#
        #expect(read(balancer, ["target_s": "9.500"]) == "request abandoned 9.5 GET /cart")
        let rails = "Completed 200 OK in 3ms"
        #expect(read(rails, ["path": "/var/log/shop"]) == "request ok 0.003")
        #expect(read(rails, ["path": "/cart", "method": "GET"]) == "request ok 0.003 GET /cart")
        #expect(read("", ["job_name": "export", "outcome": "failed"]) == "job failed - export")
        #expect(read("order shipped", ["status": "200"]) == "none")
        let client: KeyValuePairs = ["status": "500", "method": "GET", "scope_name": "httpx"]
        #expect(read("done", client) == "none")
    }

    @Test(arguments: SeededRandom.seeds(4))
    func `a damaged entry has a bounded name, whatever was read before`(seed: UInt64) throws {
        let entries = try #require(EntryExamples.named("outcomes.txt")).map { Array($0.entry.utf8) }
        var random = SeededRandom(seed: seed)
        var reused = OutcomeReader()
        func place(in bytes: [UInt8]) -> Int { Int.random(in: 0...bytes.count, using: &random) }
        for entry in Array(repeating: entries, count: 20).joined() {
            var line = entry
            for _ in 0..<Int.random(in: 1...3, using: &random) {
                let (at, other) = (place(in: line), entries[place(in: entry) % entries.count])
                switch Int.random(in: 0..<5, using: &random) {
                case 0: line.removeSubrange(at...)
                case 1: line.removeSubrange(at..<min(at + 3, line.count))
                case 2: line.insert(UInt8.random(in: 0...255, using: &random), at: at)
                case 3: line.insert(contentsOf: repeatElement(0x39, count: 400), at: at)
                default: line.insert(contentsOf: other[place(in: other)...], at: at)
                }
            }
            var fresh = OutcomeReader()
            let result = Self.describe(line, with: &reused)
            #expect(result == Self.describe(line, with: &fresh) && reused.isBare == fresh.isBare)
            let isValid = reused.name.withUnsafeBytes { UTF8Text.isValid($0) }
            #expect(isValid && reused.name.count <= 512)
        }
    }
}
