import AWS
import LogModel
import LogParsing
import ObjectStores

/// Receives requests of Amazon Data Firehose, and acknowledges each when its lines are stored; Firehose retries all others
/// (docs.aws.amazon.com/firehose/latest/dev/httpdeliveryrequestresponse.html).
final class FirehoseSource: Source {
    private typealias Request = HTTPReceiver.Request
    private typealias Response = HTTPReceiver.Answer

    /// The socket, its connections and the requests that wait, all of which survive a reload.
    private final class Listener: SharedResource {
        struct State {
            var waiting: [(number: Int, request: Request)] = []
            /// Nil while the connection waits for it.
            var responses: [Int: Response?] = [:]
            var next = 0
            var isClosed = false
        }

        let state = Monitor(State())
        let server: HTTPReceiver

        init(_ address: String) throws {
            server = try HTTPReceiver(address, contentType: "application/json", bodyBytesMax: 64 << 20) { [state] request in
                // A load balancer's health check.
                if request.method == "GET" { return Response(200, "{}") }
                let number = state.change { state in
                    state.next += 1
                    state.waiting.append((state.next, request))
                    state.responses[state.next] = .some(nil)
                    return state.next
                }
                _ = state.wait(nanoseconds: timeoutNanoseconds) { $0.responses[number] ?? nil != nil || $0.isClosed ? true : nil }
                let response = state.withLock { state in
                    state.waiting.removeAll { $0.number == number }
                    return state.responses.removeValue(forKey: number) ?? nil
                }
                return response ?? FirehoseSource.response(503, request, notStored)
            }
        }

        func close() {
            state.change { $0.isClosed = true }
            server.stop()
        }
    }

    private let options: FirehoseOptions
    private let reader: ObjectReader
    private let ledger: Ledger
    private let world: World
    private let listener: Listener
    private let isDelivered: @Sendable () -> Bool
    private var requests: FirehoseRequests

    /// Firehose waits for three minutes.
    private static let timeoutNanoseconds = 170 * Timestamp.nanosecondsPerSecond
    private static let notStored = "the lines were not stored in time"

    init(_ options: FirehoseOptions, _ place: SourcePlace) throws {
        self.options = options
        reader = ObjectReader(options.format, flow: place.flow, lineBytesMax: place.lineBytesMax)
        (ledger, world, isDelivered) = (place.flow.batcher.ledger, place.flow.world, place.isDelivered)
        requests = try FirehoseRequests(path: "\(place.stateFolder)/\(place.flow.name).requests.json", disk: world.disk)
        listener = try place.listener("Firehose", options.listen) {
            let listener = try Listener(options.listen)
            place.flow.world.say("source \(place.flow.name): Firehose on port \(listener.server.port)")
            return listener
        }
    }

    func run() {
        while !reader.lines.flow.isOver {
            let waiting = listener.state.wait(nanoseconds: 200_000_000) { $0.waiting.isEmpty ? nil : exchange(&$0.waiting, with: []) }
            if let waiting { work(waiting) }
        }
    }

    private func work(_ waiting: [(number: Int, request: Request)]) {
        let results = waiting.map { (tally: reader.lines.flow.beginTally(), response: read($0.request)) }
        for (waiter, result) in zip(waiting, results) { recordHealth(waiter.request, status: result.response.status) }
        reader.lines.flow.finish()
        let deadline = world.clock.now() + Self.timeoutNanoseconds
        let isStored = ledger.settle(unless: { self.isDelivered() || self.world.clock.now() > deadline })
        listener.state.change { state in
            for ((number, request), (tally, response)) in zip(waiting, results) where state.responses[number] != nil {
                if response.status != 200 {
                    state.responses[number] = response
                } else if !isStored {
                    state.responses[number] = Self.response(503, request, Self.notStored)
                } else {
                    state.responses[number] = tally.failure.map { Self.response(400, request, $0) } ?? response
                }
            }
        }
    }

    private func recordHealth(_ request: Request, status: Int) {
        let error = status == 401 ? "invalid access key" : "requests are rejected with status \(status)"
        let problem = SourceProblem(error, remedy: "Check the Firehose stream's access key and error log, and logship's log")
        // Anything else comes from a stranger.
        guard status == 200 || request.headers["x-amz-firehose-request-id"] != nil else { return }
        reader.lines.flow.health.record(.listener, of: "Firehose on \(options.listen)", status == 200 ? nil : problem)
    }

    private func read(_ request: Request) -> Response {
        if let key = options.accessKey, !Self.isEqual(request.headers["x-amz-firehose-access-key"] ?? "", key) {
            return Self.response(401, request, "invalid access key")
        }
        let body: [UInt8]?
        do { body = try Decompression.whole(request.body, bytesMax: 256 << 20) } catch { return Self.response(400, request, "\(error)") }
        guard let body else { return Self.response(413, request, "the request exceeds 256 MiB after decompression") }
        guard request.method == "POST", let document = try? JSONValue(parsing: body), let records = document["records"]?.array else {
            return Self.response(400, request, "invalid Firehose request: expected an object with requestId, timestamp and records")
        }
        guard var time = Timestamp(unixMilliseconds: document["timestamp"]?.integer ?? world.clock.now() / 1_000_000) else {
            return Self.response(400, request, "invalid timestamp: expected Unix milliseconds")
        }
        let identifier = String((document["requestId"]?.string ?? request.headers["x-amz-firehose-request-id"] ?? "").prefix(128))
        if !identifier.isEmpty && reader.lines.flow.show == nil {
            do { time = try requests.firstTime(of: identifier, else: time) } catch {
                world.say("source \(reader.lines.flow.name): \(error)")
                return Self.response(503, request, "the agent cannot write its state")
            }
        }
        let common =
            request.headers["x-amz-firehose-common-attributes"].flatMap { try? JSONValue(parsing: $0) }?["commonAttributes"]?.object ?? []
        reader.lines.common = common.compactMap { name, value in value.string.map { (LabelName.sanitized(name), $0) } }
        return read(records, of: request, identifier, time)
    }

    /// Stores every readable record. If there are others the request fails, so that Firehose keeps it in its backup bucket in the end.
    private func read(_ records: [JSONValue], of request: Request, _ identifier: String, _ time: Timestamp) -> Response {
        var failures: [String] = []
        reader.lines.beginRecords()
        defer { reader.lines.endRecords() }
        for (index, record) in records.enumerated() {
            guard let data = record["data"]?.string.flatMap({ Base64.decoded($0.utf8) }) else {
                reader.lines.flow.reject()
                failures.append("record \(index): invalid base64")
                continue
            }
            do {
                // Lines without a time keep their order.
                let goesOn = try reader.record(data, time: time.saturatingAdd(Int64(index) * 1000), identifier: "\(identifier):\(index)")
                if !goesOn { return Self.response(503, request, Self.notStored) }
            } catch { failures.append("record \(index): \(error)") }
        }
        guard let first = failures.first else { return Self.response(200, request, nil) }
        let message = "\(failures.count) of \(records.count) records are unreadable; \(first)"
        world.say("source \(reader.lines.flow.name): request \(identifier): \(message)")
        return Self.response(400, request, message)
    }

    /// Takes as long for a wrong key as for the right one.
    private static func isEqual(_ a: String, _ b: String) -> Bool {
        let (a, b) = (CryptoHash.sha256.digest(Array(a.utf8)), CryptoHash.sha256.digest(Array(b.utf8)))
        return zip(a, b).reduce(UInt8(0)) { $0 | $1.0 ^ $1.1 } == 0
    }

    /// Firehose accepts a response only with the request's ID and a time.
    private static func response(_ status: Int, _ request: Request, _ error: String?) -> Response {
        let identifier = request.headers["x-amz-firehose-request-id"] ?? (try? JSONValue(parsing: request.body))?["requestId"]?.string ?? ""
        var members: [(name: String, value: JSONValue)] = [
            ("requestId", .text(identifier)), ("timestamp", .number("\(WallClock.system.now() / 1_000_000)")),
        ]
        if let error { members.append(("errorMessage", .text(error))) }
        return Response(status, JSONValue.members(members).text)
    }
}
