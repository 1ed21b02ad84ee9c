import Synchronization

/// Lets the groups of a tenant on this node change incidents one at a time, so that each sees what
/// the others have opened and sent.
final class IncidentTurns: Sendable {
    /// Together they outlast the longest turn.
    private static let pause = Duration.milliseconds(20)
    private static let attemptsMax = 500

    private let busyTenants = Mutex<Set<String>>([])

    /// Returns false if many slow groups are ahead: a second page is better than a late one.
    func begin(for tenant: String) async -> Bool {
        for _ in 0..<Self.attemptsMax {
            if busyTenants.withLock({ $0.insert(tenant).inserted }) { return true }
            guard (try? await Task.sleep(for: Self.pause)) != nil else { break }
        }
        return false
    }

    func end(for tenant: String) { busyTenants.withLock { _ = $0.remove(tenant) } }
}
