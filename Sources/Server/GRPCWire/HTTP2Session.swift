import CNghttp2

/// Receives the requests of an ``HTTP2Session``. It may call `respond` and `refuse` from these methods.
public protocol HTTP2SessionDelegate: AnyObject {
    func streamOpened(_ stream: Int32)
    /// Returning false resets the stream.
    func receivedHeader(name: UnsafeRawBufferPointer, value: UnsafeRawBufferPointer, on stream: Int32) -> Bool
    func headersEnded(on stream: Int32)
    func receivedData(_ bytes: UnsafeRawBufferPointer, on stream: Int32)
    func requestEnded(on stream: Int32)
    /// The response has been sent, or either side has reset the stream.
    func streamClosed(_ stream: Int32)
}

/// The server's end of one HTTP/2 connection, without I/O. nghttp2 does the framing, HPACK, flow control and validation.
public final class HTTP2Session {
    public typealias Header = (name: String, value: String)

    public enum Failure: Error {
        /// The connection does not begin with HTTP/2's preface.
        case notHTTP2
        /// A flood of frames, or no memory. nghttp2 answers other protocol errors with GOAWAY.
        case fatal
    }

    /// A response whose headers are queued.
    struct UnsentBody {
        var bytes: ArraySlice<UInt8>
        var trailers: [Header]
    }

    // The windows are open at once, and hold several batches: the reader of the socket applies backpressure instead.
    private static let streamWindow: UInt32 = 8 << 20
    private static let connectionWindow: Int32 = 16 << 20
    private static let frameBytesMax: UInt32 = 1 << 20

    public weak var delegate: (any HTTP2SessionDelegate)?
    /// Whether the client's first SETTINGS frame has arrived.
    public internal(set) var hasPreface = false
    var unsentBodies: [Int32: UnsentBody] = [:]
    private var session: OpaquePointer?
    private var hasFailed = false

    /// - Parameter headerBytesMax: is announced to the client; the delegate enforces it.
    public init(streamsMax: Int, headerBytesMax: Int) throws(Failure) {
        var callbacks: OpaquePointer?
        var options: OpaquePointer?
        defer {
            nghttp2_session_callbacks_del(callbacks)
            nghttp2_option_del(options)
        }
        guard nghttp2_session_callbacks_new(&callbacks) == 0, nghttp2_option_new(&options) == 0 else { throw .fatal }
        HTTP2Callbacks.install(in: callbacks)
        nghttp2_option_set_no_closed_streams(options, 1)
        var created: OpaquePointer?
        guard nghttp2_session_server_new2(&created, callbacks, Unmanaged.passUnretained(self).toOpaque(), options) == 0 else {
            throw .fatal
        }
        session = created
        let settings = [
            (NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS, UInt32(clamping: streamsMax)),
            (NGHTTP2_SETTINGS_MAX_HEADER_LIST_SIZE, UInt32(clamping: headerBytesMax)),
            (NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, Self.streamWindow),
            (NGHTTP2_SETTINGS_MAX_FRAME_SIZE, Self.frameBytesMax),
        ].map { nghttp2_settings_entry(settings_id: Int32($0.rawValue), value: $1) }
        check(nghttp2_submit_settings(session, 0, settings, settings.count))
        check(nghttp2_session_set_local_window_size(session, 0, 0, Self.connectionWindow))
    }

    deinit { nghttp2_session_del(session) }

    /// Whether the connection has to be closed, once the output of ``send(to:)`` is written.
    public var isFinished: Bool { hasFailed || nghttp2_session_want_read(session) == 0 && nghttp2_session_want_write(session) == 0 }

    /// Processes bytes from the client, and calls the delegate.
    public func receive(_ bytes: UnsafeRawBufferPointer) throws(Failure) {
        if hasFailed { throw .fatal }
        guard let start = bytes.baseAddress else { return }
        let result = nghttp2_session_mem_recv(session, start.assumingMemoryBound(to: UInt8.self), bytes.count)
        if result >= 0 { return }
        hasFailed = true
        throw result == Int(NGHTTP2_ERR_BAD_CLIENT_MAGIC.rawValue) ? .notHTTP2 : .fatal
    }

    /// Passes on all frames that flow control allows. Streams may close meanwhile.
    public func send(to output: (UnsafeRawBufferPointer) -> Void) {
        while !hasFailed {
            var start: UnsafePointer<UInt8>?
            let count = nghttp2_session_mem_send(session, &start)
            if count < 0 { hasFailed = true }
            if count <= 0 { return }
            output(UnsafeRawBufferPointer(start: start, count: count))
        }
    }

    /// Queues a response that consists of headers alone.
    public func respond(on stream: Int32, headers: [Header]) {
        check(Self.withPairs(headers) { nghttp2_submit_response(session, stream, $0, $1, nil) })
    }

    public func respond(on stream: Int32, headers: [Header], body: [UInt8], trailers: [Header]) {
        unsentBodies[stream] = UnsentBody(bytes: body[...], trailers: trailers)
        var provider = HTTP2Callbacks.bodyProvider
        check(Self.withPairs(headers) { nghttp2_submit_response(session, stream, $0, $1, &provider) })
    }

    /// Resets a stream of which nothing was processed. Clients retry it.
    public func refuse(_ stream: Int32) {
        check(nghttp2_submit_rst_stream(session, 0, stream, NGHTTP2_REFUSED_STREAM.rawValue))
    }

    /// Queues GOAWAY: open streams go on, and the client retries later ones on another connection.
    public func goAway() {
        let last = nghttp2_session_get_last_proc_stream_id(session)
        check(nghttp2_submit_goaway(session, 0, last, NGHTTP2_NO_ERROR.rawValue, nil, 0))
    }

    private func check(_ result: Int32) {
        if result != 0 { hasFailed = true }
    }

    /// Lends headers to nghttp2, which copies them.
    static func withPairs(_ headers: [Header], _ body: (UnsafePointer<nghttp2_nv>, Int) -> Int32) -> Int32 {
        var text: [UInt8] = []
        for (name, value) in headers {
            text += name.utf8
            text += value.utf8
        }
        return text.withUnsafeMutableBufferPointer { text in
            var next = text.baseAddress
            var pairs: [nghttp2_nv] = []
            for (name, value) in headers {
                let valueStart = next?.advanced(by: name.utf8.count)
                pairs.append(nghttp2_nv(name: next, value: valueStart, namelen: name.utf8.count, valuelen: value.utf8.count, flags: 0))
                next = valueStart?.advanced(by: value.utf8.count)
            }
            return body(pairs, pairs.count)
        }
    }
}
