import LogCatalog
import LogModel
import LogWAL

/// What happens once, at the start: the data directory is prepared and the catalog is read.
struct StoreOpening {
    var state: StoreState
    /// What the catalog says.
    var known: CatalogState
    let catalog: any Catalog
    let report: @Sendable (StorageEvent) -> Void

    init(
        disk: any Disk, directory: String, catalog: any Catalog, clock: WallClock,
        report: @escaping @Sendable (StorageEvent) -> Void
    ) throws(StorageError) {
        self.catalog = catalog
        self.report = report
        do {
            try disk.makeDirectory(directory + "/wal")
            try disk.makeDirectory(directory + "/segments")
            try disk.syncDirectory(directory)
            // The folder itself may be new: its name must survive a power loss too.
            try disk.syncDirectory(Self.parent(of: directory))
            known = try catalog.load()
            state = StoreState(wal: WALState(flushedLog: known.flushedLog), segments: SegmentSet(known.segments, now: clock.monotonic()))
        } catch {
            throw StorageError(.cannotOpen, "cannot use the data directory \(directory): \(error)")
        }
    }

    private static func parent(of path: String) -> String {
        let parts = path.split(separator: "/")
        let above = parts.dropLast().joined(separator: "/")
        return path.hasPrefix("/") ? "/" + above : above.isEmpty ? "." : above
    }

    /// Records where the WAL ends before anything changes, so that a backup can detect a rollback. A failure, such as a full disk, does not
    /// prevent the start.
    func recordRun(_ logs: LogFolder) {
        guard let catalog = catalog as? SQLiteCatalog else { return }
        do {
            let end = try logs.end(flushed: known.flushedLog)
            try catalog.beginRun(walFile: end.number, walBytes: end.length)
        } catch {
            report(
                StorageEvent(.warning, "cannot record this start in the catalog, backups may not detect a rollback", ["error": "\(error)"]))
        }
    }

    /// For a log that does not lie here: what a server before had in it, others find.
    func beginElsewhere(_ logs: LogFolder) throws(StorageError) -> LogPlace {
        let left: [UInt64]
        do throws(DiskError) { left = try logs.numbers() } catch { throw StorageError(.cannotOpen, "\(error)") }
        if let first = left.first {
            throw StorageError(
                .cannotOpen,
                "\(logs.path(first)) has unflushed entries: start and stop the server once with `wal.ack: disk` before moving the WAL to the "
                    + "bucket")
        }
        return LogPlace(number: known.flushedLog, length: 0)
    }
}
