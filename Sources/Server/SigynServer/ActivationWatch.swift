import Documents
import LogCatalog
import LogModel
import Logging
import ServerSupport
import StoreTools

/// Restarts the server of a passive copy once `sigyn activate` has run. A server is passive or
/// active for its whole life, so no component has to change its role.
struct ActivationWatch: Sendable {
    private static let interval = 2 * Int64.nanosecondsPerSecond

    let documents: DocumentStore
    let log: Logger

    func start() -> PeriodicTask {
        log.warning(
            "this store is a passive copy: it evaluates no rules, sends nothing, makes no backups and deletes nothing until `sigyn activate`"
        )
        return PeriodicTask().start(every: Self.interval, check)
    }

    private func check() {
        do throws(CatalogError) { if try documents.read().isPassive { return } } catch {
            return log.warning(
                "cannot check whether this copy was activated, retrying",
                metadata: ["error": "\(error)"])
        }
        Restart.now { log.warning("this copy was activated: the server restarts") }
    }
}
