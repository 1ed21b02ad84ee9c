import Glibc
import LogModel

/// The tests for facts that have become more frequent.
extension Baseline {
    /// Minimum factors of the odds: against other lines, against an earlier time, and against a baseline without its incidents.
    private static let contrastMin = 1.5
    private static let growthMin = 2.0
    private static let trimmedGrowthMin = 4.0
    /// A share also grows when other lines cease, so the rate must grow by this factor too.
    private static let rateGrowthMin = 1.5
    /// Smaller differences matter only for errors and warnings.
    private static let shareMin = 0.01
    /// Trying several parts of the baseline counts as so many more tests.
    private static let trimmedTests = 20.0
    private static let trimmedErrorTests = 5.0
    /// The statistic that a slice needs to be left out as an incident.
    private static let incidentStatisticMin = 10.0
    /// An excess that is spread over so many bins is no single request or retry loop.
    private static let sustainedBinsMin = 4.0
    /// With so many observations, the baseline knows a fact's clustering up to the factor.
    private static let knownObservationsMin = 50.0
    private static let knownClusteringFactor = 4.0
    /// The chance that a quiet range has a finding about a new error, and about a new warning.
    private static let newErrorRate = 0.1
    private static let newWarningRate = 0.02
    /// The minimum chance that a rare error repeats after an event: errors come in clumps.
    private static let repetitionMin = 0.25
    /// One event is evidence only against a baseline of so many lines.
    private static let singleEventBaseMin = 1000.0
    /// A clump is over within so many bins.
    private static let clumpBinsMax = 8
    /// The events of one failure that is retried.
    private static let attemptsMax = 5
    /// A clump is routine if it has at most this many times the lines of the baseline's earlier ones.
    private static let routineFactor = 3.0
    /// Error rates wander by up to this factor, so that a smaller rise needs more evidence.
    private static let errorDriftMax = 4.0
    /// A burst is a bin with this many times the lines of the baseline's highest, and with this many observations more.
    private static let burstFactor = 3.0
    private static let burstExcessMin = 30.0
    private static let burstEventsMin = 3

    /// Tests whether a fact is new or more frequent.
    public func growth(of tally: FactTally, severity: Severity, in family: FactFamily) -> Finding? {
        guard tally.count > 0 else { return nil }
        if severity != .normal, var finding = novelty(of: tally, severity: severity, in: family) {
            if increase(of: tally, against: slices, in: family)?.isMarginal == false { finding.isMarginal = false }
            // Where rare errors are usual, one more failure with its retries is too.
            let isOneFailure = isClump(tally) && tally.times.events <= Self.attemptsMax
            if isOneFailure && family.rarePatterns > 0 && severity != .fatal { finding.isMarginal = true }
            return finding
        }
        guard severity != .normal || share(of: tally).value >= Self.shareMin && !family.isUsualChurn(tally, self) else { return nil }
        let findings = references(for: tally, severity: severity).compactMap { increase(of: tally, against: $0, in: family) }
        var finding = findings.first { $0.novelty != .familiar } ?? findings.first
        finding?.isMarginal = findings.allSatisfy(\.isMarginal)
        return finding
    }

    /// The whole baseline, and then parts of it: the same incident may have happened before, or have begun earlier.
    private func references(for tally: FactTally, severity: Severity) -> [[Int]] {
        guard comparesTimes, tally.baseCount > 0 else { return [slices] }
        let byShare = slices.sorted { share(of: tally, in: [$0]).value < share(of: tally, in: [$1]).value }
        let droppedMax = slices.count * (severity == .normal ? 2 : 3) / FactTally.sliceCount
        let withoutHighest = (0..<droppedMax).map { Array(byShare.dropLast($0 + 1)) }
        let withoutLatest = stride(from: slices.count - 1, through: 3, by: -1).map { Array(slices.prefix($0)) }
        return [slices] + withoutHighest + withoutLatest
    }

    private func increase(of tally: FactTally, against part: [Int], in family: FactFamily) -> Finding? {
        let isWhole = part.count == slices.count
        let now = share(of: tally).value
        let base = share(of: tally, in: part)
        let growthMin = !comparesTimes ? Self.contrastMin : isWhole ? Self.growthMin : Self.trimmedGrowthMin
        guard now * (1 - base.value) > growthMin * base.value * (1 - now) else { return nil }
        guard family.severity != .normal || now - base.value >= Self.shareMin else { return nil }
        guard !comparesTimes || tally.count >= Self.rateGrowthMin * base.count / Double(part.count) * slicesInWindow else { return nil }

        let baseClustering = clustering(of: tally, in: part)
        var ownClustering = clustering(of: tally)
        // The onset of an incident also makes the bins differ. These two limits keep it from being taken for noise.
        if base.count / baseClustering >= Self.knownObservationsMin && isSustained(tally, above: base.value) {
            ownClustering = min(ownClustering, Self.knownClusteringFactor * baseClustering)
        }
        if family.severity >= .error && isWhole { ownClustering = min(ownClustering, tally.count / Double(max(1, tally.times.events))) }
        let surprise = surprise(of: tally, against: part, clustering: max(baseClustering, ownClustering))
        let moreTests = isWhole ? 1 : family.severity >= .error ? Self.trimmedErrorTests : Self.trimmedTests
        guard surprise >= family.threshold + log(moreTests) else { return nil }

        let dispersion = baseClustering + tally.baseSampling - 1
        let othersAreIncidents = slices.filter { !part.contains($0) }.allSatisfy { slice in
            let own = share(of: tally, in: [slice])
            let statistic = Evidence.statistic(own, dispersion: dispersion, against: base, dispersion: dispersion)
            return own.value > base.value && (base.count == 0 || statistic >= Self.incidentStatisticMin)
        }
        guard othersAreIncidents else { return nil }
        // One heavy user or job makes ordinary lines more frequent for a moment. Errors, and warnings that go on, need less evidence.
        let isLasting = isSustained(tally, above: base.value)
        let isCertain = surprise >= family.clearThreshold + log(moreTests)
        let earlierCount = isWhole ? 0 : tally.baseCount - base.count
        // A job that fails on every run, or a connection that is reset now and then.
        let isRoutine = isClump(tally) && hasRecurred(tally) && tally.count <= Self.routineFactor * earlierCount
        let isClear =
            switch family.severity {
            case .normal: isCertain && (isLasting || isBurst(all))
            case .warning: isCertain || isLasting
            case .error, .fatal: isCertain || now >= Self.errorDriftMax * base.value
            }
        let isNew = comparesTimes && tally.baseCount == 0
        return Finding(
            change: isNew ? .new : isBurst(tally) ? .burst : .increase, expected: base.value * all.count, surprise: surprise,
            score: Evidence.information(now, against: base),
            novelty: isNew ? .new : comparesTimes && base.count == 0 ? .recurring : .familiar,
            earlierCount: earlierCount, isMarginal: comparesTimes && (isRoutine || !isClear))
    }

    /// Whether the baseline has it more than once. A single incident may span two neighboring slices.
    private func hasRecurred(_ tally: FactTally) -> Bool {
        let occupied = slices.filter { tally.slices[$0].lines > 0 }
        return (occupied.max() ?? 0) - (occupied.min() ?? 0) > 1
    }

    /// Whether all its lines are close together, and it has ended.
    private func isClump(_ tally: FactTally) -> Bool {
        guard let first = tally.bins.firstIndex(where: { $0 > 0 }), let last = tally.bins.lastIndex(where: { $0 > 0 }) else { return false }
        return last - first < Self.clumpBinsMax && all.bins[(last + 1)...].count { $0 > 0 } > 1
    }

    private func isSustained(_ tally: FactTally, above usualShare: Double) -> Bool {
        let excesses = zip(tally.bins, all.bins).map { max(0, $0 - usualShare * $1) }
        let sum = excesses.reduce(0, +)
        return sum * sum >= Self.sustainedBinsMin * excesses.reduce(0) { $0 + $1 * $1 }
    }

    /// Tests an error or warning that the baseline lacks, or has only in its last slice.
    ///
    /// Every range has some errors that were never seen before. The number of rare patterns in the baseline predicts how many (the
    /// Good-Turing estimate), and so how many events a new one needs.
    private func novelty(of tally: FactTally, severity: Severity, in family: FactFamily) -> Finding? {
        guard comparesTimes, let last = slices.last, tally.baseCount <= tally.slices[last].lines else { return nil }
        let hasBegunEarlier = tally.baseCount > 0
        let emptySlices = Double(slices.count - (hasBegunEarlier ? 1 : 0))
        let events = Double(tally.times.events - (hasBegunEarlier ? 1 : 0))
        guard emptySlices > 0, events >= (hasBegunEarlier ? 2 : 1), 2 * tally.count >= tally.baseCount else { return nil }
        if events == 1 && (all.baseCount < Self.singleEventBaseMin || tally.count < 2 && severity != .fatal) { return nil }
        // How many times more of the baseline than of the compared range was read.
        let exposure = emptySlices / slicesInWindow * tally.sampling / tally.baseSampling
        let repetition = max(Self.repetitionMin, 1 / (1 + exposure))
        let expectedPatterns = (Double(family.rarePatterns) + 0.5) / exposure * pow(repetition, events - 1)
        let errorRate = severity >= .error ? Self.newErrorRate : Self.newWarningRate
        guard expectedPatterns <= errorRate else { return nil }
        let isClear = severity == .fatal || expectedPatterns <= errorRate / FactFamily.clearFactor || isSustained(tally, above: 0)
        return Finding(
            change: hasBegunEarlier ? .increase : .new, expected: 0, surprise: events * log1p(exposure),
            score: Evidence.information(share(of: tally).value, against: Evidence.Share(count: 0, total: all.baseCount)), novelty: .new,
            earlierCount: tally.baseCount, isMarginal: !isClear)
    }

    /// Tests whether a version is one that the baseline lacks. A rollback makes it too brief for the other tests.
    public func deployment(of tally: FactTally) -> Finding? {
        guard comparesTimes, tally.baseCount == 0, tally.times.events >= Self.burstEventsMin else { return nil }
        let score = Evidence.information(share(of: tally).value, against: Evidence.Share(count: 0, total: all.baseCount))
        return Finding(change: .new, expected: 0, score: score, novelty: .new, isMarginal: true)
    }

    /// Tests whether a fact floods a moment, although its share of the whole range may be as usual.
    ///
    /// Among many facts, one always has its highest bin in the compared range. So an ordinary fact must cause a burst of all lines.
    public func burst(of tally: FactTally, severity: Severity) -> Finding? {
        guard tally.times.events >= Self.burstEventsMin, isBurst(tally), let peak = tally.bins.max(),
            let bin = tally.bins.firstIndex(of: peak)
        else { return nil }
        guard severity >= .error || isBurst(all) && all.bins[bin] == all.bins.max() && 2 * peak >= all.bins[bin] else { return nil }
        let now = peak / all.bins[bin]
        let base = share(of: tally, in: slices)
        guard now * (1 - base.value) > Self.growthMin * base.value * (1 - now) else { return nil }
        return Finding(
            change: .burst, expected: base.value * all.count, surprise: Double(min(tally.times.events, Self.burstEventsMin)),
            score: Evidence.information(now, against: base) / Double(FactTally.binCount))
    }

    func isBurst(_ tally: FactTally) -> Bool {
        guard comparesTimes, slices.count > 2, let peak = tally.bins.max() else { return false }
        // The busiest moment of a much shorter baseline says little.
        guard slicesInWindow <= 2 * Double(FactTally.sliceCount) else { return false }
        let binRatio = slicesInWindow * Double(binsInSlice) / Double(FactTally.binCount)
        let highest = tally.slices.reduce(0) { max($0, $1.peak) } * max(1, binRatio)
        return peak >= Self.burstFactor * max(highest, tally.count / Double(FactTally.binCount))
            && peak - highest >= Self.burstExcessMin * max(tally.sampling, tally.baseSampling)
    }
}
