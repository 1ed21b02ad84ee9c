import Glibc
import LogModel
import Logging
import ObjectStores
import ServerConfig

/// The marker whose time says when a server has created its data directory. A directory that was
/// restored has none. All calls block.
public struct FirstStart: Sendable {
    public let markerPath: String
    /// No server has used the directory yet.
    private let isPending: Bool

    public init(_ config: Config) {
        markerPath = config.storage.directory + "/first-start"
        isPending = access(config.storage.directory + "/wal", F_OK) != 0
    }

    /// Called once the data directory exists.
    func mark(log: Logger) {
        guard isPending, access(markerPath, F_OK) != 0 else { return }
        do throws(DiskError) { try SystemDisk().create(markerPath).sync() } catch {
            log.warning("cannot record the first start", metadata: ["error": "\(error)"])
        }
    }
}
