import AWS
import Glibc
import LogModel
import TestSupport
import Testing

@testable import LogShipping

/// Events of CloudWatch Logs by each way.
extension ObjectTests {
    @Suite struct CloudWatchTests {
        private static let delivery =
            #"{"messageType":"DATA_MESSAGE","owner":"123456789012","logGroup":"/aws/lambda/x","logStream":"s/1","logEvents":["#
            + #"{"id":"1","timestamp":1782900000123,"message":"START\n"},{"id":"2","timestamp":1782900000123,"message":"START\n"},"#
            + #"{"id":"3","timestamp":1782900000456,"message":"two\nlines"}]}"#
        private static let control =
            #"{"messageType":"CONTROL_MESSAGE","owner":"CloudwatchLogs","logGroup":"","logStream":"","logEvents":[{"id":"","timestamp":1,"message":"CWL CONTROL MESSAGE"}]}"#

        /// As a subscription packs them.
        private static func packed(_ text: String) throws -> String {
            let folder = TemporaryFolder()
            let path = folder.write("data", text)
            let gzip = try ChildProcess("/bin/gzip", ["-n", path], output: "/dev/null", error: "/dev/null")
            #expect(gzip.wait() == .status(0))
            return Base64.encoded(try #require(bytesOfFile(path + ".gz")))
        }

        private static func expect(_ server: PushReceiver) {
            #expect(server.stored.map(\.text) == ["START", "START", "two\nlines"])
            #expect(Set(server.stored).count == 3)
            let entry = server.stored.first
            #expect(entry?.labels == #"{account_id="123456789012", job="aws_cloudwatch", log_group="/aws/lambda/x", service_name="x"}"#)
            #expect(entry?.metadata == ["event_id": "1", "log_stream": "s/1"] && entry?.time == 1_782_900_000_123_000_000)
        }

        private static func worker(_ server: PushReceiver) throws -> LambdaWorker {
            let config = try Configuration.read("targets: [{url: '\(server.url)'}]\nbatch: {age: 50ms}")
            var place = AWSPlace()
            (place.region, place.s3Endpoint) = ("us-east-1", "http://127.0.0.1:1")
            return try LambdaWorker(config, world: Listener().world, place: place)
        }

        @Test(arguments: ["1782900000123", "1e400", "-1e30"])
        func `events whose time is out of range get the time of reading`(arrival: String) throws {
            let server = PushReceiver()
            let (worker, start) = (try Self.worker(server), WallClock.system.now())
            for text in [Self.delivery.replacing("1782900000", with: "1782900000000"), "plain"] {
                let record = #"{"sequenceNumber":"1","approximateArrivalTimestamp":\#(arrival),"data":"\#(try Self.packed(text))"}"#
                let event = #"{"Records":[{"eventSource":"aws:kinesis","kinesis":\#(record)}]}"#
                #expect(worker.answer(Array(event.utf8), deadlineMilliseconds: .max / 2_000_000) == .done(#"{"batchItemFailures":[]}"#))
            }
            #expect(server.stored.map(\.text) == ["START", "START", "two\nlines", "plain"])
            #expect(server.stored.allSatisfy { (start...WallClock.system.now()).contains($0.time) })
        }

        @Test(arguments: ["subscription", "kinesis"])
        func `a function takes subscriptions, also through Kinesis`(way: String) throws {
            let server = PushReceiver()
            let worker = try Self.worker(server)
            for text in [Self.control, Self.delivery] {
                let data = try Self.packed(text)
                let event =
                    way == "kinesis"
                    ? #"{"Records":[{"eventSource":"aws:kinesis","kinesis":{"sequenceNumber":"1","data":"\#(data)"}}]}"#
                    : #"{"awslogs":{"data":"\#(data)"}}"#
                let answer = worker.answer(Array(event.utf8), deadlineMilliseconds: LambdaWorker.distantDeadline)
                #expect(answer == .done(way == "kinesis" ? #"{"batchItemFailures":[]}"# : "{}"))
            }
            Self.expect(server)
            guard case .failed = worker.answer(Array(#"{"awslogs":{"data":"H4sI"}}"#.utf8), deadlineMilliseconds: .max / 2_000_000) else {
                return #expect(Bool(false))
            }
        }

        @Test func `detection joins a trace across the records of a request, and no other lines`() throws {
            let folder = TemporaryFolder()
            let server = PushReceiver()
            let source = "  - {type: firehose, listen: '127.0.0.1:0', detect: true, labels: {env: test}}"
            let run = try RunningAgent(Configuration.text(server, state: "\(folder.path)/state", sources: source))
            let port = try #require(run.listener.said.compactMap { UInt16($0.split(separator: " ").last ?? "") }.first)
            let ordinary = ["[main] INFO shop - ready", "printed", "printed"]
            let trace = ["[main] ERROR shop - cannot pay", "java.io.IOException: closed", "\tat shop.Cart.pay(Cart.java:12)"]
            let rest = "\tat shop.Errors.earlier(Errors.java:1)"
            let records = ([rest] + ordinary + trace).map { #"{"data":"\#(Base64.encoded(Array("\($0)\n".utf8)))"}"# }
            let body = #"{"requestId":"r-1","timestamp":1782900000000,"records":[\#(records.joined(separator: ","))]}"#
            for _ in 0..<2 { #expect(try HTTPConnection(port: port).send("POST", "/", headers: [:], body: Array(body.utf8)).status == 200) }
            run.stop()
            #expect(Set(server.stored).sorted { $0.time < $1.time }.map(\.text) == [rest] + ordinary + [trace.joined(separator: "\n")])
            #expect(Set(server.stored).filter { $0.metadata["fragment"] != nil }.map(\.text) == [rest])
        }

        @Test func `Firehose gets its answer when the lines are stored, and a wrong key is refused`() throws {
            let folder = TemporaryFolder()
            // The target comes back while Firehose waits.
            let server = PushReceiver { number, _ in PushReceiver.Answer(number < 3 ? 503 : 204) }
            let run = try RunningAgent(
                Configuration.text(
                    server, state: "\(folder.path)/state",
                    sources: "  - {type: firehose, listen: '127.0.0.1:0', access_key: secret, labels: {env: test}}"))
            let port = try #require(run.listener.said.compactMap { UInt16($0.split(separator: " ").last ?? "") }.first)
            let body =
                #"{"requestId":"r-1","timestamp":1782900000000,"records":[{"data":"\#(try Self.packed(Self.delivery))"},{"data":"b25lCnR3bwo="}]}"#
            func deliver(_ key: String, _ body: String) throws -> HTTPConnection.Answer {
                try HTTPConnection(port: port).send(
                    "POST", "/", headers: ["X-Amz-Firehose-Request-Id": "r-1", "X-Amz-Firehose-Access-Key": key], body: Array(body.utf8))
            }
            #expect(try deliver("secret", body.replacing("1782900000000", with: "1782900000000000")).status == 400)
            let refused = try deliver("wrong", body)
            #expect(refused.status == 401 && refused.text.contains(#""requestId":"r-1""#) && refused.text.contains("errorMessage"))
            let answer = try deliver("secret", body)
            #expect(answer.status == 200 && answer.text.hasPrefix(#"{"requestId":"r-1","timestamp":"#), "\(answer.text)")
            #expect(server.stored.count == 5 && Set(server.stored.map(\.text)) == ["START", "two\nlines", "one", "two"])
            run.stop()
        }
    }
}
