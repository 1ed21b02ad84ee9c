import AWS
import Glibc
import LogModel
import TestSupport
import Testing

@testable import LogShipping

/// For each source: SIGKILL after the agent has got its 204, and before it has committed what it says. The next agent sends the same
/// entries once more, which a server counts once.
extension ObjectTests {
    @Suite struct KillTests {
        let folder = TemporaryFolder(isolated: true)
        var state: String { "\(folder.path)/state" }

        private func kill(_ agent: ChildProcess) {
            agent.send(SIGKILL)
            #expect(agent.wait() == .signal(SIGKILL))
        }

        /// Every entry came twice and is one.
        private func expectSame(_ server: PushReceiver, _ texts: [String]) throws {
            try server.wait { $0.count >= 2 * texts.count }
            #expect(server.stored.map(\.text).sorted() == (texts + texts).sorted())
            #expect(Set(server.stored).count == texts.count)
        }

        /// A file that is written whole cannot be, as long as there is a folder in the place of its first form.
        private func block(_ name: String) -> @Sendable () -> Void {
            let path = "\(state)/\(name).new"
            return {
                mkdir(path, 0o700)
                mkdir("\(path)/full", 0o700)
            }
        }

        private func unblock(_ name: String) { TemporaryFolder.remove("\(state)/\(name).new") }

        @Test(arguments: [("file", "positions.json"), ("s3", "objects.json"), ("cloudwatch", "events.1")])
        func `a position or a checkpoint that was not written`(type: String, kept: String) throws {
            let file = "\(type).\(kept)"
            let block = block(file)
            // From the first push on: what has to be on disk before that is.
            let server = PushReceiver { number, _ in
                if number == 0 { block() }
                return PushReceiver.Answer(204)
            }
            let source: String
            if type == "file" {
                let path = folder.write("a.log", "one\ntwo\nthree\n")
                source = "  - {type: file, paths: ['\(path)'], poll: 10ms, detect: false}"
            } else if type == "cloudwatch" {
                let moto = try MotoServer.shared()
                let stream = #""logGroupName":"/killed","logStreamName":"s""#
                let time = WallClock.system.now() / 1_000_000
                let events = ["one", "two", "three"].map { #"{"timestamp":\#(time),"message":"\#($0)"}"# }.joined(separator: ",")
                try moto.call("logs", "Logs_20140328.CreateLogGroup", #"{"logGroupName":"/killed"}"#)
                try moto.call("logs", "Logs_20140328.CreateLogStream", "{\(stream)}")
                try moto.call("logs", "Logs_20140328.PutLogEvents", "{\(stream),\"logEvents\":[\(events)]}")
                source =
                    "  - {type: cloudwatch, groups: /killed, poll: 100ms, aws: {region: us-east-1, logs_endpoint: '\(moto.endpoint)'}}"
            } else {
                let cloud = try Cloud("killed-listing")
                try cloud.put("a/1", "one\ntwo\nthree\n")
                source =
                    "  - {type: s3, bucket: \(cloud.bucket), poll: 100ms, aws: {region: us-east-1, s3_endpoint: '\(cloud.moto.endpoint)'}}"
            }
            let config = Configuration.text(server, state: state, sources: source)
            let first = try ProcessTests.start(config, folder, 0)
            // It has the 204, and tries to commit.
            try first.waitUntil { first.error.contains("\(file).new") }
            kill(first)
            unblock(file)
            let second = try ProcessTests.start(config, folder, 1)
            try expectSame(server, ["one", "two", "three"])
            second.send(SIGTERM)
            #expect(second.wait() == .status(0))
        }

        @Test func `a message that was not deleted`() throws {
            let cloud = try Cloud("killed-queue")
            try cloud.put("logs/1", "one\ntwo\n")
            try cloud.queue.send(cloud.event("logs/1"))
            let server = PushReceiver()
            // The first agent must not receive the message again, however late the kill comes.
            let receives = Counter()
            let proxy = FaultProxy(upstream: cloud.moto.port) { request in
                guard request.action == "AmazonSQS.ReceiveMessage" else {
                    return request.action == "AmazonSQS.DeleteMessage" ? .hang : .none
                }
                receives.add()
                return receives.value > 1 ? .hang : .none
            }
            let wait = "    visibility_timeout: 2s\n"
            let first = try ProcessTests.start(
                Configuration.text(server, state: state, sources: cloud.source(wait, queueEndpoint: proxy.endpoint)), folder, 0)
            try first.waitUntil { proxy.requests.contains { $0.action == "AmazonSQS.DeleteMessage" } }
            kill(first)
            #expect(server.stored.count == 2)
            let second = try ProcessTests.start(Configuration.text(server, state: state, sources: cloud.source("")), folder, 1)
            try expectSame(server, ["one", "two"])
            try second.waitUntil { (try? cloud.queue.depth().inFlight) == 0 }
            second.send(SIGTERM)
            #expect(second.wait() == .status(0))
        }

        @Test func `an event of Lambda that was not answered`() throws {
            let event =
                #"{"Records":[{"eventSource":"aws:kinesis","kinesis":{"sequenceNumber":"49","data":"b25lCnR3bwo=","approximateArrivalTimestamp":1782900000.5}}]}"#
            let server = PushReceiver()
            for round in 0..<2 {
                let api = CannedServer(
                    [(200, event), (202, "")], headers: ["Lambda-Runtime-Aws-Request-Id: r\(round)", "Connection: close"])
                let proxy = FaultProxy(upstream: api.port) { $0.target.hasSuffix("/response") ? .hang : .none }
                let variables: [String: String?] = [
                    "AWS_LAMBDA_RUNTIME_API": "127.0.0.1:\(proxy.port)", "WRITE_ADDRESS": "\(server.url)/loki/api/v1/push",
                    "LAMBDA_TASK_ROOT": folder.path,
                ]
                let agent = try ChildProcess(
                    ProcessTests.logship, ["lambda"], environment: ObjectTests.place.merging(variables) { $1 },
                    output: "\(folder.path)/out", error: "\(folder.path)/err\(round)")
                try agent.waitUntil { proxy.requests.contains { $0.target.hasSuffix("/response") } }
                kill(agent)
            }
            try expectSame(server, ["one", "two"])
        }

        /// What cannot be read again is committed when it is on our disk; it goes from there when the server has it.
        @Test func `a batch that was not removed from the buffer`() throws {
            let answered = Counter()
            let isKilled = Monitor(false)
            defer { isKilled.change { $0 = true } }
            let server = PushReceiver { _, _ in
                // The server has the lines; its first answer comes when the agent is gone.
                answered.add()
                _ = isKilled.wait { $0 ? true : nil }
                return PushReceiver.Answer(204)
            }
            let config = Configuration.text(
                server, state: state, sources: "  - {type: stdin}", target: "    buffer: {bytes: 1MiB}")
            let first = try ProcessTests.start(config, folder, 0, input: folder.write("in", "one\ntwo\n"))
            try first.waitUntil { answered.value == 1 }
            kill(first)
            isKilled.change { $0 = true }
            let second = try ProcessTests.start(config, folder, 1)
            try expectSame(server, ["one", "two"])
            #expect(second.wait() == .status(0))
        }
    }
}
