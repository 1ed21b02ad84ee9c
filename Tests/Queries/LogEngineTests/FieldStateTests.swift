import LogModel
import LogQL
import LogScan
import TestSupport
import Testing

@testable import LogEngine

@Suite struct FieldStateTests {
    @Test
    func
        `approximate percentiles are within 1 %, bounded in memory, and independent of the workers`()
        throws
    {
        var random = SeededRandom(seed: 1)
        var exact = Distribution()
        var parts = [Distribution(), Distribution()]
        for index in 0..<20_000 {
            let value = index % 10 == 0 ? 0 : Double(Int.random(in: -100...1000, using: &random))
            exact.add(value, times: 1)
            parts[index % 2].add(value, times: 1)
            if index % 5000 == 0 { parts[0].compact() }
        }
        var whole = exact
        var merged = parts[0]
        merged.merge(parts[1])
        whole.compact()
        merged.compact()
        #expect(whole.heapBytes < exact.heapBytes / 3)
        for rank in [0, 0.01, 0.12, 0.5, 0.95, 0.999, 1] {
            let context = QueryContext(
                MemorySnapshot([], rowsPerUnit: 1), limits: QueryLimits(), passes: [],
                parallelism: 1)
            let expected = try #require(exact.value(of: .quantile(rank), context))
            #expect(context.statistics.warnings.isEmpty)
            let found = try #require(whole.value(of: .quantile(rank), context))
            #expect(context.statistics.warnings.count == 1)
            #expect(abs(found - expected) <= abs(expected) * 0.0101)
            #expect(merged.value(of: .quantile(rank), context) == found)
        }
    }

    @Test(arguments: [
        "", "-", "0", "-1e-230", "1.7e308", "0s", "-1ns", "2562047h", "-2562047h", "0B", "1B",
        "15EiB",
        "0 s", "-9223372036 s",
    ])
    func `a sample keeps the kind and the number of its value`(text: String) {
        let value = Array(text.utf8).withUnsafeBytes { MeasuredValue(reading: $0) }
        let decoded = MeasuredValue(sample: value.sample)
        #expect(decoded.kind == value.kind && decoded.number == value.number)
    }
}
