import LogCatalog
import LogModel

/// Which segments to merge next: a pure choice over what the catalog names.
enum MergePlan {
    /// What one pass takes: many small groups go into one object, and are named by one change of the catalog.
    private static let batchBytes = 16 << 20

    /// Groups that are due, no more than one of each tenant. Tenants come in order, so that none is forgotten while others push; those that have none
    /// are not looked at again before something changes.
    ///
    /// - Parameter room: the maximum stored bytes of all groups.
    static func due(_ state: inout StoreState, options: StorageOptions, room: Int) -> [[LiveSegment]] {
        var groups: [[LiveSegment]] = []
        var (bytes, room) = (0, room)
        let (work, unreadable) = (state.cluster.work, Set(state.segments.unreadable.keys))
        for tenant in state.segments.unmerged.sorted() {
            let segments = state.segments[tenant]
            guard
                let run = next(
                    segments.map(\.record), options: options, unreadable: unreadable, memory: state.segments.mergeMemory,
                    isOurs: { work.isOurs("\(tenant)/\($0)") })
            else {
                state.segments.unmerged.remove(tenant)
                continue
            }
            let stored = run.reduce(0) { $0 + $1.storedBytes }
            if stored > room { continue }
            room -= stored
            let ids = Set(run.map(\.id))
            groups.append(segments.filter { ids.contains($0.record.id) })
            bytes += run.reduce(0) { $0 + $1.rawBytes }
            if bytes >= batchBytes { break }
        }
        return groups
    }

    /// Neighbours in arrival order, of one tenant, one level and one UTC day, enough of them and not too large together; nil when
    /// nothing is due.
    ///
    /// - Parameters:
    ///   - segments: all of a tenant.
    ///   - memory: by segment, what merging it needs, as far as that is known.
    ///   - isOurs: whether this server merges those of a day.
    static func next(
        _ segments: [SegmentRecord], options: StorageOptions, unreadable: Set<UInt64> = [], memory: [UInt64: Int] = [:],
        isOurs: (Int64) -> Bool = { _ in true }
    ) -> [SegmentRecord]? {
        for (_, sameDay) in Dictionary(grouping: segments, by: { UTCDay.number($0.firstTime) }).sorted(by: { $0.key < $1.key }) {
            for readable in sameDay.split(whereSeparator: { unreadable.contains($0.id) }) {
                if let run = dueRun(readable, options, memory), isSafe(run, among: segments), isOurs(UTCDay.number(run[0].firstTime)) {
                    return run
                }
            }
        }
        return nil
    }

    private static func dueRun(_ segments: ArraySlice<SegmentRecord>, _ options: StorageOptions, _ memory: [UInt64: Int])
        -> [SegmentRecord]?
    {
        var run: [SegmentRecord] = []
        /// The first two or more neighbours of a due run that fit into memory together.
        func admitted() -> [SegmentRecord]? {
            guard run.count >= options.mergeSegmentsMin else { return nil }
            for start in run.indices {
                var room = options.mergeMemoryMax
                let fitting = run[start...].prefix { segment in
                    room -= memory[segment.id] ?? 0
                    return room >= 0
                }
                if fitting.count >= 2 { return Array(fitting) }
            }
            return nil
        }
        var bytes = 0
        for segment in segments {
            if let level = run.first?.level, level != segment.level || bytes + segment.rawBytes > options.mergeBytesMax {
                if let admitted = admitted() { return admitted }
                run = []
                bytes = 0
            }
            if segment.rawBytes >= options.mergeBytesMax { continue }
            run.append(segment)
            bytes += segment.rawBytes
        }
        return admitted()
    }

    /// An estimate of what a segment adds to a merge: its directory, its streams in the new one while that is built and encoded, and a block.
    static func memoryBytes(of directory: SegmentDirectory) -> Int {
        let block = directory.blocks.lazy.map { $0[.lines].rawBytes + $0[.metadata].rawBytes + 24 * $0.rows }.max() ?? 0
        let table = directory.streams
        return directory.memoryBytes + 3 * table.memoryBytes + 48 * (table.names.count + table.values.count + table.count) + 2 * block
    }

    /// A segment that arrived between two of the run and shares their time would change places with one of them: lines of one
    /// timestamp would change their order.
    private static func isSafe(_ run: [SegmentRecord], among all: [SegmentRecord]) -> Bool {
        let ids = Set(run.map(\.id))
        let orders = run.map(\.order).min()!...run.map(\.order).max()!
        let first = run.map(\.firstTime).min()!
        let last = run.map(\.lastTime).max()!
        return !all.contains { !ids.contains($0.id) && orders.contains($0.order) && $0.firstTime <= last && $0.lastTime >= first }
    }
}

extension StorageOptions {
    /// The memory of one merge. A merged directory must also stay far below what the format allows.
    var mergeMemoryMax: Int {
        let formatMax = 2 * SegmentFormat.directoryBytesMax
        return maintenanceMemory.limit == 0 ? formatMax : min(formatMax, maintenanceMemory.limit - headBytesMax)
    }
}
