import Synchronization

/// Lets the groups of a tenant on this node change incidents one at a time, so that each sees what
/// the others have opened and sent. A turn's waits are bounded.
final class IncidentTurns: Sendable {
    /// By tenant whose turn is taken, the groups that wait.
    private let waiting = Mutex<[String: [CheckedContinuation<Void, Never>]]>([:])

    func begin(for tenant: String) async {
        await withCheckedContinuation { (continuation: CheckedContinuation<Void, Never>) in
            let isFree = waiting.withLock { waiting in
                let isFree = waiting[tenant] == nil
                waiting[tenant, default: []] += isFree ? [] : [continuation]
                return isFree
            }
            if isFree { continuation.resume() }
        }
    }

    func end(for tenant: String) {
        let next = waiting.withLock { waiting -> CheckedContinuation<Void, Never>? in
            let queue = waiting[tenant] ?? []
            waiting[tenant] = queue.isEmpty ? nil : Array(queue.dropFirst())
            return queue.first
        }
        next?.resume()
    }
}
