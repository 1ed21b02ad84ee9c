import Testing

@testable import LogShipping

@Suite struct HistogramTests {
    @Test(arguments: [(2, ["2"]), (0.5, ["0.5"]), (1e30, ["1e+30"]), (.infinity, [])] as [(Double, [String])])
    func `a bucket may have any upper bound`(bound: Double, names: [String]) {
        let metrics = Metrics()
        metrics.observe("h", [], 0, buckets: [bound])
        let series = metrics.series("h_bucket")
        #expect(series.map(\.labels) == (["+Inf"] + names).map { #"{le="\#($0)"}"# })
        #expect(series.allSatisfy { $0.value == 1 })
    }
}
