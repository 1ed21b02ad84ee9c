import LogCatalog
import LogHead
import LogModel
import LogRetention
import LogSegments
import LogWAL
import ObjectStores

/// The difference between a catalog and its store, and the change that repairs it.
public struct Reconciliation {
    public var change = CatalogChange()
    /// Named by the catalog and not in the store. They stay named, so that queries fail instead of omitting them.
    public var missing = SegmentIndex()
    /// Corrupt objects that the catalog does not know, with the error.
    public var unidentified: [UInt64: String] = [:]
    /// Unknown objects that may hold erased lines.
    public var undecided: Set<UInt64> = []
    var undecidedSegments: [SegmentRecord] = []
    /// Retired objects that are needed, or are not the ones that were retired. They are judged like unknown ones.
    var spared: Set<UInt64> = []
    /// Retired objects that could not be read. They stay retired, and delay nothing but their deletion.
    var unexamined: Set<UInt64> = []
    /// The highest segment id that any object has or refers to, or that is reserved or retired.
    public var highestID: UInt64 = 0
    /// The highest WAL position that an adopted segment records.
    var highestWAL: UInt64 = 0
    /// The highest one that an adopted merge or rewrite records. Only that proves a commit: a flush may have been interrupted.
    public internal(set) var committedWAL: UInt64 = 0

    /// Advances a single node's flushed WAL position to that of the adopted segments, so that no file number is used again.
    ///
    /// - Parameter limit: the position before the first WAL file that exists.
    /// - Returns: whether the catalog was behind.
    mutating func skipFlushedWAL(of catalog: CatalogState, limit: UInt64) -> Bool {
        guard min(highestWAL, limit) > catalog.flushedLog else { return false }
        change.flushedLog = min(highestWAL, limit)
        return true
    }

    /// Completes the change for a single node that is stopped.
    public mutating func planRestart(of catalog: CatalogState, directory: String) throws(StorageError) {
        planRestart(of: catalog, firstWALFile: try LogFolder.firstFile(in: directory, after: catalog.flushedLog))
    }

    public mutating func planRestart(of catalog: CatalogState, firstWALFile: UInt64?) {
        _ = skipFlushedWAL(of: catalog, limit: firstWALFile.map { $0 - 1 } ?? .max)
        change.reservingSegments = max(catalog.nextSegment, highestID + 1)
    }
}

/// Compares a store with a catalog of any kind. It only reads; its callers commit the result. All calls block.
public final class Reconciler {
    /// Which unknown objects are examined.
    public enum Scope: Sendable {
        /// Those whose writer can no longer commit them. On a single node, these have ids below the first one of the running process.
        case settled(below: UInt64)
        /// All, while no node is running. If `adoptsErased`, processed delete requests are ignored.
        case rebuild(adoptsErased: Bool)
    }

    /// The number of retired objects that are read although nothing casts doubt on the catalog.
    private static let newestRetiredMax = 256

    public let objects: any ObjectStore
    public let listing: SegmentListing
    private var verified: [UInt64: Bool] = [:]

    /// The ids of the segment objects in the store.
    public var listed: Set<UInt64> { listing.ids }

    init(_ objects: any ObjectStore, listing: SegmentListing) { (self.objects, self.listing) = (objects, listing) }

    /// Lists the store.
    ///
    /// - Parameter earlier: the catalog as read before this call; what it names had been written by then.
    public convenience init(_ objects: any ObjectStore, after earlier: CatalogState) throws(StorageError) {
        self.init(objects, listing: try SegmentListing(objects, after: earlier))
    }

    /// - Parameter catalog: as read after the listing, if other processes change it.
    public func reconcile(_ catalog: CatalogState, _ scope: Scope, now: Timestamp) throws(StorageError) -> Reconciliation {
        try reconcile(catalog, scope, heads: [], now: now)
    }

    /// - Parameters:
    ///   - heads: entries that are durable elsewhere.
    ///   - disputed: retired objects that the garbage collector has refused to delete.
    func reconcile(_ catalog: CatalogState, _ scope: Scope, heads: [Head], disputed: Set<UInt64> = [], now: Timestamp)
        throws(StorageError) -> Reconciliation
    {
        let unknown = unknownObjects(catalog).filter { Self.isExamined($0, catalog, scope) }
        let verdicts = examineRetired(catalog, scope, disputed: disputed, mayBeBehind: !unknown.isEmpty)
        let spared = Set(verdicts.filter { $0.value == .spared }.keys)
        let withdrawn = catalog.lifecycle.retired.values.filter { spared.contains($0.object) }.map(\.segment)
        var corrected = catalog
        for segment in withdrawn { corrected.lifecycle.retired[segment] = nil }
        var result = try judge(unknown.union(spared), corrected, scope, heads: heads, now: now)
        let retiredAgain = result.change.lifecycle.retiring
        result.change.lifecycle.deletedSegments = Set(withdrawn).subtracting(retiredAgain.map(\.segment)).sorted()
        result.spared = spared.subtracting(retiredAgain.map(\.object))
        result.unexamined = Set(verdicts.filter { $0.value == .unreadable }.keys)
        result.highestID = max(result.highestID, listing.highestReserved, catalog.lifecycle.retired.keys.max() ?? 0)
        return result
    }

    private enum Verdict { case condemned, spared, unreadable }

    /// Compares retired objects with their retirements.
    ///
    /// It reads only those that queries may lack, which keeps a start on a bucket short. The garbage collector reads every one.
    private func examineRetired(_ catalog: CatalogState, _ scope: Scope, disputed: Set<UInt64>, mayBeBehind: Bool) -> [UInt64: Verdict] {
        let missing = missing(catalog)
        let isInDoubt = mayBeBehind || !missing.isEmpty
        let dead = catalog.lifecycle.deadObjects(in: catalog.segments).filter { listed.contains($0.key) }
        // Earlier releases could use the last names of a single node's catalog again.
        let newest = Set(dead.keys.sorted().suffix(Self.newestRetiredMax).filter { Self.mayHaveBeenAdopted($0, catalog, scope) })
        let suspects = dead.filter { object, retirements in
            let isOfWholeObject = retirements.contains { $0.extent == nil }
            return isInDoubt || isOfWholeObject || newest.contains(object) || disputed.contains(object)
        }
        let verdicts = OwnThread.map(Array(suspects), threads: 16) { [objects] id, retirements -> (UInt64, Verdict) in
            let restored = Self.mayHaveBeenAdopted(id, catalog, scope) ? catalog : nil
            do {
                let object = try RetiredObject(id, retirements: retirements, missing: missing, objects: objects)
                return (id, try object?.isCondemned(restored: restored) == false ? .spared : .condemned)
            } catch { return (id, .unreadable) }
        }
        return Dictionary(uniqueKeysWithValues: verdicts)
    }

    /// Returns whether a process with another catalog may have examined an object. A single node starts with any catalog that is put
    /// back; a cluster needs a rebuild.
    private static func mayHaveBeenAdopted(_ object: UInt64, _ catalog: CatalogState, _ scope: Scope) -> Bool {
        guard case .settled(let limit) = scope else { return true }
        return catalog.nextNode == 0 && object < limit
    }

    /// Decides about objects that the catalog does not know.
    private func judge(_ ids: Set<UInt64>, _ catalog: CatalogState, _ scope: Scope, heads: [Head], now: Timestamp)
        throws(StorageError) -> Reconciliation
    {
        let read = try StoredObject.read(ids, from: objects)
        let misplaced = misplacedObjects(among: read, catalog)
        var unknown = read.filter { $0.damage == nil && misplaced[$0.id] == nil }.flatMap(\.segments)
        if case .rebuild = scope { unknown += try unknownSegments(ofKnownObjects: catalog) }
        let missing = missing(catalog)
        var evidence = Inventory.Evidence(catalog: catalog, missing: unknown.isEmpty ? [] : Set(missing.map(\.id)))
        evidence.successors = try successors(of: unknown, catalog, scope)
        evidence.mayPredate = { Self.mayPredate(catalog, $0, scope) }
        evidence.isIntact = isIntact
        evidence.isInWAL = { [objects] in try HeadComparison(heads, objects: objects).containsEntries(of: $0) }
        let inventory: Inventory
        do { inventory = try Inventory(of: unknown, evidence) } catch { throw StorageError(wrapping: error) }

        var result = Reconciliation(change: CatalogChange(adding: inventory.adopted.map(\.record).sorted { $0.id < $1.id }))
        result.change.retire(inventory.superseded, .replaced, at: now)
        // An unknown segment may have missed an erasure, and a replaced one can be reinstated.
        let erased = catalog.erasedExtents
        result.change.lifecycle.retiring += inventory.redundant.map { record in
            Retirement(record, erased.contains(where: record.extent.overlaps) ? .erased : .replaced, at: now)
        }
        result.change.restartErasures(of: catalog)
        result.change.basedOn = catalog.number
        let removed = Set(result.change.removing)
        result.missing = missing.subset { !removed.contains($0.id) }
        for object in read {
            // A broken upload leaves an empty object on some stores. Only a catalog that may lack its commit cannot tell that from damage.
            if object.isEmpty && Self.wasNeverCommitted(object.id, catalog, scope) {
                let retirement = Retirement(object: object.id, .abandoned, at: now)
                result.change.lifecycle.retiring.append(retirement.identified(by: ObjectChecksum(size: 0, crc: 0)))
                continue
            }
            result.unidentified[object.id] = object.damage ?? misplaced[object.id]
            if object.isEmpty && !catalog.sought.contains(object.id) { result.change.seeking.append(object.id) }
        }
        result.undecided = inventory.undecided
        result.undecidedSegments = unknown.map(\.record).filter { inventory.undecided.contains($0.objectID) }
        result.highestID = ((read.flatMap(\.segments) + unknown).map { max($0.record.id, $0.ancestors.max() ?? 0) } + listed).max() ?? 0
        result.highestWAL = inventory.adopted.compactMap(\.origin?.log).max() ?? 0
        result.committedWAL = inventory.adopted.filter { !$0.parts.isEmpty }.compactMap(\.origin?.log).max() ?? 0
        return result
    }

    /// Returns, with the error, the shared objects whose segments would take the ids of others: those follow from an object's name.
    private func misplacedObjects(among read: [StoredObject], _ catalog: CatalogState) -> [UInt64: String] {
        if read.isEmpty { return [:] }
        var errors: [UInt64: String] = [:]
        for object in read where object.damage == nil {
            guard
                let id = object.segments.map(\.record.id).first(where: {
                    catalog.segments.contains(id: $0) || ($0 != object.id && listed.contains($0))
                })
            else { continue }
            let name = SegmentRecord.objectName(object.id)
            errors[object.id] = "\(name) conflicts with segment \(id), so one of them is under the wrong name: restore its original name"
        }
        return errors
    }

    public var isEmpty: Bool { listed.isEmpty }

    /// Returns whether the store has a segment as the catalog describes it. Names alone prove nothing: every store starts at the same ids.
    public func recognizes(_ catalog: CatalogState) throws(StorageError) -> Bool {
        let present = catalog.objects.filter { listed.contains($0.objectID) }.suffix(16)
        return try StoredObject.read(present.map(\.objectID), from: objects).flatMap(\.segments).contains { stored in
            present.contains(where: stored.record.describesSameEntries)
        }
    }

    public func missing(_ catalog: CatalogState) -> SegmentIndex {
        catalog.segments.subset { !listed.contains($0.objectID) && listing.earlier.contains(id: $0.id) }
    }

    public func unknownObjects(_ catalog: CatalogState) -> Set<UInt64> {
        listed.subtracting(catalog.segments.lazy.map(\.objectID)).subtracting(catalog.lifecycle.retired.values.lazy.map(\.object))
    }

    /// A journal with a gap may have the merge of one segment, but not the flush that added the others of its object.
    private func unknownSegments(ofKnownObjects catalog: CatalogState) throws(StorageError) -> [StoredSegment] {
        let retired = catalog.lifecycle.retired
        let partlyNamed = Dictionary(grouping: catalog.segments, by: \.objectID).filter { _, records in
            records.reduce(0) { $0 + $1.storedBytes } < records[0].objectBytes
        }
        // A retirement without an extent is of a whole object.
        let candidates = Set(partlyNamed.keys).union(retired.values.map(\.object)).intersection(listed)
            .subtracting(retired.values.filter { $0.extent == nil }.map(\.object))
        let named = Set(catalog.segments.map(\.id))
        return try StoredObject.read(candidates, from: objects).flatMap(\.segments).filter {
            !named.contains($0.record.id) && retired[$0.record.id] == nil
        }
    }

    private static func isExamined(_ object: UInt64, _ catalog: CatalogState, _ scope: Scope) -> Bool {
        guard case .settled(let limit) = scope else { return true }
        if catalog.nextNode == 0 { return object < limit }
        // A node of an older release may be about to delete the object, without a record in the catalog.
        return catalog.format >= .lifecycle && catalog.hasEnded(OtherServer.node(ofSegment: object))
    }

    private static func wasNeverCommitted(_ object: UInt64, _ catalog: CatalogState, _ scope: Scope) -> Bool {
        guard case .settled = scope, !catalog.sought.contains(object) else { return false }
        return catalog.nextNode > 0 || object < catalog.nextSegment
    }

    private static func mayPredate(_ catalog: CatalogState, _ segment: StoredSegment, _ scope: Scope) -> Bool {
        let id = segment.record.id
        if case .rebuild(adoptsErased: true) = scope { return true }
        if catalog.sought.contains(id) { return true }
        if catalog.nextNode > 0 { return !catalog.hasEnded(OtherServer.node(ofSegment: id)) }
        return id >= catalog.nextSegment || segment.origin?.log ?? 0 > catalog.flushedLog
    }

    /// Reads the named segments that may have replaced an unknown one; for a rebuild, all that have replaced any.
    private func successors(of unknown: [StoredSegment], _ catalog: CatalogState, _ scope: Scope) throws(StorageError) -> [StoredSegment] {
        if case .settled = scope, unknown.isEmpty { return [] }
        let byTenant = Dictionary(grouping: unknown.map(\.record), by: \.tenant)
        let candidates = catalog.segments.filter { named in
            if named.isFlushed { return false }
            if case .rebuild = scope { return true }
            let days = UTCDay.number(named.firstTime)...UTCDay.number(max(named.firstTime, named.lastTime))
            return byTenant[named.tenant]?.contains { $0.extent.overlaps(named.extent) || days ~= UTCDay.number($0.firstTime) } == true
        }
        let records = Set(candidates)
        return try StoredObject.read(Set(candidates.map(\.objectID)), from: objects).flatMap(\.segments).filter {
            records.contains($0.record)
        }
    }

    private func isIntact(_ record: SegmentRecord) throws -> Bool {
        let result = try verified[record.id] ?? DeepCheck(objects: objects).isIntact([record])
        verified[record.id] = result
        return result
    }
}

extension CatalogState {
    /// The extents of the processed delete requests.
    var erasedExtents: [Extent] { deletes.filter { $0.state == .processed }.map(\.extent) }

    /// Returns whether the catalog has recorded the end of a node, and therefore all of its commits.
    public func hasEnded(_ number: UInt64) -> Bool {
        number < nextNode && (number != node || node == 0) && !others.contains { $0.node == number && !$0.isFenced }
    }
}

extension CatalogChange {
    /// Alters the unprocessed delete requests that overlap an added segment, so that a pass that has not examined it starts again.
    public mutating func restartErasures(of catalog: CatalogState) {
        for var request in catalog.deletes
        where request.state == .received && adding.contains(where: { $0.extent.overlaps(request.extent) }) {
            request.created = request.created.saturatingAdd(1)
            puttingDeletes.removeAll { $0.id == request.id }
            puttingDeletes.append(request)
        }
    }

    /// Postpones what an old catalog would delete: it may lack a longer retention period, or the cancellation of a delete request.
    public mutating func restartGracePeriods(of catalog: CatalogState, now: Timestamp) {
        if catalog.lifecycle.retention != nil { lifecycle.retention = RetentionHistory.unknownText }
        for var request in catalog.deletes where request.state == .received {
            request.created = now
            puttingDeletes.removeAll { $0.id == request.id }
            puttingDeletes.append(request)
        }
    }
}
