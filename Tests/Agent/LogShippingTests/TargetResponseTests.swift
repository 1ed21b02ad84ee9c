import Delivery
import HTTPTransport
import LogModel
import TestSupport
import Testing

@testable import LogShipping
@testable import ShipSetup

/// What sources make of rejections, exhausted quotas and rotated credentials.
@Suite struct TargetResponseTests {
    let folder = TemporaryFolder(isolated: true)

    private func invoke(_ worker: LambdaWorker, _ lines: [String]) -> LambdaWorker.Answer {
        let data = Base64.encoded(Array(lines.joined(separator: "\n").utf8))
        let event = #"{"Records":[{"eventSource":"aws:kinesis","kinesis":{"sequenceNumber":"1","data":"\#(data)"}}]}"#
        return worker.answer(Array(event.utf8), deadlineMilliseconds: LambdaWorker.distantDeadline)
    }

    private func worker(_ variables: [String: String], secret: @escaping @Sendable (String) -> String = { $0 }) throws -> LambdaWorker {
        var config = try LambdaEnvironment({ variables[$0] }, secret: secret).config(
            ConfigReader(variable: { _ in nil }, file: { _ in nil }))
        config.targets[0].backoff.baseSeconds = 0.01
        var place = AWSPlace()
        (place.region, place.s3Endpoint) = ("us-east-1", "http://127.0.0.1:1")
        return try LambdaWorker(config, world: Listener().world, place: place)
    }

    @Test func `an event fails if every line is rejected, but not for one of several`() throws {
        let server = PushReceiver(answer: { _, _ in .init(400, body: "entry for stream '{}' has timestamp too old") })
        let worker = try worker(["WRITE_ADDRESS": server.url])
        #expect(invoke(worker, ["old"]) == .failed("target main rejected every line: 400 entry for stream '{}' has timestamp too old"))
        #expect(invoke(worker, ["old", "new"]) == .done(#"{"batchItemFailures":[]}"#))
    }

    @Test func `a Firehose request fails if every line is rejected`() throws {
        let server = PushReceiver(answer: { _, _ in .init(400, body: "entry for stream '{}' has timestamp too old") })
        let run = try RunningAgent(
            Configuration.text(server, state: "\(folder.path)/state", sources: "  - {type: firehose, listen: '127.0.0.1:0'}"))
        let port = try #require(run.listener.said.compactMap { UInt16($0.split(separator: " ").last ?? "") }.first)
        let body = #"{"requestId":"r-1","timestamp":1782900000000,"records":[{"data":"b25lCg=="}]}"#
        let response = try HTTPConnection(port: port).send("POST", "/", body: Array(body.utf8))
        run.stop()
        #expect(response.status == 400 && response.text.contains("rejected every line"), "\(response.text)")
    }

    @Test(arguments: [["BEARER_TOKEN": "arn:token"], ["USERNAME": "ann", "PASSWORD": "arn:password"]])
    func `the function reads a rotated secret again`(credentials: [String: String]) throws {
        let server = PushReceiver(answer: { number, _ in .init(number == 0 ? 401 : 204) })
        let reads = Counter()
        let worker = try worker(credentials.merging(["WRITE_ADDRESS": server.url]) { $1 }) { _ in
            reads.add()
            return "secret\(reads.value)"
        }
        #expect(invoke(worker, ["line"]) == .done(#"{"batchItemFailures":[]}"#))
        let expected = CredentialFile.header(user: credentials["USERNAME"], secret: "secret2").value
        #expect(server.requests.map { $0.head.contains(expected) } == [false, true])
    }

    @Test func `an exhausted quota pauses its tenant, and loses nothing`() throws {
        let isRaised = Counter()
        let server = PushReceiver(answer: { _, entries in
            guard isRaised.value == 0, entries.contains(where: { $0.text.contains("full") }) else { return .init(204) }
            return .init(429, headers: ["Retry-After: 80000", "X-Sigyn-Quota: daily"], body: "daily ingestion quota exceeded")
        })
        let path = folder.write("a.log", "team=full first\n")
        let source = "  - {type: file, paths: [\(path)], stages: [{logfmt: {mapping: {team: }}}, {tenant: {source: team}}]}"
        let config = Configuration.text(server, state: "\(folder.path)/state", sources: source)
            .replacing("shutdown_timeout: 10m", with: "shutdown_timeout: 100ms")
        let first = try RunningAgent(config)
        try server.wait { _ in !server.requests.isEmpty }
        for number in 1...5 {
            File.append("team=full \(number)\nteam=other \(number)\n", to: path)
            try server.wait { $0.count == number }
        }
        first.stop()
        #expect(server.requests.count { $0.status == 429 } == 1 && first.listener.said.count { $0.contains("quota") } == 1)
        isRaised.add()
        let second = try RunningAgent(config)
        try server.wait { Set($0).count == 11 }
        second.stop()
        #expect(Set(server.stored).count == 11)
    }

    @Test func `a quota is tried again every minute, in case it is raised`() {
        let headers = [HTTPHeader("Retry-After", "80000"), HTTPHeader("X-Sigyn-Quota", "daily")]
        let outcome = PushOutcome(
            HTTPResponse(status: 429, headers: headers, body: []), batch: Batch(body: [], entries: 1, lineBytes: 1), now: 0)
        #expect(outcome == .limited(reason: "429 ", retryAfterSeconds: 60))
    }

    @Test func `streams outside the credential's selectors are rejected, and block no others`() throws {
        let server = PushReceiver(answer: { number, _ in
            number > 0 ? .init(204) : .init(403, body: #"stream {team="b"} is outside the selectors of credential `x`"#)
        })
        let path = folder.write("a.log", "team=a\nteam=b\nteam=b\n")
        let stages = "[{logfmt: {mapping: {team: }}}, {labels: {team: }}, {labelallow: [team]}]"
        let run = try RunningAgent(
            Configuration.text(
                server, state: "\(folder.path)/state", sources: "  - {type: file, paths: [\(path)], detect: false, stages: \(stages)}"))
        try server.wait { _ in !server.requests.isEmpty }
        run.stop()
        #expect(run.metrics.records(source: "file", target: "main") == RecordCounts(read: 3, delivered: 1, rejected: 2))
    }
}
