import LineReading
import LogScan
import Testing

@Test func `a summary has a code for each kind and result of an outcome`() {
    #expect(Outcome.Kind.allCases.map(\.rawValue) == Array(0..<OutcomeSummary.Key.kindCount))
    #expect(Outcome.Result.allCases.map(\.rawValue) == Array(0..<OutcomeSummary.Key.resultCount))
}
