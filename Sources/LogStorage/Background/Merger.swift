import LogCatalog
import LogModel
import ObjectStores

/// Makes a large segment of several small neighbours, streams side by side, exact duplicates once.
struct Merger: Sendable {
    let state: Monitor<StoreState>
    let catalog: CatalogWriter
    let objects: any ObjectStore
    let cache: SegmentCache
    let options: StorageOptions
    let clock: WallClock
    private let maintenance = Monitor(())

    /// For whoever puts segments in the place of others, or drops them: what there is stays as it is from the choice to the commit.
    func maintain<T: Sendable>(_ body: () throws(StorageError) -> T) throws(StorageError) -> T {
        try maintenance.withLock { (_) throws(StorageError) in
            try catalog.settle()
            return try body()
        }
    }

    /// Merges some groups, if any are due. Answers whether there were.
    func mergeSome() throws(StorageError) -> Bool { try maintain(mergeNext) }

    private func mergeNext() throws(StorageError) -> Bool {
        let groups = state.withLock { MergePlan.due(&$0, options: options) }
        if groups.isEmpty { return false }
        try replace(groups.map { Group(sources: $0, level: $0.map(\.record.level).max()! + 1) })
        return true
    }

    /// Moves the segments of one object that has lost others, so that it can go. Answers whether there was one.
    func moveSome() throws(StorageError) -> Bool { try maintain(moveNext) }

    private func moveNext() throws(StorageError) -> Bool {
        let left = state.withLock { $0.nextHoled() }
        if left.isEmpty { return false }
        try replace(left.map { Group(sources: [$0], level: $0.record.level) })
        return true
    }

    /// Segments whose place another takes.
    private struct Group {
        var sources: [LiveSegment]
        /// Of the new one.
        var level: Int
    }

    /// Writes one segment anew without the streams that have expired in it, if there is such a segment. Answers whether there was one.
    ///
    /// A stream has its period after the newest entry of the segment, so that a segment is written anew at most once for each period.
    func rewriteOne() throws(StorageError) -> Bool { try maintain(rewriteNext) }

    private func rewriteNext() throws(StorageError) -> Bool {
        let now = clock.now()
        let due = state.withLock { state -> [(segment: LiveSegment, horizon: RetentionHorizon, passed: Int)] in
            state.segments.flatMap { tenant, segments -> [(segment: LiveSegment, horizon: RetentionHorizon, passed: Int)] in
                let horizon = RetentionHorizon(state.retention.rules(of: tenant), now: now)
                if horizon.isOff || !state.work.isOurs(tenant) { return [] }
                return segments.compactMap { segment in
                    let passed = horizon.periodsPassed(since: segment.record.lastTime)
                    return passed > state.retentionSeen[segment.record.id] ?? 0 ? (segment, horizon, passed) : nil
                }
            }
        }
        for (segment, horizon, passed) in due {
            let last = segment.record.lastTime
            let streams = try cache.reader(segment).directory.streams
            let hasExpired = (0..<streams.count).contains { horizon.hasExpired(streams.labels($0), last: last) }
            if hasExpired {
                try replace([Group(sources: [segment], level: segment.record.level)])
                return true
            }
            state.withLock { $0.retentionSeen[segment.record.id] = passed }
        }
        return false
    }

    private func replace(_ groups: [Group]) throws(StorageError) {
        do {
            let merged = try merge(groups)
            try commit(merged, replacing: groups.flatMap(\.sources), merges: groups.count { $0.sources.count > 1 })
        } catch {
            state.withLock { $0.metrics.mergeFailures += 1 }
            if let error = error as? StorageError { throw error }
            throw StorageError(.unavailable, "merge failed: \(error)")
        }
    }

    /// - Parameters:
    ///   - merged: none when nothing is left of the sources.
    ///   - merges: how many groups of several segments there were; the others were written anew.
    func commit(_ merged: [SegmentRecord], replacing sources: [LiveSegment], merges: Int = 0) throws(StorageError) {
        let old = sources.map(\.record.id)
        try catalog.commit(CatalogChange(adding: merged, removing: old)) { [state, objects, cache] in
            let live = LiveSegment.make(merged, store: objects)
            state.withLock { state in
                state.remove(old, isMerged: merges > 0)
                state.add(live)
                if merges == 0 {
                    state.metrics.rewrittenSegments += old.count
                } else {
                    state.metrics.merges += merges
                    state.metrics.mergedSegments += old.count
                }
            }
            for id in old { cache.forget(id) }
        }
    }

    /// Segments of which nothing is kept have none in their place.
    private func merge(_ groups: [Group]) throws -> [SegmentRecord] {
        let now = clock.now()
        // Small ones share objects, and stand together for it.
        let sorted = groups.map { ($0, $0.sources.reduce(0) { $0 + $1.record.rawBytes }) }.sorted { $0.1 < $1.1 }
        let (ids, log) = state.withLock { ($0.takeSegments(groups.count), $0.flushedLog) }
        let batch = SegmentBatch(objects, ids: ids)
        do {
            for (group, bytes) in sorted {
                let tenant = group.sources[0].record.tenant
                let horizon = state.withLock { RetentionHorizon($0.retention.rules(of: tenant), now: now) }
                let cursors = try group.sources.map { try SegmentCursor(cache.reader($0)) }
                let parts = zip(group.sources, cursors).map { ($0.record.id, $0.record.order, $1.reader.directory.origin) }
                let origin = SegmentOrigin(replacing: parts, level: group.level, log: log)
                let fill = { (writer: SegmentWriter) in
                    while let labels = cursors.filter({ !$0.atEnd }).map(\.labels).min() {
                        let ofStream = cursors.filter { !$0.atEnd && $0.labels == labels }
                        try mergeStream(ofStream, labels, from: horizon.start(of: labels), into: writer)
                    }
                }
                _ = try batch.write(tenant: tenant, bytes: bytes, options: options, origin: { _ in origin }, fill: fill)
            }
            return try batch.finish()
        } catch {
            batch.abandon()
            throw error
        }
    }

    /// Rows of one stream ascending by time; at one time in the order of the segments, which is the order of arrival.
    /// Rows before `start` have expired and stay behind.
    private func mergeStream(_ cursors: [SegmentCursor], _ labels: Labels, from start: Timestamp, into writer: SegmentWriter) throws {
        var open = cursors
        var hasBegun = false
        while !open.isEmpty {
            // The one with the earliest row, and up to where it has rows before any other.
            var (cursor, next) = (open[0], Timestamp?.none)
            for other in open.dropFirst() {
                next = min(next ?? .max, max(other.time, cursor.time))
                if other.time < cursor.time { cursor = other }
            }
            if cursor.time < start {
                try cursor.pass(cursor.rows(through: start - 1))
            } else {
                if !hasBegun { writer.begin(labels) }
                hasBegun = true
                if next == cursor.time {
                    try Self.appendRows(of: cursor.time, open, labels, to: writer)
                } else {
                    let rows = cursor.rows(through: next.map { $0 - 1 } ?? .max)
                    try writer.append(cursor.entries, rows: rows, from: cursor.columns)
                    try cursor.pass(rows)
                }
            }
            open.removeAll { $0.atEnd || $0.labels != labels }
        }
    }

    /// What several segments have of one time, exact copies once; the cursors stand behind it.
    private static func appendRows(of time: Timestamp, _ cursors: [SegmentCursor], _ labels: Labels, to writer: SegmentWriter) throws {
        var (seen, entry) = (NumberedTexts(), [UInt8]())
        for cursor in cursors {
            while !cursor.atEnd && cursor.labels == labels && cursor.time == time {
                let rows = cursor.rows(through: time)
                for row in rows {
                    let line = try cursor.line(row)
                    entry.removeAll(keepingCapacity: true)
                    entry.append(varint: line.count)
                    entry += line
                    entry += cursor.entries.metadata[cursor.entries.metadataRange(row)]
                    if entry.withUnsafeBytes({ seen.number(of: $0).isNew }) {
                        try writer.append(cursor.entries, rows: row..<row + 1, from: cursor.columns)
                    }
                }
                try cursor.pass(rows)
            }
        }
    }
}
