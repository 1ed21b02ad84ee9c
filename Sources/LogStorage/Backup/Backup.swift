import LogCatalog
import LogModel
import ObjectStores

/// Copies a data folder while a server uses it, or while none does. Segments never change: those that an older backup has are there already,
/// and on one file system the others cost a second name. Blocks.
///
///     let outcome = try Backup(of: "data", into: "/mnt/backup", hasSegments: true).run(name: "20261218T052000Z", keeping: 1)
public struct Backup {
    public struct Outcome: Equatable, Sendable {
        public var segments = 0
        /// Of them those that no older backup had, and how many of these were copied byte by byte.
        public var added = 0
        public var copied = 0
        public var logFiles = 0
        /// Backups beyond the number to keep that were not deleted, because the new one is not known to supersede them.
        public var retained: [String] = []
        /// Objects that are corrupt in the data directory; the backup has the intact copy of an earlier one.
        public var corruptInSource: Set<String> = []
    }

    /// So often the server may change what it has while it is copied; each time less is left to do.
    private static let attemptsMax = 20

    private let source: String
    private let folder: BackupFolder
    private let hasSegments: Bool
    private let disk = SystemDisk()

    /// - Parameter hasSegments: false when segments lie in a bucket: then catalog and log are copied.
    public init(of source: String, into destination: String, hasSegments: Bool) {
        self.source = source
        folder = BackupFolder(path: destination)
        self.hasSegments = hasSegments
    }

    /// - Parameters:
    ///   - name: of this backup; names of later ones sort behind it.
    ///   - keeping: so many backups stay, this one included.
    public func run(name: String, keeping: Int) throws(StorageError) -> Outcome {
        try folder.prepare()
        let lock = try DirectoryLock(folder.path, disk: disk)
        defer { lock.unlock() }
        let part = folder.state(name + BackupFolder.unfinished)
        var outcome = Outcome()
        do {
            if let last = try folder.names().last, last >= name {
                throw StorageError(.unavailable, "there is one with a later name, \(last): is the clock right?")
            }
            let lineage = try BackupLineage(directory: source)
            let earlier = try folder.backups()
            if let newest = earlier.last { try checkSource(lineage, against: newest) }
            for left in try disk.list(folder.states) where left.hasSuffix(BackupFolder.unfinished) {
                BackupFolder.remove(folder.state(left), disk)
            }
            let state = try copyState(to: part, earlier, &outcome)
            let change = CatalogChange(copying: state)
            let known = try SQLiteCatalog.readRules(path: source + "/catalog.sqlite")
            var rules = RuleChange()
            (rules.putting, rules.remembering) = (known.groups, known.memories)
            try SQLiteCatalog.make(part + "/catalog.sqlite") {
                [$0.commit(change), $0.commit(rules), $0.setIdentity(lineage.identity), $0.copyRuns(lineage.runs)]
            }
            for path in [part, folder.segments] { try disk.syncDirectory(path) }
            try disk.rename(part, to: folder.state(name))
            try disk.syncDirectory(folder.states)
            outcome.segments = state.segments.count
            outcome.retained = try folder.prune(keeping: max(1, keeping))
            return outcome
        } catch {
            throw StorageError(.unavailable, "cannot complete the backup: \(error)")
        }
    }

    /// Rejects a data directory that does not belong to the existing backups, before anything is written.
    private func checkSource(_ lineage: BackupLineage, against newest: BackupFolder.Stored) throws {
        let remedy =
            "check --data and --config; to recover the backed-up data, run `sigyn restore`; to back up this store, use a new directory"
        let backup = "backup \(newest.name) in \(folder.path)"
        switch lineage.relation(to: newest.lineage) {
        case .successor, .unproven: break
        case .otherStore: throw StorageError(.cannotOpen, "\(backup) belongs to a different store than \(source): \(remedy)")
        case .rolledBack: throw StorageError(.cannotOpen, "\(source) is older than \(backup), or has diverged from it: \(remedy)")
        }
        if !hasSegments, try !disk.list(folder.segments).isEmpty {
            throw StorageError(
                .cannotOpen,
                "\(backup) includes segments, but with storage.store set the new one would not: check --store and --config, or use a new directory"
            )
        }
    }

    /// Segments first, since they may take long, then the log; and again when the server has flushed meanwhile, so that log files went.
    private func copyState(to part: String, _ earlier: [BackupFolder.Stored], _ outcome: inout Outcome) throws -> CatalogState {
        for _ in 0..<Self.attemptsMax {
            let state = try SQLiteCatalog.read(path: source + "/catalog.sqlite")
            BackupFolder.remove(part, disk)
            try disk.makeDirectory(part + "/wal")
            guard try !hasSegments || copySegments(state, earlier, &outcome) else { continue }
            guard let files = try copyLog(behind: state.flushedLog, to: part + "/wal") else { continue }
            if try SQLiteCatalog.read(path: source + "/catalog.sqlite").flushedLog == state.flushedLog {
                outcome.logFiles = files
                return state
            }
        }
        throw StorageError(.unavailable, "the server has flushed \(Self.attemptsMax) times while its log was copied: try again later")
    }

    /// Answers false when one is gone: merged, or expired.
    private func copySegments(_ state: CatalogState, _ earlier: [BackupFolder.Stored], _ outcome: inout Outcome) throws -> Bool {
        let there = Set(try disk.list(folder.segments))
        for record in state.objects {
            let (from, to) = (source + "/" + record.objectName, folder.path + "/" + record.objectName)
            if there.contains(String(record.objectName.dropFirst("segments/".count))) {
                if try isSame(from, to, record) { continue }
                guard try mayReplace(record.objectName, state, earlier) else {
                    outcome.corruptInSource.insert(record.objectName)
                    continue
                }
                try disk.remove(to)
            }
            do throws(DiskError) {
                if try disk.linkOrCopy(from, to: to) { outcome.copied += 1 }
                outcome.added += 1
            } catch {
                guard error.isNotFound else { throw error }
                if try SQLiteCatalog.read(path: source + "/catalog.sqlite").segments.contains(record) {
                    throw StorageError(.corrupt, "\(record.objectName), which the catalog names, is not there")
                }
                return false
            }
        }
        return true
    }

    /// Decides by checksums between two different objects of one name. A copy that a backup needs is replaced only if it is corrupt and the
    /// source is intact.
    private func mayReplace(_ object: String, _ state: CatalogState, _ earlier: [BackupFolder.Stored]) throws(StorageError) -> Bool {
        let needed = Set(earlier.flatMap { $0.lineage.state.segments.filter { $0.objectName == object } })
        if needed.isEmpty { return true }
        let current = state.segments.filter { $0.objectName == object }
        if current.allSatisfy({ needed.contains(where: $0.describesSameEntries) }) {
            switch (try DeepCheck(folder: source).isIntact(current), try DeepCheck(folder: folder.path).isIntact(current)) {
            case (true, false): return true
            case (false, true): return false
            case (false, false): throw StorageError(.corrupt, "\(object) is corrupt in both \(source) and \(folder.path)")
            case (true, true): break
            }
        }
        throw StorageError(.cannotOpen, "an earlier backup needs a different \(object): back up this store to a new directory")
    }

    /// The footer has the checksum of the directory, and that has those of all blocks. A segment that the server has merged away meanwhile is
    /// compared by its size alone.
    private func isSame(_ from: String, _ to: String, _ record: SegmentRecord) throws(DiskError) -> Bool {
        let copy = try disk.open(to)
        guard try copy.size() == record.objectBytes else { return false }
        do throws(DiskError) { return try disk.open(from).footer() == copy.footer() } catch {
            if error.isNotFound { return true }
            throw error
        }
    }

    /// Answers how many files there are; nil when one went meanwhile.
    ///
    /// Only the last one can still grow; what is cut off there was acknowledged after the backup had begun, or never.
    private func copyLog(behind flushed: UInt64, to target: String) throws -> Int? {
        let logs = LogFolder(disk: disk, folder: source + "/wal", report: { _ in })
        let numbers = try logs.numbers().filter { $0 > flushed }
        for number in numbers {
            do throws(DiskError) { try disk.copy(logs.path(number), to: target + "/" + WALFormat.fileName(number)) } catch {
                if error.isNotFound { return nil }
                throw error
            }
        }
        try disk.syncDirectory(target)
        return numbers.count
    }
}

extension DiskFile {
    fileprivate func footer() throws(DiskError) -> [UInt8] {
        let size = try size()
        var bytes = [UInt8](repeating: 0, count: min(size, SegmentFormat.footerBytes))
        var failure: DiskError?
        bytes.withUnsafeMutableBytes { buffer in
            do throws(DiskError) { _ = try read(at: size - buffer.count, into: buffer) } catch { failure = error }
        }
        if let failure { throw failure }
        return bytes
    }
}

extension SQLiteCatalog {
    /// Makes a change of the catalog in a file that nobody uses, or of a new one, and leaves it in that one file.
    static func make(_ path: String, _ change: CatalogChange) throws { try make(path) { [$0.commit(change)] } }

    fileprivate static func make(_ path: String, commits: (SQLiteCatalog) -> [CommitOutcome]) throws {
        let catalog = try SQLiteCatalog(path: path)
        let outcomes = commits(catalog)
        catalog.close()
        for outcome in outcomes {
            switch outcome {
            case .done: break
            case .refused(let error), .unknown(let error): throw error
            }
        }
        // SQLite says nothing when the disk has no room for folding its log into the file.
        do throws(DiskError) { _ = try SystemDisk().open(path + "-wal") } catch { return }
        throw StorageError(.unavailable, "\(path) could not be written whole: is the disk full?")
    }
}
