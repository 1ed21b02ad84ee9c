import GRPCWire
import LogModel
import LokiAPI
import ServerSupport

/// The calls of one gRPC connection: turns HTTP/2 streams into requests to routes, within the server's limits. Used on its event loop.
final class GRPCCalls: HTTP2SessionDelegate {
    /// A call whose message has begun to arrive.
    struct Request: Sendable {
        var stream: Int32
        var request: RouteRequest
    }

    private final class Call {
        var metadata = GRPCMetadata()
        var framing = GRPCFraming()
        var pace: ConnectionPace
        var route = ""
        var memory: Reservation?
        /// Set while a route works on the call, which may outlast its stream.
        var body: GRPCBody?
        /// Whether the response is queued, or is no longer wanted.
        var isAnswered = false
        var isClosed = false

        init(pace: ConnectionPace) { self.pace = pace }
    }

    /// The minimum that RFC 9113 recommends.
    static let streamsMax = 100
    /// An estimate for a call's task and state.
    private static let callBytes = 8 << 10

    let session: HTTP2Session
    private let config: ServerSettings
    private let routes: [String: String]
    private let bounds: BoundMetrics
    private let pool: MemoryPool
    private let headerBytesMax: Int
    private let makeBody: () -> GRPCBody
    private let start: (Request) -> Void
    private var calls: [Int32: Call] = [:]
    /// When the last call ended, or else when the connection was opened.
    private(set) var idleSince = ConnectionPace.now()

    /// - Parameters:
    ///   - pool: shared by a listener's connections, for all but one call of each.
    ///   - start: runs a request; ``finish(_:with:)`` must follow.
    init(
        _ config: ServerSettings, routes: [String: String], bounds: BoundMetrics, pool: MemoryPool, makeBody: @escaping () -> GRPCBody,
        start: @escaping (Request) -> Void
    ) throws {
        self.config = config
        self.routes = routes
        self.bounds = bounds
        self.pool = pool
        self.makeBody = makeBody
        self.start = start
        headerBytesMax = min(config.headerBytesMax, HeaderMemory.ordinaryBytes)
        session = try HTTP2Session(streamsMax: Self.streamsMax, headerBytesMax: headerBytesMax)
        session.delegate = self
    }

    var isEmpty: Bool { calls.isEmpty }

    /// The bytes of messages that no route has read yet.
    var unreadBytes: Int { calls.values.reduce(0) { $0 + ($1.body?.unreadBytes ?? 0) } }

    func streamOpened(_ stream: Int32) {
        // nghttp2 limits the open streams. Calls that were reset count here until their routes return.
        guard calls.count < Self.streamsMax else { return session.refuse(stream) }
        let call = Call(pace: ConnectionPace(ConnectionPace.Limits(config)))
        call.pace.bytesCame(now: ConnectionPace.now())
        calls[stream] = call
    }

    func receivedHeader(name: UnsafeRawBufferPointer, value: UnsafeRawBufferPointer, on stream: Int32) -> Bool {
        guard let call = calls[stream] else { return false }
        call.metadata.add(name: name, value: value, bytesMax: headerBytesMax)
        // One byte of HPACK can stand for 4 KiB, so a client that is far beyond the limit gets a reset without an explanation.
        if call.metadata.bytes <= 2 * headerBytesMax { return true }
        bounds.refused(.headerBytes)
        return false
    }

    func headersEnded(on stream: Int32) {
        advance(stream) { (call) throws(APIError) in
            call.pace.headCame(now: ConnectionPace.now())
            guard call.metadata.bytes <= headerBytesMax else {
                bounds.refused(.headerBytes)
                throw APIError(431, "the call's metadata is larger than \(headerBytesMax) bytes")
            }
            call.route = try call.metadata.route(among: routes)
            if calls.count > 1 { call.memory = try reserve(Self.callBytes + call.metadata.bytes) }
        }
    }

    private func reserve(_ bytes: Int) throws(APIError) -> Reservation {
        let memory = Reservation(in: pool)
        if memory.reserveIfPossible(bytes) { return memory }
        bounds.refused(.connections)
        throw APIError(429, "too many concurrent gRPC calls (server.connections_max), try again later")
    }

    func receivedData(_ bytes: UnsafeRawBufferPointer, on stream: Int32) {
        advance(stream) { (call) throws(APIError) in
            call.pace.bodyCame(bytes.count)
            let part = try call.framing.take(bytes)
            if call.body == nil, let prefix = call.framing.prefix {
                let request = try call.metadata.request(to: call.route, prefix: prefix)
                let body = makeBody()
                call.body = body
                start(Request(stream: stream, request: RouteRequest(request, body: RequestBody(body))))
            }
            call.body?.append(part)
        }
    }

    func requestEnded(on stream: Int32) {
        advance(stream) { (call) throws(APIError) in
            call.pace.requestCame()
            try call.framing.finish()
            call.body?.end(.success(()))
        }
    }

    func streamClosed(_ stream: Int32) {
        guard let call = calls[stream] else { return }
        call.isAnswered = true
        call.isClosed = true
        call.body?.end(.failure(APIError(499, "the client cancelled the call before the end of its message")))
        removeIfDone(stream, call)
    }

    /// Call it when the connection has closed.
    func closeAll() { for stream in calls.keys { streamClosed(stream) } }

    /// Takes a route's response.
    func finish(_ stream: Int32, with response: GRPCResponse) {
        guard let call = calls[stream] else { return }
        call.body = nil
        if !call.isAnswered { respond(response, to: call, on: stream) }
        removeIfDone(stream, call)
    }

    /// Rejects calls whose messages arrive too slowly. Returns the limit that was exceeded if the whole connection has to end.
    func checkPace(isReading: Bool) -> BoundMetrics.Bound? {
        let now = ConnectionPace.now()
        for (stream, call) in calls where !call.isClosed {
            switch call.pace.look(now: now, isReading: isReading) {
            case nil, .unreadBody: continue
            case .head: return .headerTimeout
            case .answer: return .writeTimeout
            case .body:
                bounds.refused(.bodyRate)
                let text = "the message arrived at less than \(config.bodyRateMin) bytes per second (server.body_rate_min)"
                reject(call, on: stream, APIError(408, text))
            }
        }
        return nil
    }

    /// Runs a step of a call that has no response yet. An error becomes its response.
    private func advance(_ stream: Int32, _ step: (Call) throws(APIError) -> Void) {
        guard let call = calls[stream], !call.isAnswered else { return }
        do { try step(call) } catch { reject(call, on: stream, error) }
    }

    /// Only for a call whose message is incomplete, so that its route stores nothing.
    private func reject(_ call: Call, on stream: Int32, _ error: APIError) {
        call.body?.end(.failure(error))
        respond(GRPCResponse(Reply(error)), to: call, on: stream)
    }

    private func respond(_ response: GRPCResponse, to call: Call, on stream: Int32) {
        call.isAnswered = true
        call.pace.requestCame()
        // The write timeout runs until the stream closes, which a client can prevent by flow control.
        call.pace.wrote(isEnd: true, now: ConnectionPace.now())
        response.send(on: stream, of: session)
    }

    private func removeIfDone(_ stream: Int32, _ call: Call) {
        guard call.isClosed, call.body == nil else { return }
        calls[stream] = nil
        idleSince = ConnectionPace.now()
    }
}
