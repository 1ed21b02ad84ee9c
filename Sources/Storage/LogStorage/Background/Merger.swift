import LogCatalog
import LogModel
import LogRetention
import LogSegments
import ObjectStores

/// Makes a large segment of several small neighbours, streams side by side, exact duplicates once.
struct Merger: Sendable {
    let state: Monitor<StoreState>
    let catalog: CatalogWriter
    let repair: CatalogRepair
    let cache: SegmentCache
    let indexer: SegmentIndexer
    let budgets: MaintenanceBudgets
    let options: StorageOptions
    let clock: WallClock
    let report: @Sendable (StorageEvent) -> Void
    private let maintenance = Monitor(())

    /// For whoever puts segments in the place of others, or drops them: what there is stays as it is from the choice to the commit.
    func maintain<T: Sendable>(_ body: () throws(StorageError) -> T) throws(StorageError) -> T {
        try maintenance.withLock { (_) throws(StorageError) in
            try repair.ensureStarted()
            try catalog.settle()
            return try body()
        }
    }

    /// Merges some groups, if any are due. Answers whether there were.
    func mergeSome() throws(StorageError) -> Bool { try maintain(mergeNext) }

    private func mergeNext() throws(StorageError) -> Bool {
        let room = try room(keeping: options.diskReserveBytes)
        let groups = state.withLock { state in
            state.segments.retryUnreadable(now: clock.monotonic())
            return MergePlan.due(&state, options: options, room: room, clock: clock)
        }
        if groups.isEmpty { return false }
        try replace(groups.map { Group(sources: $0.map(live), level: $0.map(\.level).max()! + 1) })
        return true
    }

    /// Needs no pin: only maintenance retires local segments.
    func live(_ record: SegmentRecord) -> LiveSegment { LiveSegment(record, in: catalog.segmentObjects) }

    /// Returns how many stored bytes may be rewritten; the result may be somewhat larger than its sources.
    func room(keeping reserve: Int = 0) throws(StorageError) -> Int { max(0, try catalog.objects.freeBytes() - reserve) / 5 * 4 }

    /// The same for a rewrite that removes entries. Below the reserve it is always tried: its result may be tiny, and pushes are rejected anyway.
    func roomForRemoval() throws(StorageError) -> Int { try catalog.objects.freeBytes() < options.diskReserveBytes ? .max : room() }

    /// Moves the remaining segments out of one partly dead object, so that it can be deleted. Returns whether there was one.
    ///
    /// - Parameter urgent: considers only these objects, whichever node is responsible for them.
    func moveSome(of urgent: Set<UInt64>? = nil) throws(StorageError) -> Bool {
        try maintain { () throws(StorageError) in
            let (set, cluster) = state.withLock { ($0.segments, $0.cluster) }
            let (room, now, retired) = (try room(), catalog.now, Dictionary(grouping: set.lifecycle.retired.values, by: \.object))
            // After a merge the other segments of the object usually follow soon.
            let isDue = { (old: Retirement) in old.reason != .replaced || now.saturatingSubtract(old.time) >= 3600 * .nanosecondsPerSecond }
            let wanted = set.partlyDeadObjects.filter { object in
                urgent?.contains(object) ?? (cluster.work.isOurs("\(object)") && retired[object]?.contains(where: isDue) != false)
            }
            let candidates = Dictionary(grouping: set.index.segments(inObjects: wanted), by: \.objectID).filter { _, segments in
                segments.allSatisfy { set.unreadable[$0.id] == nil } && segments.reduce(0) { $0 + $1.storedBytes } <= room
            }
            guard let segments = candidates.min(by: { $0.key < $1.key })?.value else { return false }
            try replace(segments.map { Group(sources: [live($0)], level: $0.level) })
            return true
        }
    }

    /// Moves the corrupt segments out of these objects byte for byte, so that their damage does not keep other tenants' erased lines stored.
    func moveCorrupt(outOf objects: Set<UInt64>) throws(StorageError) -> Bool {
        try maintain { () throws(StorageError) in
            let set = state.withLock { $0.segments }
            let corrupt = set.index.segments(inObjects: objects).filter { set.unreadable[$0.id]?.isCorrupt == true }.map(live)
            for segment in corrupt {
                var copy = segment.record
                do throws(ObjectStoreError) {
                    (copy.id, copy.place) = (try catalog.ids.take(1).lowerBound, nil)
                    // The object may be truncated.
                    try catalog.objects.open(segment.record.objectName, size: segment.record.objectBytes).invalidate()
                    let object = try catalog.objects.open(segment.record.objectName)
                    let range = segment.record.range.clamped(to: 0..<(try object.size()))
                    try ObjectPart(object, range).copy(to: catalog.objects.write(copy.objectName))
                } catch {
                    if error.kind == .unavailable { throw StorageError(wrapping: error) }
                    throw .corruptSegment(segment.record.displayName, " shares its object with erased lines: \(error)")
                }
                try commit([copy], replacing: [segment], .replaced)
                let names = ["from": segment.record.objectName, "to": copy.objectName]
                report(StorageEvent(.warning, "a delete request has moved a corrupt segment to a new object", names))
            }
            return !corrupt.isEmpty
        }
    }

    /// Segments whose place another takes.
    private struct Group {
        var sources: [LiveSegment]
        /// Of the new one.
        var level: Int
        /// If set, only the streams that it keeps forever stay.
        var promised: RetentionView?
    }

    /// Writes one segment anew without the streams that have expired in it, if there is such a segment. Answers whether there was one.
    ///
    /// A stream has its period after the newest entry of the segment, so that a segment is written anew at most once for each period.
    func rewriteOne() throws(StorageError) -> Bool { try maintain(rewriteNext) }

    private func rewriteNext() throws(StorageError) -> Bool {
        let (set, retention, cluster) = state.withLock { ($0.segments, $0.retention, $0.cluster) }
        let (view, room) = (retention.deletable(cluster, clock: clock), try roomForRemoval())
        for (tenant, days) in set.index.tenants {
            let horizon = view.horizon(of: tenant)
            if horizon.isOff || !cluster.work.isOurs(tenant) { continue }
            let directories = DirectoryReadAhead(cache)
            let segments = days.lazy.filter { horizon.periodsPassed(since: $0.first) > 0 }.flatMap(\.records).map(live)
            for segment in segments where set.unreadable[segment.record.id] == nil && segment.record.storedBytes <= room {
                let last = segment.record.lastTime
                let passed = horizon.periodsPassed(since: last)
                guard passed > retention.searched[segment.record.id] ?? 0 else { continue }
                let streams: StreamTable
                do throws(StorageError) { streams = try directories.reader(segment, among: days).directory.streams } catch {
                    try skip(segment, after: error)
                    continue
                }
                if (0..<streams.count).contains(where: { horizon.hasExpired(streams.labels($0), last: last) }) {
                    try replace([Group(sources: [segment], level: segment.record.level)], .expired)
                    return true
                }
                state.withLock { $0.retention.searched[segment.record.id] = passed }
            }
        }
        return false
    }

    /// Rewrites segments with only the streams that `promised` keeps forever. To be called within ``maintain(_:)``.
    ///
    /// - Returns: the new segments; nil if nothing has changed.
    func evict(from segments: [SegmentRecord], keeping promised: RetentionView) throws(StorageError) -> [SegmentRecord]? {
        try replace(segments.map { Group(sources: [live($0)], level: $0.level, promised: promised) }, .expired)
    }

    /// Returns the new segments, or nil without a change if a source is corrupt; the next plan leaves that one out.
    @discardableResult
    private func replace(_ groups: [Group], _ reason: Retirement.Reason = .replaced) throws(StorageError) -> [SegmentRecord]? {
        let sources = groups.flatMap(\.sources)
        var isWritten = false
        do {
            let rawBytes = sources.reduce(0) { $0 + $1.record.rawBytes }
            guard let merged = try budgets.run(.merge, rawBytes: rawBytes, { try merge(groups) }) else { return nil }
            isWritten = true
            for group in groups {
                do { try indexer.join(group.sources, into: merged) } catch {
                    report(StorageEvent(.debug, "cannot join indexes or summaries, the segment is indexed again", ["error": "\(error)"]))
                }
            }
            try commit(merged, replacing: sources, reason, merges: groups.count { $0.sources.count > 1 })
            return merged
        } catch {
            // Nodes that disagree for a moment on who lives may both merge a run. The loser has not failed.
            if isWritten, case .success = Result(catching: repair.following.follow),
                state.withLock({ state in state.cluster.node > 0 && sources.contains { !state.segments.index.contains(id: $0.record.id) } })
            {
                return nil
            }
            state.withLock { if !$0.stopping { $0.metrics.mergeFailures += 1 } }
            // A failed write is an ObjectStoreError, and says nothing about the sources.
            if !isWritten && !(error is ObjectStoreError) {
                let check = DeepCheck(objects: catalog.objects)
                if let failure = check.firstFailure(among: sources.map(\.record), isStopping: { state.withLock { $0.stopping } }) {
                    try skip(live(failure.record), after: failure.error)
                    return nil
                }
            }
            throw error as? StorageError ?? StorageError(.unavailable, "merge failed: \(error)")
        }
    }

    /// Excludes a segment from maintenance for a while. Rethrows an error that may affect all segments.
    func skip(_ segment: LiveSegment, after error: StorageError) throws(StorageError) {
        guard Safeguard.damageIsolation.isEnabled else { throw error }
        state.withLock { $0.segments.markUnreadable(segment.record.id, isCorrupt: error.kind == .corrupt, now: clock.monotonic()) }
        guard error.kind == .corrupt else { throw error }
        cache.forget(segment.record.id)
        report(
            StorageEvent(
                .error, "a segment is corrupt or missing, merges skip it", ["error": error.message, "tenant": segment.record.tenant]))
    }

    /// - Parameters:
    ///   - merged: none when nothing is left of the sources.
    ///   - merges: how many groups of several segments there were; the others were written anew.
    func commit(
        _ merged: [SegmentRecord], replacing sources: [LiveSegment], _ reason: Retirement.Reason,
        merges: Int = 0
    ) throws(StorageError) {
        var change = CatalogChange(adding: merged, removing: sources.map(\.record.id))
        let now = catalog.now
        change.lifecycle.retiring = sources.map(\.record).map { source in
            var retirement = Retirement(source, reason, at: now)
            if reason == .replaced { return retirement }
            let order = ArrivalOrder.replacing(source.order)
            retirement.rewrite = merged.first { $0.order == order && $0.extent.overlaps(source.extent) }?.id
            return retirement
        }
        try catalog.commit(change, isWrittenHere: true) { [count = sources.count] state in
            state.metrics.merges += merges
            if merges == 0 { state.metrics.rewrittenSegments += count } else { state.metrics.mergedSegments += count }
        }
    }

    /// Opens the sources of a group and reserves the memory of their merge. Returns nil if several do not fit; the next plan knows their sizes.
    private func admit(_ sources: [LiveSegment], _ memory: Reservation) throws(StorageError) -> [SegmentReader]? {
        let objects = sources.map(\.object)
        let ahead = zip(sources, objects).map {
            $0.isRemote && !cache.isOpen($0.record.id) ? $1.prefetch([$0.openingRange], caches: false) : []
        }
        defer { withExtendedLifetime((objects, ahead)) {} }
        var readers: [SegmentReader] = []
        for source in sources {
            let reader = try cache.reader(source)
            let bytes = MergePlan.memoryBytes(of: reader.directory)
            state.withLock { $0.segments.mergeMemory[source.record.id] = bytes }
            memory.charge(bytes)
            if sources.count > 1 && memory.bytes > options.mergeMemoryMax { return nil }
            readers.append(reader)
        }
        return readers
    }

    /// Segments of which nothing is kept have none in their place. Nil: a group needs too much memory, and nothing was written.
    private func merge(_ groups: [Group]) throws -> [SegmentRecord]? {
        let retention = state.withLock { $0.retention.deletable($0.cluster, clock: clock) }
        // Small ones share objects, and stand together for it.
        let sorted = groups.map { ($0, $0.sources.reduce(0) { $0 + $1.record.rawBytes }) }.sorted { $0.1 < $1.1 }
        let log = state.withLock { $0.wal.flushedLog }
        let batch = SegmentBatch(catalog.objects, ids: try catalog.ids.take(groups.count))
        let prefetch = SharedObjectPrefetch(groups.flatMap(\.sources))
        defer { withExtendedLifetime(prefetch) {} }
        do {
            for (group, bytes) in sorted {
                let tenant = group.sources[0].record.tenant
                let (horizon, promised) = (retention.horizon(of: tenant), group.promised?.horizon(of: tenant))
                let keptSince = { (labels: Labels) -> Timestamp? in
                    guard let promised else { return horizon.start(of: labels) }
                    return promised.keepsForever(labels) ? Timestamp.min : nil
                }
                let memory = Budget.reservation()
                defer { withExtendedLifetime(memory) {} }
                guard let readers = try admit(group.sources, memory) else {
                    batch.abandon()
                    return nil
                }
                let readAhead = readers.map { SequentialReadAhead($0, bytes: options.readAheadBytes(sources: readers.count)) }
                let cursors = try zip(readers, readAhead).map { try SegmentCursor($0, readAhead: $1) }
                let parts = zip(group.sources, cursors).map { ($0.record.id, $0.record.order, $1.reader.directory.origin) }
                let origin = SegmentOrigin(replacing: parts, level: group.level, log: log)
                let key = catalog.cache.tagKey(of: tenant)
                let fill = { (writer: SegmentWriter) in try SegmentMerge.write(cursors, to: writer, key: key, keptSince: keptSince) }
                _ = try batch.write(
                    tenant: tenant, bytes: bytes, options: options.writing, origin: { _ in origin }, fill: fill)
            }
            return try batch.finish()
        } catch {
            batch.abandon()
            throw error
        }
    }
}
