import AWS
import HTTPTransport
import LogModel
import LogParsing

/// Takes deliveries of Amazon Data Firehose, and answers each when its lines are stored: one that is not comes again
/// (docs.aws.amazon.com/firehose/latest/dev/httpdeliveryrequestresponse.html).
final class FirehoseSource: Source {
    private struct Delivery {
        var number: Int
        var request: HTTPReceiver.Request
    }

    private struct State {
        var waiting: [Delivery] = []
        var answers: [Int: HTTPReceiver.Answer] = [:]
        var next = 0
        var isOver = false
    }

    private let options: FirehoseOptions
    private let reader: ObjectReader
    private let ledger: Ledger
    private let world: World
    private let state = Monitor(State())
    private let server: HTTPReceiver

    /// Firehose waits for three minutes.
    private static let answerNanoseconds = 170 * Timestamp.nanosecondsPerSecond

    init(_ options: FirehoseOptions, _ place: SourcePlace) throws {
        self.options = options
        reader = ObjectReader(options.format, flow: place.flow, lineBytesMax: place.lineBytesMax)
        ledger = place.flow.batcher.ledger
        world = place.flow.world
        let state = state
        server = try HTTPReceiver(options.listen) { request in
            let number = state.change { state in
                state.next += 1
                if !state.isOver { state.waiting.append(Delivery(number: state.next, request: request)) }
                return state.next
            }
            return state.wait(nanoseconds: Self.answerNanoseconds + Timestamp.nanosecondsPerSecond) { state in
                state.answers.removeValue(forKey: number) ?? (state.isOver ? HTTPReceiver.Answer(503, "{}") : nil)
            } ?? HTTPReceiver.Answer(503, "{}")
        }
        world.say("source \(place.flow.name): Firehose on port \(server.port)")
    }

    /// Works until the agent stops.
    func run() {
        while !reader.lines.flow.isOver {
            let deliveries = state.wait(nanoseconds: 200_000_000) { state -> [Delivery]? in
                if state.waiting.isEmpty { return nil }
                defer { state.waiting = [] }
                return state.waiting
            }
            if let deliveries { work(deliveries) } else { reader.lines.flow.tick() }
        }
        reader.lines.flow.finish()
        state.change { $0.isOver = true }
        server.stop()
    }

    private func work(_ deliveries: [Delivery]) {
        var answers = deliveries.map { ($0.number, answer(to: $0.request)) }
        reader.lines.flow.finish()
        let deadline = world.clock.now() + Self.answerNanoseconds
        if !ledger.settle(unless: { self.reader.lines.flow.isOver || self.world.clock.now() > deadline }) {
            for index in answers.indices where answers[index].1.status == 200 {
                answers[index].1 = Self.answer(503, deliveries[index].request, "the lines were not stored in time")
            }
        }
        state.change { state in for (number, answer) in answers { state.answers[number] = answer } }
    }

    private func answer(to request: HTTPReceiver.Request) -> HTTPReceiver.Answer {
        if let key = options.accessKey, !Self.isEqual(request.headers["x-amz-firehose-access-key"] ?? "", key) {
            return Self.answer(401, request, "the access key is wrong")
        }
        let body: [UInt8]
        do throws(Unpacker.Damage) { body = try ObjectReader.unpacked(request.body) } catch { return Self.answer(400, request, "\(error)") }
        guard request.method == "POST", let document = try? JSONValue(parsing: body), let records = document["records"]?.array else {
            return Self.answer(400, request, "this is no delivery of Firehose: an object with requestId, timestamp and records")
        }
        guard let time = Timestamp(unixMilliseconds: document["timestamp"]?.integer ?? 0) else {
            return Self.answer(400, request, "invalid timestamp: expected Unix milliseconds")
        }
        let common =
            request.headers["x-amz-firehose-common-attributes"].flatMap { try? JSONValue(parsing: $0) }?["commonAttributes"]?.object ?? []
        reader.lines.common = common.compactMap { name, value in value.string.map { (LabelName.sanitized(name), $0) } }
        defer { reader.lines.common = [] }
        for (index, record) in records.enumerated() {
            guard let data = record["data"]?.string.flatMap({ Base64.decoded($0.utf8) }) else {
                return Self.answer(400, request, "record \(index) is no base64")
            }
            // Lines of one delivery that have no time keep their order.
            do throws(Unpacker.Damage) { try reader.record(data, time: time.saturatingAdd(Int64(index) * 1000)) } catch {
                return Self.answer(400, request, "record \(index): \(error)")
            }
        }
        return Self.answer(200, request, nil)
    }

    /// As long for a wrong key as for the right one.
    private static func isEqual(_ a: String, _ b: String) -> Bool {
        let (a, b) = (CryptoHash.sha256.digest(Array(a.utf8)), CryptoHash.sha256.digest(Array(b.utf8)))
        return zip(a, b).reduce(UInt8(0)) { $0 | $1.0 ^ $1.1 } == 0
    }

    /// Firehose takes an answer for success only if it has the delivery's identifier and a time.
    private static func answer(_ status: Int, _ request: HTTPReceiver.Request, _ fault: String?) -> HTTPReceiver.Answer {
        let identifier = request.headers["x-amz-firehose-request-id"] ?? (try? JSONValue(parsing: request.body))?["requestId"]?.string ?? ""
        var members: [(name: String, value: JSONValue)] = [
            ("requestId", .text(identifier)), ("timestamp", .number("\(WallClock.system.now() / 1_000_000)")),
        ]
        if let fault { members.append(("errorMessage", .text(fault))) }
        return HTTPReceiver.Answer(status, JSONValue.members(members).text)
    }
}
