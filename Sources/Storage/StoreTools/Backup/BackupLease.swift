import LogCatalog
import LogModel
import ObjectStores

/// `writer.json` of a backup location: the instance of the store that uses it. It keeps a copy of
/// the store from replacing the original's backups (docs/format/backup.md).
struct BackupLease {
    static let fileName = "writer.json"

    var writer: BackupWriter
    /// Whether a server's schedule has ever used the location.
    var hasSchedule = false
    /// The writer's schedule extends it for as long as the server runs.
    var until: Timestamp = 0
}

/// The writer's members are stored next to the others.
extension BackupLease: Codable {
    private struct Terms: Codable {
        let schedule: Bool
        let until: Timestamp
    }

    init(from decoder: any Decoder) throws {
        let terms = try Terms(from: decoder)
        let writer = try BackupWriter(from: decoder)
        self.init(writer: writer, hasSchedule: terms.schedule, until: terms.until)
    }

    func encode(to encoder: any Encoder) throws {
        try writer.encode(to: encoder)
        try Terms(schedule: hasSchedule, until: until).encode(to: encoder)
    }
}

/// Another instance of the store uses a backup location.
public struct BackupLocationInUse: Error, CustomStringConvertible {
    /// False if the only evidence is a lease, which also a lost server leaves behind.
    public let isCertain: Bool
    public let writer: BackupWriter
    public let description: String
}

extension BackupRepository {
    func lease() throws -> BackupLease? { try read(BackupLease.self, from: BackupLease.fileName) }

    /// Whether a server's schedule has ever used the location.
    public var hasSchedule: Bool { get throws { try lease()?.hasSchedule == true } }

    /// Throws ``BackupLocationInUse`` while another writer is known or likely to run.
    public func verifyAvailable(to writer: BackupWriter, now: Timestamp) throws {
        guard var lease = try lease(), lease.writer.id != writer.id else { return }
        let presence = try self.presence(of: lease.writer, at: now)
        if presence == .unknown, let last = try heartbeat(of: lease.writer), last.isLive(at: now) {
            lease.until = max(lease.until, last.until)
        }
        guard presence == .running || (presence != .gone && lease.until > now) else { return }
        let remedy =
            presence == .running
            ? "stop that server, or back up this store to a location of its own"
            : "back up this store to a location of its own; if that server is gone, wait until "
                + "\(RFC3339.text(lease.until)) or remove \(location)/\(BackupLease.fileName)"
        throw BackupLocationInUse(
            isCertain: presence == .running, writer: lease.writer,
            description: "another server (\(lease.writer)) backs up to \(location): \(remedy)")
    }

    /// Makes this writer the location's, after ``verifyAvailable(to:now:)``.
    ///
    /// - Parameter until: nil for a backup by hand, which leaves a schedule's lease as it is.
    func take(for writer: BackupWriter, now: Timestamp, until: Timestamp?) throws {
        let old = try lease()
        if let old, old.writer.id == writer.id,
            until != nil || old.until > now || old.writer == writer
        {
            return
        }
        let new = BackupLease(
            writer: writer, hasSchedule: until != nil || old?.hasSchedule == true, until: until ?? 0
        )
        try write(new, as: BackupLease.fileName)
    }

    /// Extends the lease of a schedule. It does nothing if the location is another writer's.
    public func extendLease(of writer: BackupWriter, until: Timestamp) throws {
        if try lease()?.writer.id == writer.id { try beginLease(of: writer, until: until) }
    }

    /// Gives the location to a schedule before its first backup is due, so that its server records
    /// revocations there. Call it after ``verifyAvailable(to:now:)``. It does nothing for a store
    /// that could not back up there.
    public func beginLease(of source: BackupSource, after newest: StoredBackup, until: Timestamp)
        throws
    {
        let current = try source.snapshot()
        guard [.successor, .unproven].contains(current.relation(to: newest.snapshot)) else {
            return
        }
        try beginLease(of: source.writer(at: current), until: until)
    }

    private func beginLease(of writer: BackupWriter, until: Timestamp) throws {
        let lease = BackupLease(writer: writer, hasSchedule: true, until: until)
        try write(lease, as: BackupLease.fileName)
    }
}
