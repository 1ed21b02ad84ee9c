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
                let run = next(segments.map(\.record), options: options, unreadable: unreadable, isOurs: { work.isOurs("\(tenant)/\($0)") })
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
    ///   - isOurs: whether this server merges those of a day.
    static func next(
        _ segments: [SegmentRecord], options: StorageOptions, unreadable: Set<UInt64> = [], isOurs: (Int64) -> Bool = { _ in true }
    ) -> [SegmentRecord]? {
        for (_, sameDay) in Dictionary(grouping: segments, by: { UTCDay.number($0.firstTime) }).sorted(by: { $0.key < $1.key }) {
            for readable in sameDay.split(whereSeparator: { unreadable.contains($0.id) }) {
                if let run = dueRun(readable, options), isSafe(run, among: segments), isOurs(UTCDay.number(run[0].firstTime)) { return run }
            }
        }
        return nil
    }

    private static func dueRun(_ segments: ArraySlice<SegmentRecord>, _ options: StorageOptions) -> [SegmentRecord]? {
        var run: [SegmentRecord] = []
        var bytes = 0
        for segment in segments {
            if let level = run.first?.level, level != segment.level || bytes + segment.rawBytes > options.mergeBytesMax {
                if run.count >= options.mergeSegmentsMin { return run }
                run = []
                bytes = 0
            }
            if segment.rawBytes >= options.mergeBytesMax { continue }
            run.append(segment)
            bytes += segment.rawBytes
        }
        return run.count >= options.mergeSegmentsMin ? run : nil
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
