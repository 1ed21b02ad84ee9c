import LineReading
import LogModel
import LogQL
import LogScan

extension WantedErrors {
    private static let fragments = LineFactors.any(
        ErrorWords.fragments.map { .needle(LineNeedle(Array($0.utf8))) })

    private static let failures = Failures(
        metadataNames: FailureCues.attributeNames, mayFailByLine: { FailureCues.mayFail(line: $0) },
        mayFailByValue: { FailureCues.mayFail(value: $0) })

    /// Returns nil unless the stage `errors` tests the rows as they are stored.
    init?(_ plan: PipelinePlan) {
        let stages = plan.query.stages
        let leading = stages.prefix { $0.onlyFilters }
        guard leading.contains(.errors) else { return nil }
        self.init(harmlessLevels: ErrorLevels.never, words: Self.fragments, failures: Self.failures)
        if case .search(let search) = Stage.errors {
            searched = plan.filters.first { $0.text == search.description }?.predicate.searchedText
        }
        let rest = stages[leading.endIndex...]
        guard let made = rest.first?.errorLabels else { return }
        for case .labelFilter(.string(let matcher)) in rest.dropFirst().prefix(while: \.onlyFilters)
        where matcher.operation == .equal && made.contains(matcher.name) {
            if matcher.name == ErrorLabel.fingerprint { fingerprint = matcher.value }
            if matcher.name == ErrorLabel.variant { variant = UInt64(matcher.value, radix: 16) }
        }
    }
}

extension Stage {
    /// Whether it changes no row, and tests each on its own.
    fileprivate var onlyFilters: Bool {
        switch self {
        case .lineFilter, .search, .headline, .labelFilter(.string): true
        default: false
        }
    }
}
