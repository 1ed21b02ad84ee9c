import LogCatalog
import LogModel
import LogSegments
import LogWAL
import ObjectStores

/// The only component that deletes segments and WAL objects (decision 0031).
///
/// No method takes an object name. It acts on committed evidence alone: a ``Retirement``, or a WAL position that is flushed. The
/// catalog may be an old one, so every segment object is compared with its retirements first.
final class GarbageCollector: Sendable {
    private struct Progress {
        /// By object, the monotonic time at which it was first seen to be wholly retired.
        var seen: [UInt64: Int64] = [:]
        /// By object, how often its deletion has failed.
        var failures: [UInt64: Int] = [:]
        /// By ended node, the monotonic times at which its WAL was first and last deleted, and the number after which it is listed.
        var sweeps: [UInt64: (first: Int64, last: Int64, after: UInt64)] = [:]
        /// Two sweeps follow a deletion: another node may have been writing a summary during the first.
        var summarySweepsLeft = 1
        var nextSummarySweep = Int64.min
        /// The reservation of ids after which the earlier ones were last deleted.
        var sweptReservation: UInt64 = 0
    }

    /// Where listings of this node's WAL begin. In a versioned bucket, one from the start would walk over a marker for every deleted object.
    private struct OwnWAL {
        /// The WAL is deleted up to this number.
        var deleted: UInt64 = 0
        /// Its highest value so far. A local file up to this number has been put back since.
        var cleared: UInt64 = 0
        /// Its values at the last two searches for late uploads, and the monotonic time of the last one.
        var searched: (earlier: UInt64, last: UInt64, time: Int64)
    }

    private enum Deletion {
        case done, takenBack, disputed
        case failed(any Error)
    }

    /// The maximum time that a query delays the deletion of a local object.
    static let readerWaitMax: Int64 = 3600 * .nanosecondsPerSecond

    private let segments: any DeletableStore
    private let walObjects: any DeletableStore
    /// Nil if this node's WAL is in the bucket.
    private let walFiles: LogFolder?
    private let catalog: CatalogWriter
    private let repair: CatalogRepair
    private let failover: Failover
    private let following: Following
    private let grace: Int64
    /// Also how long an ended node stays in the catalog.
    private let lateUploadMax: Int64
    private let report: @Sendable (StorageEvent) -> Void
    private let progress = Monitor(Progress())
    private let ownWAL: Monitor<OwnWAL>
    private let lastFailure = Monitor<String?>(nil)

    init(
        segments: any DeletableStore, walObjects: any DeletableStore, walFiles: LogFolder?, catalog: CatalogWriter, repair: CatalogRepair,
        failover: Failover, options: StorageOptions, report: @escaping @Sendable (StorageEvent) -> Void
    ) {
        (self.segments, self.walObjects, self.walFiles, self.failover) = (segments, walObjects, walFiles, failover)
        (self.catalog, self.repair, following, self.report) = (catalog, repair, repair.following, report)
        (grace, lateUploadMax) = (options.orphanGrace, options.lateUploadMax)
        ownWAL = Monitor(OwnWAL(searched: (0, 0, catalog.clock.monotonic())))
    }

    /// Deletes what is due. A failure is logged, and the next call tries again.
    ///
    /// - Returns: the number of segment objects deleted.
    @discardableResult
    func collect() -> Int {
        collectOwnWAL()
        logging { try deleteLateUploads() }
        return progress.withLock { progress in
            var count = 0
            if catalog.state.withLock({ $0.cluster.isCoordinator && $0.segments.isReconciled }) {
                logging { try deleteEndedWALs(&progress) }
            }
            logging { try retireAbandoned() }
            logging { try deleteRetired(&progress, count: &count) }
            logging { try deleteEarlierReservations(&progress) }
            // A summary becomes stale when a segment of its day is retired.
            let now = catalog.clock.monotonic()
            if count > 0 { progress.summarySweepsLeft = 2 }
            guard progress.summarySweepsLeft > 0, now >= progress.nextSummarySweep else { return count }
            logging {
                try deleteStaleDerivedObjects()
                (progress.summarySweepsLeft, progress.nextSummarySweep) = (progress.summarySweepsLeft - 1, now.saturatingAdd(grace))
            }
            return count
        }
    }

    /// Commits the evidence against objects whose write has failed. After a crash, a corrupt one without it would be reported as damage.
    func recordAbandoned() { logging { try retireAbandoned() } }

    func collectOwnWAL() { logging { try deleteOwnWAL() } }

    /// Deletes the flushed WAL of every node, which holds complete copies of lines. An erasure must miss none, so all of it is listed.
    func deleteFlushedWALs() throws {
        ownWAL.withLock { $0.deleted = 0 }
        try deleteOwnWAL()
        try progress.withLock { try deleteEndedWALs(&$0, isExhaustive: true) }
        for peer in catalog.state.withLock({ $0.cluster.peers }) where !peer.keepsLog {
            try deleteWAL(of: peer.node, after: 0, through: peer.flushedLog, isEnded: false)
        }
    }

    /// Deletes the temporary files of interrupted writes. Only at startup, while nothing is being written.
    func collectUnfinishedFiles() {
        guard catalog.objects.isLocal else { return }
        logging { for name in try segments.list("segments/") where name.hasSuffix(".seg.part") { try segments.delete(name) } }
    }

    private var requestsMax: Int { catalog.objects.isLocal ? 1 : 16 }

    private func logging(_ body: () throws -> Void) {
        do { try body() } catch {
            report(StorageEvent(.warning, "cannot delete obsolete objects, retrying", ["error": "\(error)"]))
            lastFailure.withLock { $0 = "\(error)" }
        }
    }

    /// Returns the last failure since the previous call.
    func takeFailure() -> String? { lastFailure.withLock { $0.take() } }

    // MARK: WAL

    private func deleteOwnWAL() throws {
        try ownWAL.withLock { own in
            let (node, flushed) = catalog.state.withLock { ($0.cluster.node, $0.wal.flushedLog) }
            guard flushed > own.deleted, !catalog.state.withLock({ $0.wal.needsLeftoverFiles }) else { return }
            if let walFiles {
                for number in try walFiles.numbers() where number <= flushed {
                    let file = WALFormat.fileName(number)
                    let read = { try walFiles.read(number) }
                    try preserveIfRestored("wal/" + file, isUnexamined: number <= own.cleared, read: read) {
                        try walFiles.setAside($0[...], of: file, at: 0)
                    }
                    try walFiles.disk.remove(walFiles.path(number))
                }
                try walFiles.disk.syncDirectory(walFiles.folder)
            } else {
                try deleteWAL(of: node, after: own.deleted, through: flushed, isEnded: false)
            }
            (own.deleted, own.cleared) = (flushed, flushed)
        }
    }

    /// Lists the numbers of this node that were deleted recently once more.
    private func deleteLateUploads() throws {
        guard walFiles == nil else { return }
        try ownWAL.withLock { own in
            let (node, now) = (catalog.state.withLock { $0.cluster.node }, catalog.clock.monotonic())
            guard now - own.searched.time >= lateUploadMax else { return }
            try deleteWAL(of: node, after: own.searched.earlier, through: own.deleted, isEnded: false)
            own.searched = (own.searched.last, own.deleted, now)
        }
    }

    /// Lists only the end of each WAL, until the last sweep before the catalog forgets the node.
    ///
    /// - Parameter isExhaustive: lists all of every WAL, however recently it was deleted.
    private func deleteEndedWALs(_ progress: inout Progress, isExhaustive: Bool = false) throws {
        let interval = isExhaustive ? 0 : grace
        let all = catalog.state.withLock { $0.segments.lifecycle.endedWALs }
        let now = catalog.clock.monotonic()
        progress.sweeps = progress.sweeps.filter { all[$0.key] != nil }
        let due = all.filter { node, _ in progress.sweeps[node].map { now - $0.last >= interval } != false }.sorted { $0.key < $1.key }
        if due.isEmpty { return }
        try catalog.verifyOwnership()
        var change = CatalogChange()
        for (node, last) in due {
            let first = progress.sweeps[node]?.first ?? now
            let isFinal = now - first >= lateUploadMax
            let list = BucketLog(objects: walObjects, node: node).numbers(behind:)
            let start = try progress.sweeps[node]?.after ?? NumberedObjects.remaining(through: last, list: list).after
            try deleteWAL(of: node, after: isFinal || isExhaustive ? 0 : start, through: last, isEnded: true)
            progress.sweeps[node] = (first, now, start)
            if isFinal { change.lifecycle.deletedWALs.append(node) }
        }
        if !change.isEmpty { try catalog.commit(change) }
    }

    private func deleteWAL(of node: UInt64, after start: UInt64, through last: UInt64, isEnded: Bool) throws {
        guard start < last else { return }
        let wal = BucketLog(objects: walObjects, node: node)
        let numbers = try wal.numbers(behind: start).filter { $0 <= last }
        let undecided = isEnded ? try failover.recoverMissingSegments(from: numbers, of: node) : []
        for number in numbers {
            let read = { [walObjects] in try walObjects.open(wal.name(number)).readAll() }
            try preserveIfRestored(wal.name(number), isUnexamined: undecided.contains(number), read: read) { bytes in
                let copy = wal.quarantineName(number, offset: 0)
                try MemoryReader(bytes: bytes, name: copy).copy(to: walObjects.overwrite(copy))
                return copy
            }
        }
        _ = try OwnThread.map(numbers, threads: NumberedObjects.gap) { [walObjects] (number) throws(ObjectStoreError) in
            // Seals and empty objects fence a node that was declared dead: it could acknowledge a write under a freed number.
            if isEnded, try !wal.holdsRecords(number) { return }
            try walObjects.delete(wal.name(number))
        }
    }

    /// Copies a WAL file that was recorded as damaged and is intact now. An operator has put it back, and the flushed position does not cover it.
    ///
    /// - Parameter isUnexamined: copies it in any case, because nothing shows that segments hold its entries.
    private func preserveIfRestored(_ name: String, isUnexamined: Bool, read: () throws -> [UInt8], copy: ([UInt8]) throws -> String)
        throws
    {
        guard isUnexamined || catalog.state.withLock({ $0.segments.lifecycle.damagedWAL[name] != nil }) else { return }
        let bytes = try read()
        let contents = WALReplay.read(bytes, file: name, limit: nil, isLast: false) { _, _ in }
        guard isUnexamined || (contents.damage.isEmpty && contents.end > WALFormat.headerBytes) else { return }
        let message = "a restored WAL file cannot be replayed in place, import it: see docs/how-to/recovery.md"
        report(StorageEvent(.warning, message, ["file": name, "kept": try copy(bytes)]))
    }

    // MARK: derived data

    /// Deletes the derived objects whose segments have changed. A mistake costs only time.
    func deleteStaleDerivedObjects() throws {
        let names = try DerivedObject.prefixes(isLocal: catalog.objects.isLocal).flatMap { try segments.list($0) }
        if names.isEmpty { return }
        try following.follow()
        var unknown = Set(names.lazy.compactMap(DerivedObject.finishedName))
        DerivedObject.forEachName(in: catalog.state.withLock { $0.segments.index }) { unknown.remove($0) }
        let stale = names.filter { DerivedObject.finishedName($0).map(unknown.contains) == true }
        if stale.isEmpty { return }
        _ = try OwnThread.map(stale, threads: requestsMax) { [segments] in try segments.delete($0) }
        try segments.syncDeletions(in: ErrorIndexObject.prefix)
    }

    // MARK: segments

    private func deleteEarlierReservations(_ progress: inout Progress) throws {
        let reserved = catalog.ids.reserved
        guard reserved > progress.sweptReservation else { return }
        let names = try segments.list(IDReservation.prefix)
        for id in IDReservation.ids(among: names) where id < reserved { try segments.delete(IDReservation.name(id)) }
        for name in DiskWALMarkers(among: names).obsoleteNames { try segments.delete(name) }
        progress.sweptReservation = reserved
    }

    private func retireAbandoned() throws {
        let abandoned = catalog.objects.abandonedObjects
        if abandoned.isEmpty { return }
        // A commit that seemed to fail may have succeeded.
        try following.follow()
        let set = catalog.state.withLock { $0.segments }
        let known = set.index.segments(inObjects: abandoned).map(\.objectID) + set.lifecycle.retired.values.map(\.object)
        var change = CatalogChange()
        change.lifecycle.retiring = abandoned.subtracting(known).sorted().map { object in
            Retirement(object: object, .abandoned, at: catalog.now).identified(by: catalog.objects.checksum(ofUncommitted: object))
        }
        if !change.isEmpty { try catalog.commit(change) }
        catalog.objects.forget(abandoned)
    }

    private func deleteRetired(_ progress: inout Progress, count: inout Int) throws {
        // Only a reconciliation tells whether the catalog is behind the store, or names missing segments.
        guard catalog.state.withLock({ $0.segments.isReconciled }), !dueObjects(&progress).isEmpty else { return }
        try catalog.verifyOwnership()
        let followedAt = Monitor(catalog.clock.monotonic())
        try following.follow()
        let set = catalog.state.withLock { $0.segments }
        let candidates = dueObjects(&progress)
        let copies = try SoleCopies(among: candidates.flatMap(\.value), in: set, objects: segments)
        let due = try candidates.filter { try $0.value.allSatisfy { try copies.missingSuccessor(of: $0) == nil } }
        var change = CatalogChange()
        var failures: [any Error] = []
        var disputed = Set<UInt64>()
        // Stop early if the store is down, but not for a single object that cannot be deleted.
        for start in stride(from: 0, to: due.count, by: requestsMax) where failures.count < 3 {
            if grace > 0 && catalog.state.withLock({ $0.stopping }) { break }
            let batch = Array(due[start...].prefix(requestsMax))
            let deletions = OwnThread.map(batch, threads: requestsMax) {
                self.delete($0.key, condemnedBy: $0.value, in: set, followedAt: followedAt)
            }
            for ((object, retirements), deletion) in zip(batch, deletions) {
                switch deletion {
                case .takenBack: break
                case .disputed: disputed.insert(object)
                case .failed(let error):
                    failures.append(error)
                    progress.failures[object, default: 0] += 1
                case .done:
                    count += 1
                    change.lifecycle.deletedSegments += retirements.map(\.segment)
                    let reasons = Set(retirements.map(\.reason.rawValue)).sorted().joined(separator: ",")
                    report(StorageEvent(.debug, "object deleted", ["object": SegmentRecord.objectName(object), "reason": reasons]))
                }
            }
        }
        if count > 0 {
            for id in change.lifecycle.deletedSegments { catalog.cache.forget(id) }
            catalog.state.withLock { [count] in $0.metrics.orphansDeleted += count }
            try segments.syncDeletions(in: "segments/")
            try catalog.commit(change)
        }
        if !disputed.isEmpty { try repair.run(disputed: disputed) }
        if let failure = failures.first { throw failure }
    }

    private func delete(_ object: UInt64, condemnedBy retirements: [Retirement], in set: SegmentSet, followedAt: Monitor<Int64>) -> Deletion
    {
        do {
            guard try isCondemned(object, by: retirements, in: set) else { return .disputed }
            guard try followedAt.withLock({ try areInForce(retirements, followedAt: &$0) }) else { return .takenBack }
            try segments.delete(SegmentRecord.objectName(object))
            return .done
        } catch { return .failed(error) }
    }

    /// An operator may take a retirement back at any time, also during a long run of deletions.
    private func areInForce(_ retirements: [Retirement], followedAt: inout Int64) throws -> Bool {
        let now = catalog.clock.monotonic()
        if now - followedAt >= Retirement.recheckSeconds * .nanosecondsPerSecond {
            try following.follow()
            followedAt = now
        }
        let retired = catalog.state.withLock { $0.segments.lifecycle.retired }
        return retirements.allSatisfy { retired[$0.segment] == $0 }
    }

    /// Returns false for an object that the reconciler has to judge.
    private func isCondemned(_ object: UInt64, by retirements: [Retirement], in set: SegmentSet) throws(StorageError) -> Bool {
        do throws(StorageError) {
            guard let stored = try RetiredObject(object, retirements: retirements, missing: set.missing, objects: segments) else {
                return true
            }
            return set.unexamined.contains(object) ? false : try stored.isCondemned()
        } catch {
            // An archived object must still expire. These retirements rely on no other copy, and date from a release with unique names.
            let isFinal = retirements.allSatisfy { [.expired, .erased].contains($0.reason) && $0.objectBytes != nil }
            if isFinal && set.missing.isEmpty { return true }
            throw StorageError(.unavailable, "\(error.message); an object is read before it is deleted, so make it readable")
        }
    }

    /// Returns the objects without a live segment that no query can be reading any more: newest first, those that have failed last.
    private func dueObjects(_ progress: inout Progress) -> [(key: UInt64, value: [Retirement])] {
        let (set, isCoordinator) = catalog.state.withLock { ($0.segments, $0.cluster.isCoordinator) }
        let dead = set.lifecycle.deadObjects(in: set.index)
        let (now, elapsed, inUse) = (catalog.now, catalog.clock.monotonic(), set.objectsInUse)
        progress.seen = Dictionary(uniqueKeysWithValues: dead.keys.map { ($0, progress.seen[$0] ?? elapsed) })
        progress.failures = progress.failures.filter { dead[$0.key] != nil }
        guard isCoordinator else { return [] }
        return dead.filter { object, retirements in
            let age = max(elapsed - (progress.seen[object] ?? elapsed), now.saturatingSubtract(retirements.map(\.time).max() ?? now))
            return age >= (grace == 0 && inUse.contains(object) ? Self.readerWaitMax : grace)
        }.sorted { (progress.failures[$0.key] ?? 0, $1.key) < (progress.failures[$1.key] ?? 0, $0.key) }
    }
}
