import LogModel
import LogWAL
import ObjectStores

/// The log as files of a folder: a file for each head, synced as the options say.
final class DiskLogWriter: LogWriter {
    private static let joinedBytesMax = 256 << 10
    /// After a write of at least so many small pushes, the next begins no sooner than the interval after it: a fast disk would otherwise
    /// spend more CPU on syncs than the pushes cost. A lone client never waits.
    private static let crowdMin = 3
    private static let crowdedInterval: Int64 = 2_000_000

    let plan: DiskPlan?
    private let disk: any Disk
    private let folder: String
    private let options: StorageOptions
    private let clock: WallClock
    private let state: Monitor<StoreState>
    private let report: @Sendable (StorageEvent) -> Void
    private var file: WALFile?
    private(set) var end: LogPlace
    private var unsyncedSince: Timestamp?
    /// The monotonic time at which the last write began, if it was crowded.
    private var crowdedAt: Int64?

    init(
        disk: any Disk, plan: DiskPlan, folder: String, end: LogPlace, options: StorageOptions, clock: WallClock,
        state: Monitor<StoreState>, report: @escaping @Sendable (StorageEvent) -> Void
    ) {
        self.disk = disk
        self.plan = plan
        self.folder = folder
        self.end = end
        self.options = options
        self.clock = clock
        self.state = state
        self.report = report
    }

    var bytesMax: Int { .max }
    var pause: Int64 {
        guard let crowdedAt, options.walSync == .always else { return 0 }
        return max(0, Self.crowdedInterval - (clock.monotonic() - crowdedAt))
    }

    /// With `interval` an idle log must still be synced in time.
    var patience: Int64? {
        guard case .interval(let interval) = options.walSync, unsyncedSince != nil else { return nil }
        return max(interval, 1_000_000)
    }

    func write(_ records: [[UInt8]]) throws(LogFailure) {
        do throws(DiskError) { try append(records) } catch {
            // What the disk holds of the file is not known (a later fdatasync may claim success for lost pages), so it is never written again: the
            // next file's header says how much of it counts.
            file?.cut(to: end.length)
            file = nil
            unsyncedSince = nil
            throw LogFailure(error)
        }
    }

    private func append(_ records: [[UInt8]]) throws(DiskError) {
        if file == nil {
            // A number is used once: the file of a failed creation may have left its name behind.
            let next = try WALFile(disk, folder: folder, number: end.number + 1, previous: end.number, previousLength: end.length)
            file = next
            end = LogPlace(number: end.number + 1, length: next.length)
        }
        let file = file!
        try write(records, to: file)
        switch options.walSync {
        case .always: try sync(file)
        case .interval(let interval):
            let now = clock.now()
            if let since = unsyncedSince, now - since >= interval {
                try sync(file)
                unsyncedSince = nil
            } else if unsyncedSince == nil {
                unsyncedSince = now
            }
        case .off: break
        }
        end.length = file.length
    }

    /// Small records share a system call.
    private func write(_ records: [[UInt8]], to file: WALFile) throws(DiskError) {
        let bytes = records.reduce(0) { $0 + $1.count }
        crowdedAt = records.count >= Self.crowdMin && bytes <= Self.joinedBytesMax ? clock.monotonic() : nil
        guard records.count > 1 && bytes <= Self.joinedBytesMax else {
            for record in records { try file.append(record) }
            return
        }
        var joined: [UInt8] = []
        joined.reserveCapacity(bytes)
        for record in records { joined += record }
        try file.append(joined)
    }

    private func sync(_ file: WALFile) throws(DiskError) {
        try file.sync()
        state.withLock { $0.metrics.walSyncs += 1 }
    }

    func settle() throws(LogFailure) {}

    func endFile() {
        guard let file else { return }
        idle()
        end.length = file.length
        self.file = nil
    }

    func idle() {
        guard let file, unsyncedSince != nil else { return }
        unsyncedSince = nil
        do throws(DiskError) { try file.sync() } catch {
            report(StorageEvent(.error, "WAL write failed", ["error": "\(error)"]))
            self.file = nil
        }
    }
}
