import LogCatalog
import LogModel
import LogSegments

/// The segments that the catalog names, those it has retired, and what maintenance knows about them.
struct SegmentSet {
    private struct Pin { weak var pin: SegmentPin? }

    private(set) var index: SegmentIndex
    private(set) var lifecycle = Lifecycle()
    var schedule: MergeSchedule
    /// Segments that maintenance could not read, and the monotonic time of the next attempt.
    private(set) var unreadable: [UInt64: (retry: Int64, isCorrupt: Bool)] = [:]
    /// The memory that a segment needs as a source of a merge, once a merge has opened it.
    var mergeMemory: [UInt64: Int] = [:]
    /// The named segments that the last reconciliation has not found in the store.
    var missing = SegmentIndex()
    /// The retired objects that it has doubted and could not read.
    var unexamined: Set<UInt64> = []
    /// Corrupt objects that the catalog does not know; nil until the store has been reconciled.
    var unidentified: Set<UInt64>?
    /// Unknown segments that may hold erased lines, and the only copy of others.
    var undecided: [SegmentRecord] = []
    /// Of each shared object with both live and removed segments, the bytes of the removed ones.
    private var deadBytes: [UInt64: Int] = [:]
    /// The objects that have lost a segment, and its error index, until the caches have been told.
    private var changedObjects: Set<String> = []
    /// By tenant, the pin of those who have come since a segment was last removed.
    private var pins: [String: Pin] = [:]
    /// By tenant and oldest first, earlier pins with the objects that were removed next. A pin holds those of later removals, too.
    private var removals: [String: [(pin: Pin, objects: [UInt64])]] = [:]

    init(_ index: SegmentIndex, now: Int64) {
        self.index = index
        schedule = MergeSchedule(index, now: now)
        for record in index { countDead(record, times: -1) }
    }

    var isReconciled: Bool { unidentified != nil }

    func days(of tenant: String) -> [SegmentIndex.Day] { index.tenants[tenant] ?? [] }

    /// The local objects of the result are not deleted while it, or one of its segments, is held.
    mutating func pinned(_ tenant: String, in objects: SegmentObjects) -> TenantSegments {
        guard let days = index.tenants[tenant] else { return TenantSegments(days: [], objects: objects) }
        let pin = pins[tenant]?.pin ?? SegmentPin()
        pins[tenant] = Pin(pin: pin)
        return TenantSegments(days: days, objects: objects, pin: pin)
    }

    /// Returns the records that were removed.
    mutating func replace(_ ids: [UInt64], with added: [SegmentRecord], now: Int64) -> [SegmentRecord] {
        let removed = index.remove(ids)
        for record in added { index.insert(record) }
        note(added: added, removed: removed, now: now)
        return removed
    }

    /// Takes over the catalog's index, whose memory it then shares.
    mutating func follow(_ new: SegmentIndex, now: Int64) -> (added: [SegmentRecord], removed: [SegmentRecord]) {
        let (added, removed) = new.changes(since: exchange(&index, with: new))
        note(added: added, removed: removed, now: now)
        return (added, removed)
    }

    private mutating func note(added: [SegmentRecord], removed: [SegmentRecord], now: Int64) {
        if !missing.isEmpty { _ = missing.remove(removed.map(\.id)) }
        for record in removed {
            (unreadable[record.id], mergeMemory[record.id]) = (nil, nil)
            changedObjects.formUnion([record.objectName] + DerivedObject.all(of: record).map(\.name))
            countDead(record, times: 1)
            schedule.changed(record, hasNewEntries: false, now: now)
        }
        for record in added {
            countDead(record, times: -1)
            schedule.changed(record, hasNewEntries: record.isFlushed, now: now)
        }
        for (tenant, records) in Dictionary(grouping: removed, by: \.tenant) {
            removals[tenant, default: []].append((pins.removeValue(forKey: tenant) ?? Pin(), records.map(\.objectID)))
        }
        if removed.isEmpty { return }
        removals = removals.mapValues { Array($0.drop { $0.pin.pin == nil }) }.filter { !$0.value.isEmpty }
    }

    private mutating func countDead(_ record: SegmentRecord, times factor: Int) {
        guard let place = record.place else { return }
        let bytes = (deadBytes[place.object] ?? (factor < 0 ? place.objectBytes : 0)) &+ factor &* record.storedBytes
        deadBytes[place.object] = bytes > 0 && bytes < place.objectBytes ? bytes : nil
    }

    mutating func follow(_ lifecycle: Lifecycle) {
        self.lifecycle = lifecycle
        undecided.removeAll { lifecycle.retired[$0.objectID] != nil }
        if unidentified?.isEmpty == false { unidentified?.subtract(lifecycle.retired.values.map(\.object)) }
    }

    mutating func takeChangedObjects() -> Set<String> { exchange(&changedObjects, with: []) }

    /// The objects of removed segments that a query may still read.
    var objectsInUse: Set<UInt64> { Set(removals.values.flatMap { $0.drop { $0.pin.pin == nil }.flatMap(\.objects) }) }

    /// The shared objects that hold both live and removed segments.
    var partlyDeadObjects: Set<UInt64> { Set(deadBytes.keys) }

    mutating func markUnreadable(_ id: UInt64, isCorrupt: Bool, now: Int64) {
        unreadable[id] = (now + (isCorrupt ? 600 : 30) * .nanosecondsPerSecond, isCorrupt)
    }

    /// Lets maintenance try again: an operator may have put an object back.
    mutating func retryUnreadable(now: Int64) {
        for (id, entry) in unreadable where entry.retry <= now {
            unreadable[id] = nil
            if let record = index[id: id] { schedule.changed(record, hasNewEntries: false, now: now) }
        }
    }

    /// The same at once, for objects that a delete request is waiting for.
    mutating func retryUnreadable(in objects: Set<UInt64>) {
        for id in unreadable.keys where index[id: id].map({ objects.contains($0.objectID) }) == true { unreadable[id] = nil }
    }
}
