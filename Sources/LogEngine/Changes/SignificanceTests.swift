import Glibc
import LogModel

/// Decides whether a fact has changed by more than chance, and than it varies in the baseline anyway.
struct SignificanceTests {
    typealias Tally = FactTallies.Tally

    struct Finding {
        var change: LineChange.Direction
        /// The lines that the quiet part of the baseline predicts.
        var expected: Double
        /// For the order of the changes.
        var score: Double
    }

    /// Thresholds of the G statistic, which is about the square of a z-score: one in ten million, since there are thousands of facts, and
    /// one in 30,000 for the few patterns of errors, which four new lines reach.
    private static let evidenceMin = 28.0
    private static let errorEvidenceMin = 17.0
    /// Of the odds.
    private static let growthMin = 1.5
    /// Smaller differences matter only for errors.
    private static let shareMin = 0.01

    let tallies: FactTallies
    /// The baseline is the same query at another time, so that rates can be compared, too.
    let comparesTimes: Bool
    /// Those that have lines.
    let slices: [Int]

    private var all: Tally { tallies.all }

    init(_ tallies: FactTallies, comparesTimes: Bool) {
        (self.tallies, self.comparesTimes) = (tallies, comparesTimes)
        slices = (0..<LineFacts.slices).filter { tallies.all.slices[$0] > 0 }
    }

    /// The log-likelihood ratio that two shares differ, given how many lines are one observation on each side.
    private static func evidence(_ a: Double, of lines: Double, _ b: Double, of base: Double, dispersion: SIMD2<Double>) -> Double {
        let (counts, totals) = (SIMD2(a, b) / dispersion, SIMD2(lines, base) / dispersion)
        let share = counts.sum() / totals.sum()
        func term(_ count: Double, _ expected: Double) -> Double { count > 0 && expected > 0 ? count * log(count / expected) : 0 }
        return 2 * (0..<2).reduce(0) { $0 + term(counts[$1], totals[$1] * share) + term(totals[$1] - counts[$1], totals[$1] * (1 - share)) }
    }

    /// How much a line tells of which side it is on (Kullback and Leibler).
    private func information(_ share: Double, _ base: Double) -> Double {
        let base = min(max(base, 0.5 / (all.base + 1)), 1 - 0.5 / (all.base + 1))
        func part(_ a: Double, _ b: Double) -> Double { a > 0 ? a * log(a / b) : 0 }
        return part(share, base) + part(1 - share, 1 - base)
    }

    private static func hasGrown(_ share: Double, from base: Double) -> Bool { share * (1 - base) > growthMin * base * (1 - share) }

    /// The lines that the median slice predicts for the compared time.
    private func usualCount(_ tally: Tally) -> Double {
        slices.map { tally.slices[$0] }.sorted()[slices.count / 2] * tallies.slicesInWindow
    }

    /// Whether its share is greater than in the baseline, or in what is left of it without the slices that had the same incident.
    func increase(_ tally: Tally, isErrorPattern: Bool) -> Finding? {
        guard tally.count > 0 else { return nil }
        let dispersion = tallies.dispersion(of: tally)
        func sums(_ part: some Sequence<Int>) -> (count: Double, lines: Double) {
            part.reduce((0, 0)) { ($0.0 + tally.slices[$1], $0.1 + all.slices[$1]) }
        }
        func share(_ slice: Int) -> Double { tally.slices[slice] / all.slices[slice] }
        var quietParts = [slices[...]]
        if comparesTimes {
            // It has happened before, or it began earlier.
            let byShare = slices.sorted { share($0) < share($1) }
            quietParts += (0..<slices.count * 3 / 8).map { byShare.dropLast($0 + 1) }
            quietParts += stride(from: slices.count - 1, through: 2, by: -1).map { slices.prefix($0) }
        }
        for quiet in quietParts {
            let (count, lines) = sums(quiet)
            let (now, usual) = (tally.count / all.count, count / lines)
            guard Self.hasGrown(now, from: usual), isErrorPattern || now - usual >= Self.shareMin else { continue }
            let needed = isErrorPattern && quiet.count == slices.count ? Self.errorEvidenceMin : Self.evidenceMin
            guard Self.evidence(tally.count, of: all.count, count, of: lines, dispersion: dispersion) >= needed else { continue }
            let own = SIMD2(repeating: dispersion[1])
            let othersAreIncidents = slices.filter { !quiet.contains($0) }.allSatisfy {
                share($0) > usual && Self.evidence(tally.slices[$0], of: all.slices[$0], count, of: lines, dispersion: own) >= 10
            }
            let variance = quiet.reduce(0) { $0 + pow(share($1) - usual, 2) } / Double(max(1, quiet.count - 1))
            guard othersAreIncidents, !comparesTimes || now - usual > 4 * variance.squareRoot() else { continue }
            // A share also grows when other lines cease.
            if comparesTimes && tally.count < 1.25 * count / Double(quiet.count) * tallies.slicesInWindow { continue }
            let change: LineChange.Direction = tally.base == 0 && comparesTimes ? .new : isBurst(tally) ? .burst : .increase
            return Finding(change: change, expected: usual * all.count, score: information(now, usual))
        }
        return nil
    }

    /// Whether an error is absent from a long baseline, all of whose errors were read.
    func novelty(_ tally: Tally, linesMin: Double) -> Finding? {
        guard comparesTimes, tally.base == 0, tally.count >= linesMin, all.base >= max(1000, 4 * all.count),
            tallies.dispersion(of: tally)[1] == 1
        else { return nil }
        return Finding(change: .new, expected: 0, score: information(tally.count / all.count, 0))
    }

    private func isBurst(_ tally: Tally) -> Bool {
        guard comparesTimes, slices.count > 2 else { return false }
        let usual = slices.map { tally.peaks[$0] }.sorted()[slices.count * 2 / 3]
        return tally.peak >= 4 * max(usual, tally.count / Double(FactTallies.bins))
            && tally.peak - usual >= 30 * tallies.dispersion(of: tally).max()
    }

    /// Whether it dominates a moment, although its share of the whole time is as usual.
    func burst(_ tally: Tally) -> Finding? {
        let (share, usual) = (tally.peak / tallies.ofBins[tally.peakBin], tally.base / all.base)
        guard isBurst(tally), Self.hasGrown(share, from: usual) else { return nil }
        return Finding(change: .burst, expected: usual * all.count, score: information(share, usual) / Double(FactTallies.bins))
    }

    /// Whether a steady source has stopped, for much longer than it ever paused.
    func silence(_ tally: Tally) -> Finding? {
        let span = Double(tally.last.saturatingSubtract(tally.first))
        guard comparesTimes, tally.first < tally.last, span >= 0.4 * Double(all.last.saturatingSubtract(all.first)) else { return nil }
        let window = tallies.window
        let length = Double(window.end.saturatingSubtract(window.start))
        let silence = Double(window.end.saturatingSubtract(tally.lastLine ?? window.start))
        let pause = tally.lastLine == nil ? max(length, Double(window.end.saturatingSubtract(tally.last))) : silence
        let rate = tally.base / span
        guard silence >= length / 4, pause > 2 * Double(tally.gapMax), rate * silence >= 12 * tallies.dispersion(of: tally).max() else {
            return nil
        }
        return Finding(change: .silent, expected: rate * length, score: tally.base / all.base * silence / length)
    }

    /// Whether it has less than a third of its usual lines, and other lines have not.
    func decrease(_ tally: Tally) -> Finding? {
        let (expected, share, usual) = (usualCount(tally), tally.count / max(1, all.count), tally.base / all.base)
        let lowest = slices.map { tally.slices[$0] }.sorted()[slices.count / 4] * tallies.slicesInWindow
        guard comparesTimes, 3 * tally.count < expected, 2 * tally.count < lowest, 2 * share < usual,
            Self.evidence(tally.count, of: all.count, tally.base, of: all.base, dispersion: tallies.dispersion(of: tally))
                >= Self.evidenceMin
        else { return nil }
        return Finding(change: .decrease, expected: expected, score: information(share, usual))
    }

    /// Whether the number of all lines has changed.
    func volume() -> Finding? {
        guard comparesTimes else { return nil }
        if let silent = silence(all) { return silent }
        let expected = usualCount(all)
        if isBurst(all) { return Finding(change: .burst, expected: expected, score: 0) }
        let sorted = slices.map { all.slices[$0] * tallies.slicesInWindow }.sorted()
        let noise = (Self.evidenceMin * max(expected, all.count) * tallies.dispersion(of: all).max()).squareRoot()
        guard slices.count > 2, abs(all.count - expected) > noise else { return nil }
        if all.count > 2 * sorted[slices.count * 2 / 3] { return Finding(change: .increase, expected: expected, score: 0) }
        return 2 * all.count < sorted[slices.count / 3] ? Finding(change: .decrease, expected: expected, score: 0) : nil
    }
}
