import LogCatalog
import Testing

@testable import LogSegments
@testable import LogStorage

/// What a start makes of segments that the catalog does not name, and of names without a segment.
@Suite struct InventoryTests {
    private static func record(_ id: UInt64) -> SegmentRecord {
        SegmentRecord(
            id: id, tenant: "t", order: id, level: 0, firstTime: 0, lastTime: 1, rows: 1, streams: 1, rawBytes: 1, storedBytes: 1,
            tailOffset: 0)
    }

    /// - Parameter parts: nil for a version without an origin.
    private static func stored(_ id: UInt64, _ parts: [UInt64]? = [], older: [UInt64] = []) -> StoredSegment {
        StoredSegment(record: record(id), origin: parts.map { SegmentOrigin(order: id, level: 0, log: 1, parts: $0, older: older) })
    }

    struct Case: Sendable, CustomTestStringConvertible {
        var testDescription: String
        var named: [StoredSegment] = []
        var unknown: [StoredSegment]
        var missing: Set<UInt64> = []
        var inWAL: Set<UInt64> = []
        var corrupt: Set<UInt64> = []
        /// A processed delete request covers all segments.
        var hasErased = false
        var isCatalogOlder = false
        var adopted: [UInt64] = []
        var superseded: [UInt64] = []
        var redundant: [UInt64] = []
        var undecided: Set<UInt64> = []
    }

    private static let parts = [stored(1), stored(2)]

    static let cases: [Case] = [
        Case(testDescription: "no catalog", unknown: parts, adopted: [1, 2]),
        Case(testDescription: "no catalog, old versions", unknown: [stored(1, nil), stored(2, nil)], adopted: [1, 2]),
        Case(testDescription: "a merge next to its parts", unknown: parts + [stored(3, [1, 2])], adopted: [3], redundant: [1, 2]),
        Case(
            testDescription: "a corrupt merge next to its parts", unknown: parts + [stored(3, [1, 2])], corrupt: [3], adopted: [1, 2, 3]),
        Case(testDescription: "a corrupt merge of named parts", named: parts, unknown: [stored(3, [1, 2])], corrupt: [3], redundant: [3]),
        Case(testDescription: "parts of parts", unknown: [stored(1), stored(9, [5, 6], older: [1, 2])], adopted: [9], redundant: [1]),
        Case(
            testDescription: "an interrupted merge whose parts another merge took",
            unknown: [stored(3, [1, 2]), stored(5, [4], older: [1, 2])], adopted: [5], redundant: [3]),
        Case(testDescription: "an interrupted flush", named: [stored(1)], unknown: [stored(2)], inWAL: [2], redundant: [2]),
        Case(testDescription: "an interrupted flush and a damaged WAL", named: [stored(1)], unknown: [stored(2)], adopted: [2]),
        Case(testDescription: "an interrupted merge", named: parts, unknown: [stored(3, [1, 2])], adopted: [3], superseded: [1, 2]),
        Case(testDescription: "an interrupted erasure", named: parts, unknown: [stored(3, [1])], adopted: [3], superseded: [1]),
        Case(testDescription: "a rewrite whose source left no trace", named: [stored(2)], unknown: [stored(3, [1])], adopted: [3]),
        Case(testDescription: "parts of a named merge", named: [stored(3, [1, 2])], unknown: parts, redundant: [1, 2]),
        Case(
            testDescription: "parts of a corrupt named merge", named: [stored(3, [1, 2])], unknown: parts, corrupt: [3], adopted: [1, 2]),
        Case(testDescription: "an old segment without evidence", named: [stored(3)], unknown: [stored(1)], adopted: [1]),
        Case(
            testDescription: "a catalog from before flushes and a merge", named: parts, unknown: [stored(4, [1, 2, 3]), stored(5)],
            missing: [1, 2], adopted: [4, 5], superseded: [1, 2]),
        Case(testDescription: "a missing segment stays named", named: parts, unknown: [stored(5)], missing: [1], adopted: [5]),
        Case(testDescription: "possibly erased lines", named: [stored(3)], unknown: [stored(1)], hasErased: true, undecided: [1]),
        Case(
            testDescription: "the source of an erasure", named: [stored(3, [1])], unknown: [stored(1)], hasErased: true, redundant: [1]),
        Case(
            testDescription: "lines that are newer than the erasure", named: [stored(3)], unknown: [stored(4)], hasErased: true,
            isCatalogOlder: true, adopted: [4]),
    ]

    @Test(arguments: cases) func `an unknown segment is adopted unless there is evidence against it`(given: Case) throws {
        var catalog = CatalogState()
        catalog.segments = SegmentIndex(given.named.map(\.record))
        if given.hasErased {
            catalog.deletes = [DeleteRecord(id: "d", tenant: "t", query: "", start: 0, end: 9, created: 0, state: .processed)]
        }
        var evidence = Inventory.Evidence(catalog: catalog, missing: given.missing, successors: given.named)
        evidence.mayPredate = { _ in given.isCatalogOlder }
        evidence.isIntact = { !given.corrupt.contains($0.id) }
        evidence.isInWAL = { given.inWAL.contains($0.id) }
        for unknown in [given.unknown, given.unknown.reversed()] {
            let found = try Inventory(of: unknown, evidence)
            #expect(found.adopted.map(\.record.id).sorted() == given.adopted)
            #expect(found.superseded.map(\.id) == given.superseded)
            #expect(found.redundant.map(\.id).sorted() == given.redundant)
            #expect(found.undecided == given.undecided)
        }
    }
}
