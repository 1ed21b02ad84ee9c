import LogQL
import TestSupport
import Testing

@testable import LogAnalysis
@testable import LogEngine

@Suite struct NumberSummaryTests {
    @Test func `approximate percentiles are within 1 %, bounded in memory, and independent of the workers`() throws {
        var random = SeededRandom(seed: 1)
        var exact = NumberSummary()
        var whole = NumberSummary()
        var parts = [NumberSummary(), NumberSummary()]
        for index in 0..<20_000 {
            let value = index % 10 == 0 ? 0 : Double(Int.random(in: -100...1000, using: &random))
            exact.add(value, keepsSample: true)
            whole.add(value, keepsSample: true)
            whole.condenseIfMany()
            parts[index % 2].add(value, keepsSample: true)
            parts[0].condenseIfMany()
        }
        var merged = parts[0]
        merged.merge(parts[1])
        whole.condense()
        merged.condense()
        #expect(whole.isApproximate && !exact.isApproximate && whole.byteCount < exact.byteCount / 3)
        for rank in [0, 0.01, 0.12, 0.5, 0.95, 0.999, 1] {
            let expected = try #require(exact.value(of: .quantile(rank)))
            let found = try #require(whole.value(of: .quantile(rank)))
            #expect(abs(found - expected) <= abs(expected) * 0.0101)
            #expect(merged.value(of: .quantile(rank)) == found)
        }
    }
}
