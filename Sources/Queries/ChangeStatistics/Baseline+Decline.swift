import LogModel

/// The tests for facts that have ceased or declined, and for the number of all lines.
extension Baseline {
    /// A steady source has lines during this part of the baseline.
    private static let steadySpanMin = 0.4
    /// A silence lasts for this part of the compared range, and this many times the longest earlier pause.
    private static let silenceMin = 0.25
    private static let pauseFactor = 2.0
    private static let declineMin = 3.0
    /// The factor by which the number of all lines must differ from most slices.
    private static let volumeChangeMin = 2.0
    private static let volumeFamily = FactFamily(severity: .normal, size: 3, families: 10)

    /// Tests whether a steady source has stopped while others went on.
    public func silence(of tally: FactTally, in family: FactFamily) -> Finding? {
        guard let silence = silence(of: tally) else { return nil }
        let usual = share(of: tally, in: slices).value
        let lastBin = tally.bins.lastIndex { $0 > 0 } ?? -1
        let otherLines = all.bins[(lastBin + 1)...].reduce(0, +)
        guard usual < 1 else { return nil }
        let missing = min(silence.missing, otherLines * usual / (1 - usual))
        // Where it had already stopped, its absence is no noise.
        let active = slices.filter { slice in tally.slices[slice...].contains { $0.lines > 0 } }
        let dispersion = clustering(of: tally, in: active) + max(tally.sampling, tally.baseSampling) - 1
        return confirmed(silence.finding, of: tally, missing: missing, dispersion: dispersion, in: family)
    }

    /// Returns the finding before it is tested, and the lines that are missing at the usual rate.
    private func silence(of tally: FactTally) -> (finding: Finding, missing: Double)? {
        guard comparesTimes, tally.baseTimes.first < tally.baseTimes.last else { return nil }
        let span = Double(tally.baseTimes.last.saturatingSubtract(tally.baseTimes.first))
        guard span >= Self.steadySpanMin * Double(all.baseTimes.last.saturatingSubtract(all.baseTimes.first)) else { return nil }
        let length = Double(window.end.saturatingSubtract(window.start))
        let silence = tally.count > 0 ? Double(window.end.saturatingSubtract(tally.times.last)) : length
        let pause = tally.count > 0 ? silence : max(length, Double(window.end.saturatingSubtract(tally.baseTimes.last)))
        guard silence >= Self.silenceMin * length, pause > Self.pauseFactor * Double(tally.baseTimes.longestPause) else { return nil }
        let rate = tally.baseCount / span
        return (
            Finding(change: .silent, expected: rate * length, score: tally.baseCount / all.baseCount * silence / length), rate * silence
        )
    }

    private func confirmed(_ silence: Finding, of tally: FactTally, missing: Double, dispersion: Double, in family: FactFamily) -> Finding?
    {
        var finding = silence
        let statistic = Evidence.statistic(count: 0, against: tally.baseCount / dispersion, ratio: missing / tally.baseCount)
        finding.surprise = Evidence.surprise(statistic)
        finding.isMarginal = finding.surprise < family.clearThreshold
        return finding.surprise >= family.threshold ? finding : nil
    }

    /// Tests whether a fact has lost most of its lines, and other facts have not.
    public func decrease(of tally: FactTally, in family: FactFamily) -> Finding? {
        guard comparesTimes, all.count > 0 else { return nil }
        let expected = usualCount(tally)
        let now = share(of: tally).value
        let base = share(of: tally, in: slices)
        guard Self.declineMin * tally.count < expected, 2 * now < base.value else { return nil }
        let surprise = surprise(of: tally, against: slices, clustering: clustering(of: tally, in: slices))
        guard surprise >= family.threshold else { return nil }
        return Finding(
            change: .decrease, expected: expected, surprise: surprise, score: Evidence.information(now, against: base),
            isMarginal: surprise < family.clearThreshold)
    }

    /// Tests whether the number of all lines has changed.
    public func volume() -> Finding? {
        guard comparesTimes else { return nil }
        let dispersion = volumeClustering + max(all.sampling, all.baseSampling) - 1
        if let silence = silence(of: all),
            let finding = confirmed(silence.finding, of: all, missing: silence.missing, dispersion: dispersion, in: Self.volumeFamily)
        {
            return finding
        }
        let expected = usualCount(all)
        if isBurst(all) { return Finding(change: .burst, expected: expected) }
        guard slices.count > 2 else { return nil }
        let ratio = slicesInWindow / Double(slices.count)
        let statistic = Evidence.statistic(count: all.count / dispersion, against: all.baseCount / dispersion, ratio: ratio)
        guard Evidence.surprise(statistic) >= Self.volumeFamily.threshold else { return nil }
        let sorted = slices.map { all.slices[$0].lines * slicesInWindow }.sorted()
        if all.count > Self.volumeChangeMin * sorted[slices.count * 2 / 3] { return Finding(change: .increase, expected: expected) }
        return Self.volumeChangeMin * all.count < sorted[slices.count / 3] ? Finding(change: .decrease, expected: expected) : nil
    }
}
