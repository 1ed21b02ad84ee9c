import LogCatalog
import LogModel

/// The segments that the catalog names, those it has retired, and what maintenance knows about them.
struct SegmentSet {
    private struct Reference { weak var segment: LiveSegment? }

    /// In arrival order.
    private(set) var byTenant: [String: [LiveSegment]] = [:]
    private(set) var lifecycle = Lifecycle()
    private(set) var nextID: UInt64 = 1
    /// Tenants whose segments have changed since merges were last planned.
    var unmerged = Set<String>()
    /// Segments that maintenance could not read, and the monotonic time of the next attempt.
    private(set) var unreadable: [UInt64: (retry: Int64, isCorrupt: Bool)] = [:]
    /// The memory that a segment needs as a source of a merge, once a merge has opened it.
    var mergeMemory: [UInt64: Int] = [:]
    /// Corrupt objects that the catalog does not know; nil until the store has been reconciled.
    var unidentified: Set<UInt64>?
    /// Unknown segments that may hold erased lines, and the only copy of others.
    var undecided: [SegmentRecord] = []
    /// Removed segments, for as long as a snapshot holds them.
    private var removed: [Reference] = []

    subscript(tenant: String) -> [LiveSegment] { byTenant[tenant] ?? [] }

    var all: [LiveSegment] { byTenant.values.flatMap { $0 } }

    mutating func takeIDs(_ count: Int) -> Range<UInt64> {
        defer { nextID += UInt64(count) }
        return nextID..<nextID + UInt64(count)
    }

    mutating func skipIDs(below id: UInt64) { nextID = max(nextID, id) }

    mutating func add(_ added: [LiveSegment]) {
        for segment in added {
            let record = segment.record
            unmerged.insert(record.tenant)
            let previous = byTenant[record.tenant]?.lastIndex { ($0.record.order, $0.record.id) < (record.order, record.id) }
            byTenant[record.tenant, default: []].insert(segment, at: previous.map { $0 + 1 } ?? 0)
        }
    }

    mutating func remove(_ list: [UInt64]) -> [SegmentRecord] {
        if list.isEmpty { return [] }
        let ids = Set(list)
        var gone: [LiveSegment] = []
        for (tenant, segments) in byTenant where segments.contains(where: { ids.contains($0.record.id) }) {
            gone += segments.filter { ids.contains($0.record.id) }
            let kept = segments.filter { !ids.contains($0.record.id) }
            byTenant[tenant] = kept.isEmpty ? nil : kept
            unmerged.insert(tenant)
        }
        for id in list { (unreadable[id], mergeMemory[id]) = (nil, nil) }
        removed = removed.filter { $0.segment != nil } + gone.map { Reference(segment: $0) }
        return gone.map(\.record)
    }

    mutating func follow(_ lifecycle: Lifecycle) {
        self.lifecycle = lifecycle
        undecided.removeAll { lifecycle.retired[$0.objectID] != nil }
        if unidentified?.isEmpty == false { unidentified?.subtract(lifecycle.retired.values.map(\.object)) }
    }

    /// The objects of removed segments that a query still reads.
    var objectsInUse: Set<UInt64> { Set(removed.compactMap { $0.segment?.record.objectID }) }

    mutating func markUnreadable(_ id: UInt64, isCorrupt: Bool, now: Int64) {
        unreadable[id] = (now + (isCorrupt ? 600 : 30) * .nanosecondsPerSecond, isCorrupt)
    }

    /// Lets maintenance try again: an operator may have put an object back.
    mutating func retryUnreadable(now: Int64) {
        guard unreadable.values.contains(where: { $0.retry <= now }) else { return }
        unreadable = unreadable.filter { $0.value.retry > now }
        unmerged = Set(byTenant.keys)
    }

    /// The same at once, for objects that a delete request is waiting for.
    mutating func retryUnreadable(in objects: Set<UInt64>) {
        if unreadable.isEmpty { return }
        for segment in byTenant.values.joined() where objects.contains(segment.record.objectID) { unreadable[segment.record.id] = nil }
    }

    /// Returns the remaining segments of each shared object that also holds removed ones.
    func partlyDeadObjects() -> [UInt64: [LiveSegment]] {
        Dictionary(grouping: byTenant.values.joined().filter { $0.record.place != nil }, by: \.record.objectID).filter { _, segments in
            segments.reduce(0) { $0 + $1.record.storedBytes } < segments[0].record.objectBytes
        }
    }
}
