/// The size of the largest change that a slice of the baseline shows against the other slices: an empirical null distribution.
///
/// With long-tailed traffic, one heavy user or job inflates some fact in every slice, but each time another. No single fact's dispersion
/// shows that.
public struct UsualSwing: Sendable {
    /// A change must exceed the second largest swing by this factor. The largest may be an earlier incident.
    private static let factor = 3.0

    private var bySlice = [Double](repeating: 0, count: FactTally.sliceCount)

    public init() {}

    /// Facts that come and go are left to their ``FactFamily``.
    public mutating func add(_ tally: FactTally, _ baseline: Baseline) {
        guard baseline.comparesTimes, !baseline.isTransient(tally) else { return }
        let present = baseline.share(of: tally).value
        for slice in baseline.slices {
            let own = Evidence.Share(count: tally.slices[slice].lines, total: baseline.all.slices[slice].lines)
            let others = Evidence.Share(count: tally.baseCount - own.count, total: baseline.all.baseCount - own.total)
            // A swing that has not faded may be the beginning of the change itself.
            guard others.total > 0, own.value > others.value, own.value > 2 * present - others.value else { continue }
            bySlice[slice] = max(bySlice[slice], Evidence.information(own.value, against: others))
        }
    }

    public func explains(_ finding: Finding) -> Bool { finding.score <= Self.factor * bySlice.sorted()[bySlice.count - 2] }
}
