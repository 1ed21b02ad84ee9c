import HTTPTransport
import LogCatalog
import LogModel
import LogStorage
import Logging
import ServerSupport
import Synchronization

/// Asks the other servers. All calls but ``run(_:on:)`` block, and none for long.
public final class ClusterClient: Sendable {
    /// A peer that has failed a probe is not asked for so long, or until it passes one: its WAL is read from the bucket.
    private static let restAfterSilence: Int64 = 10 * .nanosecondsPerSecond
    private static let probeInterval: Int64 = 500_000_000

    /// By address: libcurl keeps few connections for each handle, and a new one costs a handshake.
    private let clients = Mutex(RecentlyUsed<String, HTTPClient>(bytesMax: 256))
    /// Returns nil until this node has joined.
    private let key: @Sendable () -> ClusterKey?
    private let clock: WallClock
    private let timeoutSeconds: Double
    private let log: Logger
    private let scheme: String
    private let silent = Mutex<[UInt64: Timestamp]>([:])
    private let probed = Mutex<Set<UInt64>>([])
    private let counts = Mutex<(answered: Int, fromBucket: Int)>((0, 0))

    public init(key: @escaping @Sendable () -> ClusterKey?, clock: WallClock, timeout: Int64, log: Logger, scheme: String = "https") {
        (self.key, self.clock, self.log, self.scheme) = (key, clock, log, scheme)
        timeoutSeconds = Double(timeout) / 1e9
    }

    /// How often a log was told by its server, and how often it was not.
    public var asked: (answered: Int, fromBucket: Int) { counts.withLock { $0 } }

    /// The addresses to which connections may be open.
    var origins: [String] { clients.withLock { $0.items.map(\.key) } }

    /// Closes the connections to all other addresses, once their requests have ended.
    public func keepConnections(to peers: [OtherServer]) {
        let kept = Set(peers.map(origin))
        clients.withLock { $0.removeAll { !kept.contains($0) } }
    }

    private func origin(of peer: OtherServer) -> String { scheme + "://" + peer.address }

    public func isSilent(_ node: UInt64) -> Bool { timeSinceFailedProbe(node) != nil }

    private func timeSinceFailedProbe(_ node: UInt64) -> Int64? {
        let now = clock.monotonic()
        return silent.withLock { silent in
            silent = silent.filter { now - $0.value < Self.restAfterSilence }
            return silent[node].map { now - $0 }
        }
    }

    /// Nil: it does not answer.
    @Sendable public func rows(of other: OtherServer, _ request: RowRequest) -> RowExcerpt? {
        var result: RowExcerpt?
        if let elapsed = timeSinceFailedProbe(other.node) {
            if elapsed >= Self.probeInterval { probe(other, after: nil) }
        } else {
            do {
                result = try RowExcerpt(
                    send(.post, "/cluster/v2/rows?node=\(other.node)", request.bytes, to: other, seconds: timeoutSeconds))
            } catch {
                // A query that has ended says nothing about the peer.
                if Budget.isExhausted { return nil }
                probe(other, after: error)
            }
        }
        counts.withLock { [isAnswered = result != nil] in if isAnswered { $0.answered += 1 } else { $0.fromBucket += 1 } }
        return result
    }

    /// A request may have failed for the size of one tenant's data. Then the peer passes a probe, and other queries keep asking it.
    ///
    /// - Parameter error: nil for a peer that is silent already.
    private func probe(_ other: OtherServer, after error: (any Error)?) {
        guard probed.withLock({ $0.insert(other.node).inserted }) else { return }
        OwnThread.start { [self] in
            defer { probed.withLock { _ = $0.remove(other.node) } }
            let isAlive = self.isAlive(other)
            silent.withLock { $0[other.node] = isAlive ? nil : clock.monotonic() }
            guard let error else { return }
            let metadata: Logger.Metadata = ["node": "\(other.node)", "address": "\(other.address)", "error": "\(error)"]
            if isAlive { return log.debug("a peer has not sent its unflushed entries", metadata: metadata) }
            log.warning("a peer does not respond\(other.keepsLog ? "" : ", queries read its WAL from the bucket")", metadata: metadata)
        }
    }

    public func isAlive(_ other: OtherServer) -> Bool { (try? health(of: other)) != nil }

    /// Returns the health that a peer reports.
    public func health(of other: OtherServer) throws -> String {
        String(decoding: try send(.get, "/cluster/v1/alive?node=\(other.node)", to: other, seconds: timeoutSeconds), as: UTF8.self)
    }

    /// Tells a peer that a node has joined.
    ///
    /// - Parameter timeout: in nanoseconds.
    /// - Returns: false if the peer may be running and was not told. A refused connection counts as a peer that has stopped.
    public func announceJoin(of node: UInt64, to other: OtherServer, timeout: Int64) -> Bool {
        if other.address.isEmpty { return true }
        do {
            let target = "/cluster/v2/joined?node=\(other.node)&peer=\(node)"
            return try exchange(.post, target, to: other, seconds: max(0.001, Double(timeout) / 1e9)).status == 204
        } catch { return (error as? HTTPFailure)?.kind == .unreachable }
    }

    /// Whether all that it acknowledged before is in segments.
    public func flush(_ other: OtherServer) -> Bool {
        (try? send(.post, "/cluster/v1/flush?node=\(other.node)", to: other, seconds: 60)) != nil
    }

    /// Returns the peer's running queries as a message.
    public func runningQueries(of other: OtherServer) throws -> [UInt8] { try list("queries", of: other) }

    /// Returns the peer's rejected pushes as JSON.
    public func rejections(of other: OtherServer) throws -> [UInt8] { try list("rejections", of: other) }

    /// Returns the lateness and rejections of the peer's services as JSON.
    public func services(of other: OtherServer) throws -> [UInt8] { try list("services", of: other) }

    /// Returns the names of the peer's tenants as JSON.
    public func tenants(of other: OtherServer) throws -> [UInt8] { try list("tenants", of: other) }

    /// Returns the progress of a tenant's streams on the peer as JSON.
    public func progress(_ request: [UInt8], of other: OtherServer) throws -> [UInt8] { try list("progress", request, of: other) }

    private func list(_ name: String, _ request: [UInt8] = [], of other: OtherServer) throws -> [UInt8] {
        let target = "/cluster/v2/\(name)?node=\(other.node)"
        return try send(request.isEmpty ? .get : .post, target, request, to: other, seconds: timeoutSeconds)
    }

    /// Returns false if the query has ended.
    public func cancelQuery(_ id: String, by name: String, on other: OtherServer) throws -> Bool {
        let target = "/cluster/v2/cancel?node=\(other.node)&id=\(PercentEncoding.encode(id))&by=\(PercentEncoding.encode(name))"
        let response = try exchange(.post, target, to: other, seconds: timeoutSeconds)
        if response.status == 404 { return false }
        _ = try Self.body(of: response)
        return true
    }

    /// Returns the result of a ``ShareRequest``, or nil. Cancelling the task closes the connection, which cancels the peer's work.
    public func run(_ share: [UInt8], on other: OtherServer) async -> [UInt8]? {
        let (results, result) = AsyncStream.makeStream(of: [UInt8].self)
        let (wanted, budget) = (Budget(), Budget.current)
        defer { wanted.stop(.cancelled) }
        OwnThread.start { [self] in
            defer { result.finish() }
            Budget.$current.withValue(wanted) {
                do {
                    let seconds = budget?.nanosecondsLeft.map { Double($0) / 1e9 }
                    result.yield(try send(.post, "/cluster/v2/share?node=\(other.node)", share, to: other, seconds: seconds))
                } catch { log.debug("a peer has not run its share of a query", metadata: ["node": "\(other.node)", "error": "\(error)"]) }
            }
        }
        return await results.first { _ in true }
    }

    private func send(_ method: HTTPRequest.Method, _ target: String, _ body: [UInt8] = [], to other: OtherServer, seconds: Double?) throws
        -> [UInt8]
    {
        try Self.body(of: exchange(method, target, body, to: other, seconds: seconds))
    }

    private func exchange(_ method: HTTPRequest.Method, _ target: String, _ body: [UInt8] = [], to other: OtherServer, seconds: Double?)
        throws -> HTTPResponse
    {
        guard let key = key(), !other.address.isEmpty else { throw ServerError("it has no address") }
        let signature = key.authorization(method.rawValue, target, at: clock.now())
        let origin = origin(of: other)
        var request = HTTPRequest(
            method, origin + target, headers: [HTTPHeader("Authorization", signature)], body: body, timeoutSeconds: seconds)
        (request.connectTimeoutSeconds, request.turnTimeoutSeconds, request.isDirect) = (timeoutSeconds, timeoutSeconds, true)
        if let budget = Budget.current { request.isCancelled = { budget.failure != nil } }
        return try client(origin, key).send(request)
    }

    private static func body(of response: HTTPResponse) throws -> [UInt8] {
        guard response.isSuccess else {
            throw ServerError("\(response.status) \(String(decoding: response.body.prefix(200), as: UTF8.self))")
        }
        return response.body
    }

    private func client(_ origin: String, _ key: ClusterKey) -> HTTPClient {
        clients.withLock { clients in
            if let known = clients.value(origin) { return known }
            var tls = TLSOptions()
            tls.pinnedKey = key.pin
            let made = HTTPClient(connectionsMax: 64, tls: tls)
            clients.keep(made, for: origin, bytes: 1)
            return made
        }
    }
}
