import Delivery
import HTTPTransport
import LogModel
import LokiAPI
import SigynAPI

/// Talks to a server of Loki's protocol: one connection, one blocking call at a time.
///
///     let client = try LokiClient("http://127.0.0.1:3100")
///     try client.push(streams)
///     let answer = try client.queryRange("{app=\"shop\"}", start: start, end: end, limit: 100)
///
/// Not for sharing between threads: give each its own.
public final class LokiClient {
    /// `http://host:port`, possibly with a path in front of the API's own; no slash at the end.
    public let address: Secret
    private let fixedHeaders: [String]
    let timeoutMilliseconds: Int
    let transport: Transport
    /// False once the server has turned out to lack Sigyn's export.
    var hasExport = true
    private let retries: RetryPolicy
    private let pause: (Double) -> Void
    /// Called before the pause that precedes each retry.
    public var onRetry: (LokiClientError) -> Void = { _ in }
    /// Returns the header line of a credential that changes, such as a token that is refreshed. Called before each request.
    public var authorization: (() throws(LokiClientError) -> String)?
    /// Polled during a request; true ends it.
    public var isCancelled: (@Sendable () -> Bool)?
    /// The server's warnings, such as gaps in the data, from the calls whose results have no place for them.
    public private(set) var listingWarnings: [String] = []
    private let client: HTTPClient

    /// - Parameters:
    ///   - address: with or without `http://` in front.
    ///   - tenant: goes into `X-Scope-OrgID`.
    ///   - headers: further ones, `Name: value`.
    ///   - timeoutSeconds: for one attempt of a call.
    ///   - retries: whether, and when, a call that failed is tried again.
    /// - Throws: `badAddress`.
    public init(
        _ address: String, tenant: String? = nil, headers: [String] = [], timeoutSeconds: Double = 60, transport: Transport = Transport(),
        retries: RetryPolicy = RetryPolicy(attemptsMax: 1), pause: @escaping (_ seconds: Double) -> Void = OwnThread.sleep
    ) throws(LokiClientError) {
        var address = address.contains("://") ? address : "http://" + address
        while address.hasSuffix("/") { address.removeLast() }
        let scheme = address.prefix { $0 != ":" }.lowercased()
        guard scheme == "http" || scheme == "https", address.utf8.count > scheme.utf8.count + 3,
            address.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F }), !address.contains(where: { "?#".contains($0) })
        else {
            throw LokiClientError(.badAddress, "invalid server URL `\(Secret(url: address))`: expected one such as http://127.0.0.1:3100")
        }
        var lines = headers
        if let tenant { lines.append("X-Scope-OrgID: " + tenant) }
        // A line break would smuggle in a second header.
        if let bad = lines.first(where: { $0.utf8.contains { $0 < 0x20 && $0 != 0x09 } || !$0.contains(":") }) {
            let shown = bad.firstIndex(of: ":").map { bad[...$0] + " " + Secret.mask } ?? bad
            throw LokiClientError(.badAddress, "invalid header `\(shown)`: expected NAME: VALUE, such as `X-Scope-OrgID: team`")
        }
        self.address = Secret(url: address)
        self.fixedHeaders = lines
        self.timeoutMilliseconds = timeoutSeconds.isFinite ? max(Int(min(timeoutSeconds, 1e6) * 1000), 1) : 60_000
        (self.retries, self.pause) = (retries, pause)
        self.transport = transport
        client = HTTPClient(
            connectionsMax: 1,
            tls: TLSOptions(
                caFile: transport.caFile, certificateFile: transport.certificateFile, keyFile: transport.keyFile,
                skipsVerification: transport.skipsVerification))
    }

    // MARK: calls

    /// Stores entries; returns when the server says that it has them.
    public func push(_ streams: [StreamBatch]) throws(LokiClientError) {
        try push(json: PushBody.json(streams))
    }

    /// - Parameter json: the body of a push.
    public func push(json: [UInt8]) throws(LokiClientError) {
        _ = try post("/loki/api/v1/push", json: json)
    }

    /// A query over a range of time: log lines, or a metric on the grid of `step`.
    ///
    /// - Parameters:
    ///   - step: nanoseconds between points; nil leaves it to the server.
    ///   - categorizeLabels: whether entries tell metadata and parsed labels from stream labels.
    public func queryRange(
        _ query: String, start: Timestamp, end: Timestamp, limit: Int = 100, direction: Direction = .backward, step: Int64? = nil,
        categorizeLabels: Bool = false
    ) throws(LokiClientError) -> QueryAnswer {
        var form = FormValues(query, in: TimeRange(start: start, end: end), ["limit": "\(limit)", "direction": direction.rawValue])
        if let step { form.append("step", "\(step / 1_000_000)ms") }
        return try queryAnswer("/loki/api/v1/query_range", form, categorizeLabels)
    }

    /// A metric query at one time.
    public func query(_ query: String, time: Timestamp) throws(LokiClientError) -> QueryAnswer {
        try queryAnswer("/loki/api/v1/query", ["query": query, "time": TimeText.parameter(for: time)], false)
    }

    /// Names of stream labels.
    public func labels(start: Timestamp, end: Timestamp) throws(LokiClientError) -> [String] {
        try names("/loki/api/v1/labels", start, end)
    }

    public func labelValues(_ name: String, start: Timestamp, end: Timestamp) throws(LokiClientError) -> [String] {
        try names("/loki/api/v1/label/\(URLEscape.escaped(name))/values", start, end)
    }

    /// Any GET of the API: the body of a 2xx answer.
    public func get(_ path: String, _ form: FormValues = FormValues(), headers: [String] = []) throws(LokiClientError) -> [UInt8] {
        try call(.get, form.pairs.isEmpty ? path : path + "?" + form.encoded, headers: headers)
    }

    /// Any POST of a form: the body of a 2xx response.
    public func post(_ path: String, _ form: FormValues) throws(LokiClientError) -> [UInt8] {
        try call(.post, path, body: Array(form.encoded.utf8), contentType: "application/x-www-form-urlencoded")
    }

    /// Any POST of JSON.
    public func post(_ path: String, json: [UInt8]) throws(LokiClientError) -> [UInt8] {
        try call(.post, path, body: json, contentType: "application/json")
    }

    /// Any PUT of JSON.
    public func put(_ path: String, json: [UInt8]) throws(LokiClientError) -> [UInt8] {
        try call(.put, path, body: json, contentType: "application/json")
    }

    /// Any DELETE of the API.
    @discardableResult
    public func delete(_ path: String) throws(LokiClientError) -> [UInt8] { try call(.delete, path) }

    // MARK: the wire

    /// The header lines of the next request.
    func currentHeaders() throws(LokiClientError) -> [String] {
        guard let authorization else { return fixedHeaders }
        return fixedHeaders + [try authorization()]
    }

    func queryAnswer(_ path: String, _ form: FormValues, _ categorizeLabels: Bool) throws(LokiClientError) -> QueryAnswer {
        // A form has room for queries that are too long for a URL.
        let body = try call(
            .post, path, body: Array(form.encoded.utf8), contentType: "application/x-www-form-urlencoded",
            headers: categorizeLabels ? [EncodingFlags.header + ": categorize-labels"] : [])
        do { return try QueryAnswer.decode(body) } catch { throw badAnswer(error) }
    }

    /// A GET whose warnings are added to ``listingWarnings``.
    public func listing(_ path: String, _ form: FormValues) throws(LokiClientError) -> [UInt8] {
        let body = try get(path, form)
        do throws(FormatError) {
            var reader = JSONReader(body)
            try reader.openObject()
            while let key = try reader.nextKey() {
                guard key == "warnings" else {
                    try reader.skip()
                    continue
                }
                listingWarnings += try QueryAnswer.strings(&reader).filter { !listingWarnings.contains($0) }
            }
        } catch { throw badAnswer(error) }
        return body
    }

    private func names(_ path: String, _ start: Timestamp, _ end: Timestamp) throws(LokiClientError) -> [String] {
        let body = try listing(path, FormValues(nil, in: TimeRange(start: start, end: end)))
        do { return try Self.names(body) } catch { throw badAnswer(error) }
    }

    private static func names(_ body: [UInt8]) throws(FormatError) -> [String] {
        var names: [String] = []
        var reader = JSONReader(body)
        try reader.openObject()
        while let key = try reader.nextKey() {
            if key == "data" { names = try QueryAnswer.strings(&reader) } else { try reader.skip() }
        }
        try reader.end()
        return names
    }

    /// Decodes the body of a response.
    public func decode<Response: APIResponse>(_ body: [UInt8]) throws(LokiClientError) -> Response {
        do { return try Response(json: body) } catch { throw badAnswer(error) }
    }

    /// Parses a response whose members are passed on as they are, in their order.
    public func json(_ body: [UInt8]) throws(LokiClientError) -> JSONValue {
        do { return try JSONValue(parsing: body) } catch { throw badAnswer(error) }
    }

    func badAnswer(_ error: some Error) -> LokiClientError {
        LokiClientError(.badAnswer, "\(address) did not return a Loki API response (\(error)): check the URL")
    }

    /// Any call of the API, tried again as the policy says.
    func call(
        _ method: HTTPRequest.Method, _ path: String, body: [UInt8] = [], contentType: String? = nil, headers extra: [String] = []
    ) throws(LokiClientError) -> [UInt8] {
        try exchange(method, path, body: body, contentType: contentType, headers: extra).body
    }

    /// The same, with the headers of the answer.
    func exchange(
        _ method: HTTPRequest.Method, _ path: String, body: [UInt8] = [], contentType: String? = nil, headers extra: [String] = []
    ) throws(LokiClientError) -> HTTPResponse {
        var failures = 0
        while true {
            do throws(LokiClientError) { return try attempted(method, path, body, contentType, extra) } catch {
                failures += 1
                guard error.isTransient, isCancelled?() != true, retries.allowsRetry(afterFailures: failures) else { throw error }
                onRetry(error)
                pause(retries.pauseSeconds(afterFailures: failures, random: .random(in: 0..<1)))
            }
        }
    }

    private func attempted(
        _ method: HTTPRequest.Method, _ path: String, _ body: [UInt8], _ contentType: String?, _ extra: [String]
    ) throws(LokiClientError) -> HTTPResponse {
        var lines = try currentHeaders() + extra
        if let contentType { lines.append("Content-Type: " + contentType) }
        let seconds = Double(timeoutMilliseconds) / 1000
        var request = HTTPRequest(
            method, address.revealed + path, headers: lines.compactMap { HTTPHeader(line: $0) }, body: body, timeoutSeconds: seconds)
        request.connectTimeoutSeconds = seconds
        request.proxy = transport.proxy
        request.isCancelled = isCancelled
        let answer: HTTPResponse
        do throws(HTTPFailure) { answer = try client.send(request, bodyMax: .max) } catch {
            if error.kind == .timedOut {
                throw LokiClientError(.timedOut, "\(address) did not respond within \(seconds) s: \(error.message)")
            }
            throw LokiClientError(.unreachable, "cannot reach \(address): \(error.message)")
        }
        if answer.isSuccess { return answer }
        let told = String(decoding: answer.body.prefix(4096), as: UTF8.self)
        let sentence = told.split(whereSeparator: \.isNewline).first.map(String.init) ?? "no reason given"
        throw LokiClientError(.refused(status: answer.status), "\(address) returned \(answer.status): \(sentence)")
    }
}
