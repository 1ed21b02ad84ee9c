import Synchronization

/// The queries, exports, tails and rule queries of this node that have not ended. Admission and connection limits bound their number.
public final class RunningQueries: Sendable {
    private let traces = Mutex<[ObjectIdentifier: QueryTrace]>([:])

    public init() {}

    public func add(_ trace: QueryTrace) { traces.withLock { $0[ObjectIdentifier(trace)] = trace } }

    public func remove(_ trace: QueryTrace) { traces.withLock { $0[ObjectIdentifier(trace)] = nil } }

    public func list(node: UInt64) -> [RunningQuery] { all.map { $0.describe(on: node) } }

    /// Returns false if there is no such query. The caller has to check ``RunningQuery/isVisible(in:)``.
    public func cancel(_ id: String, by name: String) -> Bool {
        guard let trace = all.first(where: { $0.id == id }) else { return false }
        trace.cancel(by: name)
        return true
    }

    private var all: [QueryTrace] { traces.withLock { Array($0.values) } }
}
