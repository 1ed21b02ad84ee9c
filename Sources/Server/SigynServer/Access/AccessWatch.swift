import LogModel
import LokiAPI
import Synchronization
import TenantData

/// Ends a tail or export when its credential is revoked, expires or gets another reach, or when the query is cancelled.
final class AccessWatch: Sendable {
    /// The longest time for which a change that only the identity provider's keys or the roles show goes unnoticed.
    static let interval: Int64 = .nanosecondsPerSecond

    private let gate: Gate
    private let trace: QueryTrace
    private let clock: WallClock
    /// The version of the credentials that the last check saw, and its monotonic time.
    private let checked = Mutex<(version: Int, time: Int64)?>(nil)

    init(_ gate: Gate, trace: QueryTrace, clock: WallClock = .system) {
        self.gate = gate
        self.trace = trace
        self.clock = clock
    }

    /// Call it before sending anything; it is cheap while nothing has changed.
    ///
    /// - Throws: ``APIError`` 401 or 403 if the credential no longer holds, 499 if the query is cancelled.
    func check() async throws(APIError) {
        if let cancellation = trace.cancellation { throw cancellation }
        guard gate.server.access.isOn else { return }
        let version = gate.server.access.version
        let now = clock.monotonic()
        let hasExpired = trace.scope.identity.expires.map { $0 <= clock.now() } ?? false
        if !hasExpired, let last = checked.withLock({ $0 }), last.version == version, now - last.time < Self.interval { return }
        do {
            guard try gate.scope(of: await gate.authenticate(refreshes: false)).hasSameReach(as: trace.scope) else {
                throw APIError(403, "the credential's restrictions have changed: send the request again\n")
            }
        } catch let refusal as AccessRefusal {
            // The password check or the identity provider is unavailable, which says nothing about the credential.
            if refusal.reason != .busy || hasExpired { throw refusal.error }
        } catch { throw error as? APIError ?? APIError(500, "\(error)") }
        checked.withLock { $0 = (version, now) }
    }
}
