import LogModel
import LokiAPI
import ServerSupport
import Synchronization

/// Lets queries run, wait or go away, as ``AdmissionLine`` decides; one whose client is gone leaves the line.
public final class QueryAdmission: Sendable {
    fileprivate enum End: Sendable { case runs, cancelled, late }

    fileprivate struct State {
        var line: AdmissionLine
        var waiters: [AdmissionLine.ID: CheckedContinuation<End, Never>] = [:]
        /// Decided before they began to wait.
        var decided: [AdmissionLine.ID: End] = [:]
        var admitted = 0
        var cancelled = 0
        var late = 0
    }

    private let state: Mutex<State>
    private let bounds: BoundMetrics

    init(_ limits: AdmissionLine.Limits, bounds: BoundMetrics) {
        state = Mutex(State(line: AdmissionLine(limits)))
        self.bounds = bounds
    }

    /// Words of Loki's, which its clients take as "later".
    static let tooMany = APIError(429, "too many outstanding requests")

    /// The right to run; ``leave()`` gives it back.
    public final class Ticket: Sendable {
        private let admission: QueryAdmission
        private let tenant: String
        private let id: Mutex<AdmissionLine.ID?>

        fileprivate init(_ admission: QueryAdmission, _ tenant: String, _ id: AdmissionLine.ID) {
            (self.admission, self.tenant) = (admission, tenant)
            self.id = Mutex(id)
        }

        /// Tells the queue what the query would read, once that is known. False: it has to ``requeue(bytes:patience:)``.
        public func reclassify(bytes: Int) -> Bool {
            guard let id = id.withLock({ $0 }) else { return false }
            return admission.state.withLock { $0.line.reclassify(id, bytes: bytes) }
        }

        /// Gives up the slot and waits among the heavy queries.
        public func requeue(bytes: Int, patience: Duration?) async throws(APIError) {
            let old = id.withLock { $0.take() }
            let new = try await admission.wait(tenant, bytes: bytes, patience: patience, leaving: old)
            id.withLock { $0 = new }
        }

        func leave() { if let id = id.withLock({ $0.take() }) { admission.leave(id) } }
    }

    /// Returns when it is this query's turn.
    ///
    /// - Parameters:
    ///   - bytes: what the query would read, if that is known.
    ///   - patience: waits for so long; nil for ever.
    /// - Throws: ``APIError`` 429 when too many wait, 499 when the client went away, 504 when the turn did not come in time.
    func enter(_ tenant: String, bytes: Int = 0, patience: Duration?) async throws(APIError) -> Ticket {
        Ticket(self, tenant, try await wait(tenant, bytes: bytes, patience: patience))
    }

    private func wait(_ tenant: String, bytes: Int, patience: Duration?, leaving old: AdmissionLine.ID? = nil) async throws(APIError)
        -> AdmissionLine.ID
    {
        let (id, starts) = state.withLock { state in
            if let old { state.line.leave(old) }
            let id = state.line.ask(tenant, bytes: bytes)
            return (id, state.startAll())
        }
        Self.resume(starts)
        guard let id else {
            bounds.refused(.queryQueue)
            throw Self.tooMany
        }
        // Most queries run at once, and need no timer.
        let decided = state.withLock { $0.decided.removeValue(forKey: id) }
        let end = if let decided { decided } else { await turn(id, patience) }
        if end == .runs { return id }
        leave(id)
        throw end == .cancelled
            ? APIError(499, "the request was cancelled by the client")
            : APIError(504, APIError.queryTimedOut.message + "; it waited for other queries (query.concurrent_max)")
    }

    private func turn(_ id: AdmissionLine.ID, _ patience: Duration?) async -> End {
        let alarm = patience.map { patience in
            Task {
                try await Task.sleep(for: patience)
                self.decide(id, .late)
            }
        }
        defer { alarm?.cancel() }
        return await withTaskCancellationHandler {
            await withCheckedContinuation { continuation in
                let end = state.withLock { state -> End? in
                    if let end = state.decided.removeValue(forKey: id) { return end }
                    state.waiters[id] = continuation
                    return nil
                }
                if let end { continuation.resume(returning: end) }
            }
        } onCancel: {
            decide(id, .cancelled)
        }
    }

    /// Ends the wait of one that waits; too late for one that runs.
    private func decide(_ id: AdmissionLine.ID, _ end: End) {
        let waiter = state.withLock { state -> CheckedContinuation<End, Never>? in
            guard let waiter = state.waiters.removeValue(forKey: id) else {
                // It has not begun to wait: it finds the decision, unless its turn has come before.
                if state.line.isWaiting(id) { state.decided[id] = end }
                return nil
            }
            if end == .cancelled { state.cancelled += 1 } else { state.late += 1 }
            return waiter
        }
        waiter?.resume(returning: end)
    }

    private func leave(_ id: AdmissionLine.ID) {
        let starts = state.withLock { state in
            state.line.leave(id)
            state.decided[id] = nil
            return state.startAll()
        }
        Self.resume(starts)
    }

    private static func resume(_ waiters: [CheckedContinuation<End, Never>]) {
        for waiter in waiters { waiter.resume(returning: .runs) }
    }

    func write(to page: inout MetricsPage) {
        let figures = state.withLock { ($0.line.runningCount, $0.line.waitingCount, $0.admitted, $0.cancelled, $0.late) }
        page.gauge("sigyn_queries_running", "Running queries.", Double(figures.0))
        page.gauge("sigyn_queries_waiting", "Queued queries.", Double(figures.1))
        page.counter("sigyn_queries_admitted_total", "Queries admitted to run.", figures.2)
        page.counter("sigyn_queries_left_waiting_total", "Queries whose client disconnected while they were queued.", figures.3)
        page.counter("sigyn_queries_late_total", "Queries that reached limits.query_timeout while they were queued.", figures.4)
    }
}

extension QueryAdmission.State {
    /// Those that may run now and wait already.
    fileprivate mutating func startAll() -> [CheckedContinuation<QueryAdmission.End, Never>] {
        var starts: [CheckedContinuation<QueryAdmission.End, Never>] = []
        while let id = line.start() {
            // A heavy query has been admitted as a light one before.
            if !line.isHeavy(id) { admitted += 1 }
            if let waiter = waiters.removeValue(forKey: id) { starts.append(waiter) } else { decided[id] = .runs }
        }
        return starts
    }
}
