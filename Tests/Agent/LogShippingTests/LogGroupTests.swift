import Glibc
import LogModel
import TestSupport
import Testing

@testable import AWS
@testable import LogShipping

/// What is asked of a log group, and what is new of its answers: a value, against a group that is one, too.
@Suite struct LogGroupProgressTests {
    private static let minute: Int64 = 60_000

    /// Events of some hours, each up to five minutes late. With `breaks`: failed requests, restarts, and hours without the agent.
    @Test(arguments: SeededRandom.seeds(6, byDefault: [1, 2]), [false, true])
    func `every event is taken once, and downloaded at most three times`(seed: UInt64, breaks: Bool) {
        var random = SeededRandom(seed: seed)
        let (start, lookBack) = (1_782_900_000_000 as Int64, 5 * Self.minute)
        let events = (0..<800).map { number -> LogsClient.Event in
            let time = start + Int64.random(in: 0..<600 * Self.minute, using: &random)
            let delay = Int64.random(in: 0...(Bool.random(using: &random) ? 1000 : lookBack), using: &random)
            return LogsClient.Event(identifier: "\(number)", stream: "", milliseconds: time, ingested: time + delay, message: "")
        }
        var progress = LogGroupProgress(arrivedFrom: start, final: start - lookBack)
        var (sent, downloads, hashes) = ([String: Int](), [String: Int](), [(hash: UInt64, time: Int64)]())
        var now = start
        while now < start + 700 * Self.minute {
            for pass in LogGroupProgress.Pass.allCases {
                while let range = progress.range(pass, now: now, lookBack: lookBack) {
                    // Events that have just arrived may not be found yet.
                    let there = events.filter { range.contains($0.milliseconds) && $0.ingested <= now - $0.ingested % 2 * 30_000 }
                    let isWhole = !breaks || Int.random(in: 0..<8, using: &random) > 0
                    for event in there.prefix(isWhole ? there.count : there.count / 2) {
                        downloads[event.identifier, default: 0] += 1
                        guard let hash = progress.take(event) else { continue }
                        sent[event.identifier, default: 0] += 1
                        hashes.append((hash, event.milliseconds))
                    }
                    let complete = LogGroupProgress.complete(at: now, lookBack: lookBack)
                    if isWhole {
                        progress.finish(pass, range, found: there.count, newest: there.map(\.milliseconds).max(), complete: complete)
                    }
                    if !isWhole || pass != .final { break }
                }
            }
            if breaks, Int.random(in: 0..<10, using: &random) == 0 {
                progress = LogGroupProgress(arrivedFrom: start, final: progress.final)
                for (hash, time) in hashes { progress.restore([hash], newest: time) }
                if now < start + 500 * Self.minute, Int.random(in: 0..<4, using: &random) == 0 { now += 150 * Self.minute }
            }
            now += Int64.random(in: 10_000...Self.minute, using: &random)
        }
        #expect(sent.count == events.count && sent.values.allSatisfy { $0 == 1 })
        #expect(breaks || downloads.values.max() == 3)
    }

    @Test(arguments: [(1.0, 10), (10, 10), (30, 30), (120, 60)])
    func `an idle group is polled less often, within a minute`(seconds: Double, polls: Int) {
        var pace = LogGroupPace()
        let rounds = (0..<73).map { _ in pace.beginRound(ofSeconds: seconds) }
        #expect(!rounds.prefix(13).contains(false))
        #expect(rounds.suffix(60).filter { $0 }.count == polls)
    }

    @Test func `the name of a resource tells account and group`() {
        let name = "arn:aws:logs:eu-west-1:123456789012:log-group:/aws/x:*"
        #expect(LogGroupName(LogsClient.Group(name: name, resource: name)).account == "123456789012")
        #expect(LogGroupName(LogsClient.Group(name: name, resource: name)).name == "/aws/x")
        #expect(LogGroupName(LogsClient.Group(name: "/x")).name == "/x")
    }
}

/// Against moto.
extension ObjectTests {
    @Suite struct LogGroupTests {
        let folder = TemporaryFolder()
        let server = PushReceiver()
        let now = Self.pastClock.now() / 1_000_000

        /// Ten minutes ago: after a restart with the system's clock, the passes that find late events are due.
        private static let pastClock = WallClock { WallClock.system.now() - 600_000_000_000 }

        /// A log group of its own with one stream.
        private func group(_ name: String, stream: String = "s/1") throws -> MotoServer {
            for case (let name, let value?) in ObjectTests.place { setenv(name, value, 1) }
            let moto = try MotoServer.shared()
            try moto.call("logs", "Logs_20140328.CreateLogGroup", #"{"logGroupName":"\#(name)"}"#)
            try moto.call("logs", "Logs_20140328.CreateLogStream", #"{"logGroupName":"\#(name)","logStreamName":"\#(stream)"}"#)
            return moto
        }

        private func put(_ moto: MotoServer, _ group: String, _ events: [(Int64, String)], stream: String = "s/1") throws {
            let events = events.map { JSONValue.members([("timestamp", .number("\($0)")), ("message", .text($1))]) }
            let body: [(name: String, value: JSONValue)] = [
                ("logGroupName", .text(group)), ("logStreamName", .text(stream)), ("logEvents", .array(events)),
            ]
            try moto.call("logs", "Logs_20140328.PutLogEvents", JSONValue.members(body).text)
        }

        private func config(_ endpoint: String, _ groups: String) -> String {
            Configuration.text(
                server, state: "\(folder.path)/state",
                sources: "  - {type: cloudwatch, groups: [\(groups)], poll: 50ms, aws: {region: us-east-1, logs_endpoint: '\(endpoint)'}}")
        }

        @Test func `pages, late events and equal ones come once, also after a restart`() throws {
            let moto = try group("/polled/a")
            // A page of moto has 10,000.
            for part in 0..<2 { try put(moto, "/polled/a", (0..<6000).map { (now - 60_000 + $0, "event \(part * 6000 + Int($0))") }) }
            let first = try RunningAgent(config(moto.endpoint, "/polled/*"), clock: Self.pastClock)
            try server.wait { $0.count == 12_000 }
            try put(moto, "/polled/a", [(now - 120_000, "late"), (now, "equal"), (now, "equal")])
            try server.wait { $0.count >= 12_002 }
            first.stop()
            try put(moto, "/polled/a", [(now - 1000, "while away")])
            let second = try RunningAgent(config(moto.endpoint, "/polled/*"))
            try server.wait { $0.count == 12_004 }
            try second.waitUntilSettled()
            second.stop()
            #expect(server.stored.count == 12_004 && Set(server.stored).count == 12_004)
            let late = try #require(server.stored.first { $0.text == "late" })
            #expect(late.labels == #"{account_id="123456789012", job="aws_cloudwatch", log_group="/polled/a", service_name="/polled/a"}"#)
            #expect(late.time == (now - 120_000) * 1_000_000 && late.metadata["log_stream"] == "s/1" && late.metadata["event_id"] != nil)
        }

        @Test func `a function's line waits for a pass that shows its request`() throws {
            let (name, stream) = ("/aws/lambda/waiting", "2026/08/20/[$LATEST]0f3c9a7e")
            let identifier = "00000001-5b2d-4c1e-8a6b-7d9e0f1a2b3c"
            let moto = try group(name, stream: stream)
            let shift = Monitor<Int64>(0)
            let clock = WallClock { Self.pastClock.now() + shift.withLock { $0 } }
            try put(moto, name, [(now - 3000, "START RequestId: \(identifier) Version: $LATEST")], stream: stream)
            let run = try RunningAgent(config(moto.endpoint, name), clock: clock)
            try server.wait { $0.count == 1 }
            let stated = "2026-08-20T10:00:05.120Z\t\(identifier)\tINFO\tlogged"
            try put(moto, name, [(now - 2000, "printed"), (now - 1000, stated)], stream: stream)
            try server.wait { $0.count == 2 }
            #expect(server.stored.last?.text == stated)
            shift.withLock { $0 = 70 * .nanosecondsPerSecond }
            try server.wait { $0.count == 3 }
            run.stop()
            #expect(server.stored.map { $0.metadata["request_id"] } == [identifier, identifier, identifier])
        }

        @Test func `the state of 0.2.0 continues without a gap or a duplicate`() throws {
            let moto = try group("/released/a")
            try put(moto, "/released/a", [(now - 50_000, "stored"), (now - 40_000, "new")])
            let logs = try LogsClient(AWSOptions(region: "us-east-1", endpoint: moto.endpoint))
            let stored = try #require(logs.events(in: "/released/a", from: 0).events.first)
            mkdir("\(folder.path)/state", 0o700)
            let group = #"{"settled":\#(now - 60_000),"newest":\#(now),"seen":{"\#(stored.identifier)":\#(stored.ingested)}}"#
            folder.write("state/cloudwatch.groups.json", #"{"version":1,"groups":{"/released/a":\#(group)}}"#)
            for (line, clock) in [("second", Self.pastClock), ("third", .system)] {
                try put(moto, "/released/a", [(now, line)])
                let run = try RunningAgent(config(moto.endpoint, "/released/a"), clock: clock)
                try server.wait { $0.last?.text == line }
                run.stop()
            }
            #expect(server.stored.map(\.text) == ["new", "second", "third"])
        }

        @Test func `a group that meets a limit, or is not there, holds back no other`() throws {
            let moto = try group("/limited/a")
            try put(moto, "/limited/a", [(WallClock.system.now() / 1_000_000, "one")])
            let proxy = FaultProxy(upstream: moto.port) { $0.number < 3 ? .refuse(status: 400, code: "ThrottlingException") : .none }
            let run = try RunningAgent(config(proxy.endpoint, "/no/such/group, /limited/a"))
            try server.wait { $0.count == 1 }
            run.stop()
            #expect(run.listener.said.contains { $0.contains("/no/such/group") && $0.contains("ResourceNotFoundException") })
        }
    }
}
