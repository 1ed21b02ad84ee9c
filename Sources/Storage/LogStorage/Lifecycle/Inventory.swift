import LogCatalog
import LogModel
import LogSegments

/// Decides what becomes of the segments that a catalog does not know. A segment is adopted unless there is evidence that its entries are
/// stored elsewhere; queries and merges remove exact duplicates, so adopting too much is safe.
struct Inventory {
    struct Evidence {
        var catalog: CatalogState
        /// Named by the catalog, but not in the store.
        var missing: Set<UInt64> = []
        /// Named segments that may have replaced others.
        var successors: [StoredSegment] = []
        /// Whether the catalog may predate a segment. If so, none of its processed delete requests applies to it.
        var mayPredate: (StoredSegment) -> Bool = { _ in false }
        var isIntact: (SegmentRecord) throws -> Bool = { _ in true }
        var isInWAL: (SegmentRecord) throws -> Bool = { _ in false }
    }

    private(set) var adopted: [StoredSegment] = []
    /// Unknown segments whose entries are elsewhere.
    private(set) var redundant: [SegmentRecord] = []
    /// Named segments that others have replaced.
    private(set) var superseded: [SegmentRecord] = []
    /// Objects that may hold erased lines, and may hold the only copy of others: left to the operator.
    private(set) var undecided: Set<UInt64> = []
    /// By tenant, the segments whose entries are in a segment that stays.
    private var covered: [String: Set<UInt64>] = [:]

    init(of unknown: [StoredSegment], _ evidence: Evidence) throws {
        // A segment has more ancestors than any of its parts, so it is decided before them.
        let sorted = unknown.map { ($0.ancestors.count, $0) }.sorted { ($0.0, $0.1.record.id) > ($1.0, $1.1.record.id) }.map(\.1)
        var count: Int
        repeat {
            count = undecided.count
            try decide(sorted.filter { !undecided.contains($0.record.objectID) }, evidence)
        } while undecided.count > count
        superseded = covered.isEmpty ? [] : evidence.catalog.segments.filter { covered[$0.tenant]?.contains($0.id) == true }
    }

    private mutating func decide(_ unknown: [StoredSegment], _ evidence: Evidence) throws {
        (adopted, redundant, covered) = ([], [], [:])
        if unknown.isEmpty && evidence.successors.isEmpty { return }
        let named = Set(evidence.catalog.segments.map(\.id)).subtracting(evidence.missing)
        let present = named.union(unknown.map(\.record.id))
        let erased = evidence.catalog.erasedExtents
        for successor in evidence.successors { try cover(with: successor, present: present, evidence) }
        for segment in unknown {
            let (record, parts) = (segment.record, segment.parts)
            let isCovered = { [covered = covered[record.tenant] ?? []] (id: UInt64) in covered.contains(id) }
            let lostRace = parts.contains(where: isCovered) && parts.allSatisfy { isCovered($0) || named.contains($0) }
            // Its writer may have died before it could verify it.
            let isFailedRewrite =
                try !parts.isEmpty && named.isSuperset(of: parts) && !evidence.isIntact(record)
                && parts.compactMap { evidence.catalog.segments[id: $0] }.allSatisfy(evidence.isIntact)
            let isRedundant = isCovered(record.id) || lostRace || isFailedRewrite
            if try !Safeguard.adoption.isEnabled || isRedundant || (parts.isEmpty && evidence.isInWAL(record)) {
                redundant.append(record)
            } else if erased.contains(where: record.extent.overlaps) && !evidence.mayPredate(segment)
                && segment.ancestors.isDisjoint(with: evidence.missing) && (parts.isEmpty || !named.isSuperset(of: parts))
            {
                undecided.insert(record.objectID)
            } else {
                adopted.append(segment)
                try cover(with: segment, present: present, evidence)
            }
        }
    }

    /// A corrupt segment is no evidence against its ancestors: they may be the only intact copy.
    private mutating func cover(with segment: StoredSegment, present: Set<UInt64>, _ evidence: Evidence) throws {
        let ancestors = segment.ancestors
        let isTrusted = try ancestors.isDisjoint(with: present) || evidence.isIntact(segment.record)
        covered[segment.record.tenant, default: []].formUnion(isTrusted ? ancestors : ancestors.subtracting(present))
    }
}
