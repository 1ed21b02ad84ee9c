import LogModel

/// Sends requests over a bounded number of kept connections; safe to share between threads, every call blocks.
///
///     let client = HTTPClient(connectionsMax: 8)
///     let answer = try client.send(HTTPRequest(.get, "http://127.0.0.1:3100/ready"))
public final class HTTPClient: Sendable {
    private struct Pool {
        /// The most recently used is last, and is used next.
        var idle: [Idle] = []
        var busy = 0
    }

    /// A handle in the pool is used by nobody.
    private struct Idle: @unchecked Sendable {
        var handle: HTTPHandle
        /// Monotonic.
        var since: Int64
    }

    /// The connections that a burst has opened are closed by the first request that ends so much later.
    static let idleMax: Int64 = 60 * .nanosecondsPerSecond

    /// The largest body that ``send(_:bodyMax:)`` holds unless told otherwise.
    public static let bodyMaxDefault = 256 << 20

    public let connectionsMax: Int
    private let tls: TLSOptions
    private let clock: WallClock
    private let pool = Monitor(Pool())

    /// - Parameter connectionsMax: exchanges at one time; further callers wait for their turn.
    public init(connectionsMax: Int = 8, tls: TLSOptions = TLSOptions(), clock: WallClock = .system) {
        self.connectionsMax = max(1, connectionsMax)
        self.tls = tls
        self.clock = clock
    }

    var idleCount: Int { pool.withLock { $0.idle.count } }

    /// Sends a request and holds the answer's body, up to `bodyMax` bytes.
    ///
    /// - Throws: ``HTTPFailure``; an answer of any status is none.
    public func send(_ request: HTTPRequest, bodyMax: Int = HTTPClient.bodyMaxDefault) throws(HTTPFailure) -> HTTPResponse {
        var response = HTTPResponse(status: 0)
        var isTooLarge = false
        do throws(HTTPFailure) {
            try receive(request) { head in
                response.status = head.status
                response.headers = head.headers
                return true
            } onBody: { part in
                isTooLarge = response.body.count + part.count > bodyMax
                if isTooLarge { return false }
                response.body.append(contentsOf: part)
                return true
            }
        } catch {
            if isTooLarge { throw HTTPFailure(.tooLarge, "the response exceeds \(bodyMax) bytes") }
            throw error
        }
        return response
    }

    /// Sends a request and hands out the answer as it comes: the head once, then the body in parts. Either closure ends the exchange by
    /// answering false.
    ///
    /// - Throws: ``HTTPFailure``, `stopped` when a closure ended it.
    public func receive(
        _ request: HTTPRequest, onHead: (HTTPResponseHead) -> Bool, onBody: (UnsafeRawBufferPointer) -> Bool
    ) throws(HTTPFailure) {
        let handle = try take(within: request.turnTimeoutSeconds)
        defer { giveBack(handle) }
        try handle.perform(request, tls: tls, onHead: onHead, onBody: onBody)
    }

    private func take(within seconds: Double?) throws(HTTPFailure) -> HTTPHandle {
        let turn = pool.wait(nanoseconds: seconds.map { Int64($0 * 1e9) }) { pool -> Idle?? in
            guard pool.busy < connectionsMax else { return nil }
            pool.busy += 1
            return .some(pool.idle.popLast())
        }
        guard let idle = turn else { throw HTTPFailure(.timedOut, "all \(connectionsMax) connections are busy") }
        if let handle = idle?.handle { return handle }
        do { return try HTTPHandle() } catch {
            pool.change { $0.busy -= 1 }
            throw error
        }
    }

    private func giveBack(_ handle: HTTPHandle) {
        let idle = Idle(handle: handle, since: clock.monotonic())
        // Returned, so that they are closed outside the lock.
        _ = pool.change { pool -> [Idle] in
            pool.busy -= 1
            let expired = Array(pool.idle.prefix { idle.since - $0.since >= Self.idleMax })
            pool.idle.removeFirst(expired.count)
            pool.idle.append(idle)
            return expired
        }
    }
}
