import LogCatalog
import Testing

@testable import LogStorage

@Suite struct SharedWorkTests {
    @Test func `work is shared by all who live, and each piece is for one`() {
        let living: [UInt64] = [3, 8, 12]
        var counts: [UInt64: Int] = [:]
        for piece in 0..<600 {
            let takers = living.filter { SharedWork(node: $0, living: living).isOurs("tenant/\(piece)") }
            #expect(takers.count == 1)
            counts[takers[0], default: 0] += 1
            // Only what the dead one had changes hands.
            if takers[0] != 8 { #expect(SharedWork(node: takers[0], living: [3, 12]).isOurs("tenant/\(piece)")) }
        }
        #expect(counts.values.allSatisfy { $0 > 120 })
        #expect(SharedWork().isOurs("alone"))
    }
}
