import LogModel
import StoreTools

extension StoreRestore {
    /// What backup locations show of a server that keeps them current. It writes nothing to a
    /// location that it does not know or cannot write to, which must not look like its loss.
    struct Evidence {
        private var heartbeats: [BackupHeartbeat]
        private var newestBackup: String

        init(in repository: BackupRepository) throws {
            heartbeats = try repository.lastHeartbeat().map { [$0] } ?? []
            newestBackup = try repository.names().complete.last ?? ""
        }

        mutating func add(_ other: Evidence) {
            heartbeats += other.heartbeats
            newestBackup = max(newestBackup, other.newestBackup)
        }

        /// The time of the server's last heartbeat, as the name of a backup; nil if it had expired
        /// before the newest backup began.
        var currentUntil: String? {
            heartbeats.filter { $0.isFromServer && StoreBackups.name(at: $0.until) >= newestBackup }
                .map { max(StoreBackups.name(at: $0.time), newestBackup) }.max()
        }

        /// Whether the original's data directory may be hidden from this process.
        var isFromOtherMounts: Bool { heartbeats.contains { !$0.sharesMounts } }
    }
}
