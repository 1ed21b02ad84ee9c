import LogModel
import TestSupport
import Testing

@testable import LogStorage
@testable import TenantData

/// An erasure runs under the budget and in the turn of a merge.
@Suite struct ErasureBudgetTests {
    private let pool = MemoryPool(limit: 2 << 30)
    private let simulation: SimulatedStore

    init() async throws {
        var options = SimulatedStore.options
        options.maintenanceMemory = pool
        simulation = try SimulatedStore(options: options)
        try await simulation.push((0..<12).map { ($0, $0 % 2 == 0 ? "secret" : "public") })
        try await simulation.flush()
    }

    /// - Parameter isStopping: also called before each block.
    private func erase(isStopping: () -> Bool) throws -> SegmentRewriting.Outcome? {
        let erasure = simulation.store.erasure
        let segment = try #require(erasure.segments(tenant: "t", in: .all).first)
        let tombstone = try DeleteRequests.tombstone(#"{s="a"} |~ "s.cret""#, .min, .max)
        return try erasure.rewriting(segment: segment, tenant: "t")?.erase([tombstone], isStopping: isStopping)
    }

    @Test func `its memory is counted in the maintenance pool while it runs`() throws {
        var counted: [Int] = []
        let outcome = try erase {
            counted.append(pool.usedBytes)
            return false
        }
        #expect(outcome != nil && counted.count == 3 && counted.allSatisfy { $0 > 0 } && pool.usedBytes == 0)
        #expect(try simulation.lines() == Array(repeating: "public", count: 6))
    }

    @Test func `it does not start beside a merge, and a shutdown ends its wait`() throws {
        let outcome = try simulation.store.merger.budgets.run(.merge, rawBytes: 0) { () -> SegmentRewriting.Outcome? in
            let merge = Budget.current
            return try erase {
                #expect(Budget.current === merge)
                return true
            }
        }
        #expect(try outcome == nil && simulation.lines().count == 12)
        #expect(try erase { false } != nil && simulation.lines().count == 6)
    }

    @Test(arguments: 1...3) func `one that runs out of time changes nothing`(block: Int) throws {
        var blocks = 0
        #expect(throws: (any Error).self) {
            try erase {
                blocks += 1
                if blocks == block { Budget.current?.stop(.timedOut) }
                return false
            }
        }
        #expect(try simulation.lines().count == 12 && simulation.storedObjects == simulation.namedObjects && pool.usedBytes == 0)
    }
}
