import LogModel
import LokiAPI
import Synchronization
import WorkScheduling

/// Follows one request or rule query from its arrival to its end, for the list of running queries and for the audit log.
public final class QueryTrace: Sendable {
    /// What is known of it so far.
    public struct Facts: Sendable {
        /// Several for a comparison, a list of series or a rule group.
        public var queries: [String] = []
        public var range: TimeRange?
        /// The ID or name of what a change has created.
        public var object = ""
        /// What the engine has scanned.
        public var bytesRead = 0
        public var linesRead = 0
        /// The lines in the result of a log query.
        public var linesReturned: Int?
        /// The lines that an export or tail has sent so far.
        public var delivered: (lines: Int, bytes: Int)?
        public var isBlocked = false
        public var cancelledBy: String?
        public internal(set) var isQueued = false
        var estimatedBytes = 0

        public init() {}

        public var query: String {
            get { queries.joined(separator: "\n") }
            set { queries = [newValue] }
        }
    }

    private struct State {
        var facts = Facts()
        /// Set while it is queued or running.
        var current: (budget: Budget, cancel: @Sendable () -> Void)?
    }

    /// A longer text is cut in the list of running queries.
    private static let listedTextMax = 16 << 10
    /// It starts at a random number, so that the IDs of nodes and restarts differ.
    private static let lastID = Atomic(UInt64.random(in: 1 << 60..<1 << 63))

    public let scope: AccessScope
    public let route: String
    public let claims: ClientClaims
    public let started: Timestamp
    private let number = lastID.wrappingAdd(1, ordering: .relaxed).newValue
    private let origin = ContinuousClock.now
    private let state = Mutex(State())

    public init(_ scope: AccessScope, route: String, claims: ClientClaims = ClientClaims(), at started: Timestamp) {
        self.scope = scope
        self.route = route
        self.claims = claims
        self.started = started
    }

    public var id: String { String(number, radix: 16) }

    public var facts: Facts { state.withLock { $0.facts } }

    /// Nanoseconds since it has arrived.
    public var elapsed: Int64 { Int64((ContinuousClock.now - origin) / .nanoseconds(1)) }

    /// The error with which it has to end, once it is cancelled.
    public var cancellation: APIError? {
        facts.cancelledBy.map { APIError(499, "the query was cancelled by \($0.isEmpty ? "an administrator" : $0)") }
    }

    public func update(_ change: (inout Facts) -> Void) { state.withLock { change(&$0.facts) } }

    /// Counts lines that an export or tail has written to its connection.
    public func delivered(lines: Int, bytes: Int) {
        update { $0.delivered = (($0.delivered?.lines ?? 0) + lines, ($0.delivered?.bytes ?? 0) + bytes) }
    }

    /// Admits and runs `body` as ``Work/run(_:)`` does, and ends it when the query is cancelled, also in the queue.
    public func run<T: Sendable>(_ work: Work, _ body: @escaping @Sendable () async throws -> T) async throws -> T {
        if let cancellation { throw cancellation }
        if Task.isCancelled { work.budget.stop(.cancelled) }
        update { $0.isQueued = true }
        let task = Task {
            try await work.run {
                self.update { $0.isQueued = false }
                return try await body()
            }
        }
        state.withLock { $0.current = (work.budget, { task.cancel() }) }
        defer { state.withLock { $0.current = nil } }
        if cancellation != nil { task.cancel() }
        do {
            return try await withTaskCancellationHandler {
                try await task.value
            } onCancel: {
                task.cancel()
            }
        } catch { throw cancellation ?? error }
    }

    func cancel(by name: String) {
        let current = state.withLock { state in
            state.facts.cancelledBy = state.facts.cancelledBy ?? name
            return state.current
        }
        current?.cancel()
    }

    func describe(on node: UInt64) -> RunningQuery {
        let (facts, budget) = state.withLock { ($0.facts, $0.current?.budget) }
        // The estimate may be that of all the tenant's streams.
        let showsEstimate = scope.tenants.allSatisfy(scope.seesAll)
        return RunningQuery(
            id: id, node: node, tenants: scope.tenants, owner: scope.owner, identity: scope.identity.name, claims: claims, route: route,
            query: String(facts.query.unicodeScalars.prefix(Self.listedTextMax)), range: facts.range, started: started, elapsed: elapsed,
            isQueued: facts.isQueued, memoryBytes: budget?.memory.bytes ?? 0, estimatedBytes: showsEstimate ? facts.estimatedBytes : 0)
    }
}
