import LogModel
import LogStorage
import Logging
import Synchronization

/// Names in the server's log the clients that `wal.object_interval` holds back because they push
/// one line at a time. They get no error, so nothing else shows why their application is slow.
final class UnbatchedClients: Sendable {
    private struct Client {
        var lastEnd: Int64
        var heldPushes = 0
        var loggedAt: Int64?
    }

    private struct State {
        var clients: [Rejection.Source: Client] = [:]
        /// Messages about all clients together.
        var messages = TokenBucket(rate: 0.1, burst: 10, now: 0)
    }

    /// A client is named after this many delayed pushes that each closely followed another.
    static let heldPushesMin = 8
    static let logInterval: Int64 = 3600 * .nanosecondsPerSecond
    /// The count restarts after this long without a delayed push.
    private static let idleMax: Int64 = 60 * .nanosecondsPerSecond
    private static let noticeableWait: Int64 = 50_000_000
    private static let clientsMax = 1000
    private static let remedy =
        "use a handler or agent that sends batches in the background (docs/how-to/send-logs.md), "
        + "or lower wal.object_interval, which costs more S3 requests"

    private let waitMin: Int64
    private let log: Logger
    private let state = Mutex(State())

    init(objectInterval: Int64, log: Logger) {
        waitMin = max(objectInterval / 2, Self.noticeableWait)
        self.log = log
    }

    /// Records a push of one line, with the monotonic times between which it waited for the WAL.
    func record(_ source: Rejection.Source, service: String, start: Int64, end: Int64) {
        let wait = end - start
        guard wait >= waitMin else { return }
        guard state.withLock({ count(source, start: start, end: end, in: &$0) }) else { return }
        let details = ["service": service, "wait_ms": "\(wait / 1_000_000)", "remedy": Self.remedy]
        log.warning(
            "a client is held back because it pushes one line at a time",
            metadata: source.logMetadata(with: details))
    }

    /// Returns whether the client is to be named now.
    private func count(
        _ source: Rejection.Source, start: Int64, end: Int64, in state: inout State
    ) -> Bool {
        guard var client = state.clients[source] else {
            if state.clients.count >= Self.clientsMax { state.clients.removeAll() }
            state.clients[source] = Client(lastEnd: end)
            return false
        }
        defer { state.clients[source] = client }
        let gap = start - client.lastEnd
        client.lastEnd = end
        if gap > Self.idleMax { client.heldPushes = 0 }
        // An agent that batches also sends single lines, but then has no next line waiting.
        guard gap < waitMin else { return false }
        client.heldPushes += 1
        let isDue = client.loggedAt.map { end - $0 >= Self.logInterval } ?? true
        guard isDue, client.heldPushes >= Self.heldPushesMin else { return false }
        guard state.messages.take(1, now: end) else { return false }
        client.heldPushes = 0
        client.loggedAt = end
        return true
    }
}
