import LogCatalog
import LogModel
import LogSegments
import ObjectStores

/// Gives a store the entries of a backup as they were, and keeps all others (decision 0073).
///
///     backup   a  b    c
///     store       [b]  c  d      a was deleted, b was masked, d came later
///     result   a  b    c  d
///
/// Nothing else may use the store. A second run completes an interrupted one. All calls block.
public struct Undo {
    public struct Outcome: Equatable, Sendable {
        public var restoredLines = 0
        /// The masked or sampled copies of lines of the backup.
        public var removedCopies = 0
    }

    private typealias RowTest = (_ row: Int, SegmentCursor) throws -> Bool

    private let store: LogStore
    private let backup: BackedUpEntries
    private var index: SegmentIndex { store.state.withLock { $0.segments.index } }

    public init(in store: LogStore, to backup: BackedUpEntries) {
        self.store = store
        self.backup = backup
    }

    /// - Parameters:
    ///   - requests: replace the store's delete and redaction requests.
    ///   - commit: stores the records from which rules learn that the lines are no news.
    public func run(requests: [DeleteRecord], commit: (RuleChange) throws -> Void) throws -> Outcome
    {
        try store.repair.ensureStarted()
        try store.flushHeads()
        try replaceRequests(with: requests)
        let later = index.inArrivalOrder.filter { !backup.contains($0) }
        var outcome = Outcome()
        // Originals come first, so that an interruption never leaves a line without a copy.
        var restored = RestoredTimes(at: store.clock.now())
        for segment in backup.segments(missingFrom: index) {
            outcome.restoredLines += try addMissingEntries(of: segment) { record, times in
                try commit(restored.add(record, times: times))
            }
        }
        for record in later {
            outcome.removedCopies += try removeCopies(in: record)
        }
        try deleteErasedObjects()
        return outcome
    }

    private func replaceRequests(with requests: [DeleteRecord]) throws {
        var known = try store.catalog.load()
        var change = CatalogChange()
        change.removingDeletes = Set(known.deletes.map(\.id)).subtracting(requests.map(\.id))
            .sorted()
        known.deletes = requests
        change.restartGracePeriods(of: known, now: store.clock.now())
        try store.catalog.commit(change)
    }

    /// Writes them as a flush does. As a second successor of the backup's segment, a reconciler would
    /// take them for the result of a merge that has lost a race.
    ///
    /// - Parameter willCommit: gets the new segment, and the timestamps of its first rows.
    private func addMissingEntries(
        of segment: LiveSegment, willCommit: (SegmentRecord, [Timestamp]) throws -> Void
    ) throws -> Int {
        let overlapping = index.segments(overlapping: segment.record.extent)
        let lookup = try EntryLookup(overlapping.map { store.merger.live($0) }, winsTies: false)
        let key = store.cache.tagKey(of: segment.record.tenant)
        let log = store.state.withLock { $0.wal.flushedLog }
        let order = ArrivalOrder.ofFlush(after: index.highestOrder, node: 0, isCluster: false)
        let origin = { SegmentOrigin.flushed($0, log: log, logBytes: 0, order: order) }
        var times: [Timestamp] = []
        let written = try copy(segment, origin: origin) { row, cursor in
            // After an earlier undo, the store may have the original of what this backup has masked.
            let isStored =
                try lookup.contains(row, of: cursor)
                || lookup.hasEarlierForm(of: row, in: cursor, key: key)
            if !isStored && times.count < RestoredTimes.exactRowsMax {
                times.append(cursor.entries.timestamps[row])
            }
            return isStored
        }
        guard let record = written.first else { return 0 }
        try willCommit(record, times)
        try store.catalog.commit(CatalogChange(adding: written), isWrittenHere: true)
        return record.rows
    }

    private func removeCopies(in record: SegmentRecord) throws -> Int {
        let key = store.cache.tagKey(of: record.tenant)
        let originals = backup.segments(overlapping: record.extent)
        let segment = store.merger.live(record)
        guard try segment.hasEarlierForms(in: originals, key: key) else { return 0 }
        let reader = try segment.open(Scratch())
        let origin = SegmentOrigin(
            replacing: [(record.id, record.order, reader.directory.origin)], level: record.level,
            log: store.state.withLock { $0.wal.flushedLog })
        let lookup = try EntryLookup(originals)
        let isCopy: RowTest = { try lookup.hasEarlierForm(of: $0, in: $1, key: key) }
        let written = try copy(segment, origin: { _ in origin }, omitting: isCopy)
        try store.merger.commit(written, replacing: [segment], .erased)
        return record.rows - (written.first?.rows ?? 0)
    }

    /// An emptied segment has no successor, so a rebuilt catalog would take it back. What is not due
    /// yet is left to the server.
    private func deleteErasedObjects() throws {
        let retired = store.state.withLock { $0.segments.lifecycle.retired.values }
        let objects = Set(retired.filter { $0.reason == .erased }.map(\.object))
        while try store.merger.moveSome(of: objects) {}
        store.collector.collect()
    }

    /// Returns one uncommitted segment, or none if no row is left.
    private func copy(
        _ segment: LiveSegment, origin: (UInt64) -> SegmentOrigin, omitting isOmitted: RowTest
    ) throws -> [SegmentRecord] {
        let cursor = try SegmentCursor(segment.open(Scratch()))
        let batch = SegmentBatch(store.objects, ids: try store.catalog.ids.take(1))
        do {
            _ = try batch.write(
                tenant: segment.record.tenant, bytes: segment.record.rawBytes,
                options: store.options.writing, origin: origin
            ) { try write(cursor, to: $0, omitting: isOmitted) }
            return try batch.finish()
        } catch {
            batch.abandon()
            throw error
        }
    }

    private func write(
        _ cursor: SegmentCursor, to writer: SegmentWriter, omitting isOmitted: RowTest
    ) throws {
        var openStream: Labels?
        while !cursor.atEnd {
            for kept in try cursor.rows.split(whereSeparator: { try isOmitted($0, cursor) }) {
                if openStream != cursor.labels { writer.begin(cursor.labels) }
                openStream = cursor.labels
                try writer.append(cursor.entries, rows: kept, from: cursor.columns)
            }
            try cursor.pass(cursor.rows)
        }
    }
}
