import LogCatalog
import LogModel

/// What the store holds at one moment; changed under one lock, each change leaves it whole: an entry is in exactly one place.
struct StoreState {
    /// Takes new entries.
    var active: Head
    /// Full, waiting for their flush, oldest first.
    var sealed: [Head] = []
    /// Per tenant in arrival order.
    var segments: [String: [LiveSegment]] = [:]
    var nextSegment: UInt64 = 1
    /// Tenants whose segments have changed since somebody looked what is to be merged.
    var unmerged = Set<String>()
    /// Objects that have lost one of their segments: what is in no answer any more is to leave the disk, too.
    var holed = Set<UInt64>()
    /// Which server this is, of several over one catalog.
    var node: UInt64 = 0
    /// Up to which change of the catalog the segments are known.
    var journal: UInt64 = 0
    var neighbours: [OtherServer] = []
    /// Their lines that are in no segment.
    var others: [UInt64: OtherLog] = [:]
    var work = SharedWork()
    /// When objects were looked for that nobody needs.
    var leftoversSought: Timestamp = 0
    /// Grows with each push.
    var mark: UInt64 = 0
    /// Of tenants who are asked about.
    var arrivals: [String: Arrivals] = [:]
    var metrics = StorageMetrics()
    /// Why the last flush failed; nil when it did not.
    var flushFailure: String?
    /// How long the flusher rests after a failure: longer each time in a row.
    var flushRest: Int64 = 0
    /// Log files up to this number are in segments.
    var flushedLog: UInt64 = 0
    /// Heads up to this generation are in segments.
    var flushedGeneration: UInt64 = 0
    /// Callers of `flush` and the generation they wait for.
    var flushWaiters: [(generation: UInt64, done: @Sendable (StorageError?) -> Void)] = []
    /// Who reads along, by tenant.
    var followers: [String: [BatchFeed]] = [:]
    var stopping = false
    var retention = RetentionPolicy()
    /// By segment: how many periods of its tenant had passed when it was last looked through for streams that have expired.
    var retentionSeen: [UInt64: Int] = [:]

    var allSegments: [LiveSegment] { segments.values.flatMap { $0 } }

    /// Numbers for so many new segments.
    mutating func takeSegments(_ count: Int) -> Range<UInt64> {
        defer { nextSegment += UInt64(count) }
        return nextSegment..<nextSegment + UInt64(count)
    }

    mutating func add(_ added: [LiveSegment]) {
        for segment in added {
            unmerged.insert(segment.record.tenant)
            // Mostly it is the last one.
            let behind = segments[segment.record.tenant]?.lastIndex {
                ($0.record.order, $0.record.id) < (segment.record.order, segment.record.id)
            }
            segments[segment.record.tenant, default: []].insert(segment, at: behind.map { $0 + 1 } ?? 0)
        }
    }

    /// - Parameters:
    ///   - isMerged: all that is in them is in others now.
    ///   - isOurs: whoever has taken them out of the catalog deletes their objects.
    mutating func remove(_ removed: [UInt64], isMerged: Bool = false, isOurs: Bool = true) {
        let ids = Set(removed)
        for (tenant, list) in segments where list.contains(where: { ids.contains($0.record.id) }) {
            for segment in list where ids.contains(segment.record.id) {
                if isOurs { segment.drop() }
                // What was merged is still there elsewhere: its neighbours need not move for it.
                if !isMerged, isOurs, let place = segment.record.place { holed.insert(place.object) }
            }
            let kept = list.filter { !ids.contains($0.record.id) }
            segments[tenant] = kept.isEmpty ? nil : kept
            unmerged.insert(tenant)
            if !isMerged { forgetArrivals(of: [tenant]) }
        }
        for id in removed { retentionSeen[id] = nil }
    }

    /// Finds the objects that lost a segment before a start.
    mutating func findHoles() {
        var left: [UInt64: Int] = [:]
        for place in allSegments.lazy.compactMap(\.record.place) { left[place.object] = place.objectBytes }
        for segment in allSegments { if let place = segment.record.place { left[place.object, default: 0] -= segment.record.storedBytes } }
        holed = Set(left.filter { $0.value > 0 }.keys)
    }

    /// The segments that are left in one of these objects; none: there is no such object any more.
    mutating func nextHoled() -> [LiveSegment] {
        while let object = holed.min() {
            let left = allSegments.filter { $0.record.place?.object == object }
            if !left.isEmpty { return left }
            holed.remove(object)
        }
        return []
    }
}
