import LogCatalog
import LogModel
import Testing

@testable import LogStorage

@Suite struct RollbackWatchTests {
    private let time = TestClock()
    private let watch: RollbackWatch

    init() {
        watch = RollbackWatch(period: 10, clock: time.clock)
        watch.start()
    }

    @Test func `a reading in each period leaves no doubt`() throws {
        for _ in 0..<5 {
            time.turn(7)
            try watch.renew { time.turn(1) }
        }
        #expect(!watch.isInDoubt(nextNode: 2))
    }

    @Test func `a period counts from the start of a reading`() throws {
        try watch.renew { time.turn(9) }
        time.turn(1)
        #expect(watch.isInDoubt(nextNode: 2))
    }

    @Test func `only a successful comparison ends the doubt after a pause`() throws {
        time.turn(10)
        try watch.renew {}
        #expect(throws: CatalogError.self) {
            try watch.compareIfDue { () throws(CatalogError) in throw .changedConcurrently }
        }
        #expect(watch.isInDoubt(nextNode: 2))
        var comparisons = 0
        for _ in 0..<2 { try watch.compareIfDue { comparisons += 1 } }
        #expect(comparisons == 1 && !watch.isInDoubt(nextNode: 2))
    }

    @Test func `a pause during a comparison needs another one`() throws {
        time.turn(10)
        try watch.compareIfDue { time.turn(10) }
        #expect(watch.isInDoubt(nextNode: 2))
    }

    @Test func `a catalog is in doubt while it lacks an announced node`() {
        watch.noteJoin(of: 3)
        watch.noteJoin(of: 2)
        #expect(watch.isInDoubt(nextNode: 3) && !watch.isInDoubt(nextNode: 4))
    }
}
