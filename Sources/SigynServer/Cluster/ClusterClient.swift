import HTTPTransport
import LogCatalog
import LogModel
import LogStorage
import Synchronization

/// Asks the other servers. All calls block, and none for long.
final class ClusterClient: Sendable {
    /// Who did not answer is not asked again for so long: its log is read from the bucket.
    private static let restAfterSilence: Int64 = 10 * .nanosecondsPerSecond

    private let http = HTTPClient(connectionsMax: 64)
    /// Returns nil until this node has joined.
    private let key: @Sendable () -> ClusterKey?
    private let clock: WallClock
    private let timeoutSeconds: Double
    private let silent = Mutex<[UInt64: Timestamp]>([:])
    private let counts = Mutex<(answered: Int, fromBucket: Int)>((0, 0))

    init(key: @escaping @Sendable () -> ClusterKey?, clock: WallClock, timeout: Int64) {
        self.key = key
        self.clock = clock
        timeoutSeconds = Double(timeout) / 1e9
    }

    /// How often a log was told by its server, and how often it was not.
    var asked: (answered: Int, fromBucket: Int) { counts.withLock { $0 } }

    /// Nil: it does not answer.
    @Sendable func log(of other: OtherServer, behind place: LogPlace) -> LogExcerpt? {
        let now = clock.now()
        let isSilent = silent.withLock { silent in
            guard let since = silent[other.node] else { return false }
            if now >= since && now - since < Self.restAfterSilence { return true }
            silent[other.node] = nil
            return false
        }
        let target = "/cluster/v1/log?node=\(other.node)&file=\(place.number)&length=\(place.length)"
        let excerpt = isSilent ? nil : send(.get, target, to: other, seconds: timeoutSeconds).flatMap { LogExcerpt($0) }
        if excerpt == nil && !isSilent { silent.withLock { $0[other.node] = now } }
        counts.withLock { if excerpt == nil { $0.fromBucket += 1 } else { $0.answered += 1 } }
        return excerpt
    }

    func isAlive(_ other: OtherServer) -> Bool {
        send(.get, "/cluster/v1/alive?node=\(other.node)", to: other, seconds: timeoutSeconds) != nil
    }

    /// Whether all that it acknowledged before is in segments.
    func flush(_ other: OtherServer) -> Bool { send(.post, "/cluster/v1/flush?node=\(other.node)", to: other, seconds: 60) != nil }

    private func send(_ method: HTTPRequest.Method, _ target: String, to other: OtherServer, seconds: Double) -> [UInt8]? {
        guard let key = key(), !other.address.isEmpty else { return nil }
        let signature = key.authorization(method.rawValue, target, at: clock.now())
        var request = HTTPRequest(
            method, "http://\(other.address)\(target)", headers: [HTTPHeader("Authorization", signature)], timeoutSeconds: seconds)
        request.connectTimeoutSeconds = min(seconds, timeoutSeconds)
        request.isDirect = true
        guard let answer = try? http.send(request), answer.isSuccess else { return nil }
        return answer.body
    }
}
