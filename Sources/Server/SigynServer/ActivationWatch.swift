import Documents
import LogCatalog
import LogModel
import Logging
import StoreTools

/// Restarts the server of a passive copy once `sigyn activate` has run. A server is passive or
/// active for its whole life, so no component has to change its role.
final class ActivationWatch: Sendable {
    private static let interval = 2 * Int64.nanosecondsPerSecond

    private let documents: DocumentStore
    private let log: Logger
    private let isStopping = Monitor(false)

    init(documents: DocumentStore, log: Logger) {
        self.documents = documents
        self.log = log
    }

    func start() {
        log.warning(
            "this store is a passive copy: it evaluates no rules, sends nothing, makes no backups and deletes nothing until `sigyn activate`"
        )
        OwnThread.start { [self] in
            while isStopping.wait(nanoseconds: Self.interval, { $0 ? true : nil }) == nil {
                check()
            }
        }
    }

    func stop() { isStopping.change { $0 = true } }

    private func check() {
        do throws(CatalogError) { if try documents.read().isPassive { return } } catch {
            return log.warning(
                "cannot check whether this copy was activated, retrying",
                metadata: ["error": "\(error)"])
        }
        Restart.now { log.warning("this copy was activated: the server restarts") }
    }
}
