import Delivery
import HTTPTransport
import LogModel

/// Signs calls, sends them, and sends them again where that may help.
final class AWSCaller: Sendable {
    let options: AWSOptions
    let service: String
    private let chain: CredentialChain
    private let http: HTTPClient
    private let surroundings: Surroundings
    private let silence: SilenceWatch

    init(_ options: AWSOptions, service: String, chain: CredentialChain, surroundings: Surroundings) {
        self.options = options
        self.service = service
        self.chain = chain
        self.surroundings = surroundings
        // libcurl polls only once a second, and a query may try one more object: four fifths end it at about the stall timeout.
        silence = SilenceWatch(limit: Int64(options.stallSeconds).saturatingMultiply(by: .nanosecondsPerSecond / 5 * 4))
        http = HTTPClient(connectionsMax: options.connectionsMax, tls: SharedSettings(surroundings).tls(options.tls))
    }

    /// One call before it is signed.
    struct Call: Sendable {
        /// For messages: `get s3://bucket/key`.
        var what: String
        var method: HTTPRequest.Method
        var endpoint: Endpoint
        var region: String
        var path: String
        var bucket: String?
        var query: [(name: String, value: String)] = []
        var headers: [HTTPHeader] = []
        var body: [UInt8] = []
        /// Not where the call itself says who asks.
        var isSigned = true
        /// The service sends status 200 before it does the work, and may report an error in the body.
        var mayFailInBody = false
        /// Long polls take longer than others.
        var timeoutSeconds: Double?
        /// When it is exhausted, or the service is silent (``SilenceWatch``), attempts end and no further one begins.
        var budget: Budget?

        /// Seconds until the deadline, if there is one.
        var secondsLeft: Double? { budget?.nanosecondsLeft.map { Double($0) / 1e9 } }
    }

    /// Where the body of an answer goes: `begin` once per attempt that succeeds so far, then its parts. Either may answer false to stop.
    struct Sink {
        var begin: (HTTPResponseHead) -> Bool
        var part: (UnsafeRawBufferPointer) -> Bool
    }

    /// The answer of the first attempt that succeeds, its body held.
    func send(_ call: Call, bodyMax: Int = HTTPClient.bodyMaxDefault) throws(AWSError) -> HTTPResponse {
        var held: [UInt8] = []
        var isTooLarge = false
        let sink = Sink(
            begin: { head in
                held = []
                if call.method == .get, let length = head.headers["content-length"].flatMap({ Int($0) }) {
                    held.reserveCapacity(max(0, min(length, bodyMax, 8 << 20)))
                }
                return true
            },
            part: { part in
                isTooLarge = held.count + part.count > bodyMax
                if isTooLarge { return false }
                held.append(contentsOf: part)
                return true
            })
        do throws(AWSError) {
            var answer = try send(call, into: sink)
            answer.body = held
            return answer
        } catch {
            if isTooLarge { throw AWSError(.badAnswer, "\(call.what): the response exceeds \(bodyMax) bytes") }
            throw error
        }
    }

    /// The same with the body going to `sink` as it comes. An attempt that breaks in the middle is repeated from the start, with `begin`.
    ///
    /// - Returns: status and headers.
    func send(_ call: Call, into sink: Sink, isStreamed: Bool = false) throws(AWSError) -> HTTPResponse {
        var failures = 0
        var timeouts = 0
        var hasRenewed = false
        var hasSetClock = false
        let isSilent: @Sendable () -> Bool = { [silence, clock = surroundings.clock, start = surroundings.clock.monotonic()] in
            call.budget != nil && silence.isSilent(forCallSince: start, at: clock.monotonic())
        }
        while true {
            let credentials = call.isSigned ? try chain.credentials() : nil
            let failure: AWSError
            switch exchange(call, credentials, sink, isStreamed: isStreamed, isSilent: isSilent) {
            case .success(let answer):
                if answer.isSuccess { return answer }
                let refusal = ServiceError(answer)
                failure = refusal.error(call.what, answer: answer)
                // Neither of these counts as an attempt: the first ones could not succeed.
                if let credentials, refusal.isExpiredToken && !hasRenewed {
                    hasRenewed = true
                    chain.invalidate(credentials)
                    continue
                }
                if !hasSetClock, let theirs = answer.headers["date"].flatMap({ AmazonTime.parse(http: $0) }),
                    refusal.isClockSkew(nanoseconds: theirs - chain.clock.now(surroundings.clock))
                {
                    hasSetClock = true
                    chain.clock.set(theirs, surroundings.clock)
                    continue
                }
                // After a conflict S3 does not complete the same multipart upload: the caller has to start a new one.
                if !refusal.isTransient || (refusal.status == 409 && call.method == .post) { throw failure }
            case .failure(let broken):
                if isSilent() { throw AWSError(.unreachable, "\(call.what): timed out, the service does not respond") }
                failure = AWSError(broken.kind == .stopped ? .stopped : .unreachable, "\(call.what): \(broken)")
                if broken.kind == .timedOut { timeouts += 1 }
                if !broken.isTransient || timeouts >= options.timeoutsMax { throw failure }
            }
            failures += 1
            guard options.retry.allowsRetry(afterFailures: failures) else { throw failure }
            let pause = options.retry.pauseSeconds(
                afterFailures: failures, retryAfter: failure.retryAfterSeconds, random: surroundings.random())
            if let left = call.secondsLeft, left <= pause { throw failure }
            surroundings.pause(pause)
            if call.budget?.failure != nil { throw failure }
        }
    }

    private func exchange(
        _ call: Call, _ credentials: Credentials?, _ sink: Sink, isStreamed: Bool, isSilent: @escaping @Sendable () -> Bool
    ) -> Result<HTTPResponse, HTTPFailure> {
        let bare = SignatureV4.Call(
            method: call.method, host: call.endpoint.host, path: call.path, query: call.query, headers: call.headers,
            payloadDigest: CryptoHash.sha256.hexDigest(call.body))
        let signed =
            credentials.map {
                SignatureV4(region: call.region, service: service).sign(bare, $0, at: chain.clock.now(surroundings.clock))
            } ?? SignatureV4.Signed(target: SignatureV4.target(bare), headers: call.headers)
        var request = HTTPRequest(
            call.method, call.endpoint.origin + signed.target, headers: signed.headers, body: call.body,
            timeoutSeconds: isStreamed ? nil : call.timeoutSeconds ?? options.timeoutSeconds,
            stallSeconds: call.timeoutSeconds.map { Int($0) } ?? options.stallSeconds)
        request.connectTimeoutSeconds = min(10, options.timeoutSeconds)
        if let budget = call.budget { request.isCancelled = { ![nil, .timedOut].contains(budget.failure) || isSilent() } }
        if let left = call.secondsLeft {
            let left = max(0.001, left)
            request.timeoutSeconds = min(request.timeoutSeconds ?? left, left)
            request.connectTimeoutSeconds = min(request.connectTimeoutSeconds, left)
            request.turnTimeoutSeconds = left
        }
        // Error bodies are small, and never the caller's.
        var answer = HTTPResponse(status: 0)
        do throws(HTTPFailure) {
            try http.receive(request) { head in
                silence.received(at: surroundings.clock.monotonic())
                answer.status = head.status
                answer.headers = head.headers
                return answer.isSuccess ? sink.begin(head) : true
            } onBody: { part in
                silence.received(at: surroundings.clock.monotonic())
                if !answer.isSuccess || call.mayFailInBody {
                    answer.body.append(contentsOf: part.prefix(max(0, (64 << 10) - answer.body.count)))
                }
                return answer.isSuccess ? sink.part(part) : true
            }
        } catch {
            return .failure(error)
        }
        if call.mayFailInBody && answer.isSuccess && ServiceError(answer).isTransient { answer.status = 503 }
        return .success(answer)
    }
}
