import Glibc

/// Facts that are tested together: the values of one name, or the patterns of one severity.
///
/// Every family has an equal part of the error rate, which its facts share (a weighted Bonferroni correction). A field with a million IDs
/// therefore does not raise the bar for a label with eight hosts.
public struct FactFamily: Sendable {
    /// The chance that a quiet range has any finding about ordinary lines, and any about a known error.
    private static let falseAlarmRate = 0.01
    private static let errorFalseAlarmRate = 0.03
    /// A clear finding passes its test at error rates that are lower by this factor.
    static let clearFactor = 5.0
    /// The approximations are poor for the high p-values that a smaller family would accept.
    private static let sizeMin = 5
    /// A value that comes and goes must exceed its predecessors by this factor.
    private static let transientFactor = 3.0
    /// A pattern with at most this many events in the baseline is rare.
    private static let rareEventsMax = 2

    public let severity: Severity
    private let tests: Double
    /// By slice, the highest share of a value that is absent from most slices and has faded since.
    private var transientShares = [Double](repeating: 0, count: FactTally.sliceCount)
    /// The seconds in which rare patterns began. The patterns of one failure count once.
    private var rareOnsets: Set<Int64> = []

    /// - Parameters:
    ///   - size: the number of its facts, with those that are too rare to be tallied.
    ///   - families: the number of families that share the error rate.
    public init(severity: Severity, size: Int, families: Int) {
        self.severity = severity
        tests = Double(max(Self.sizeMin, size)) * (severity >= .error ? 1 : Double(max(1, families)))
    }

    public mutating func add(_ tally: FactTally, _ baseline: Baseline) {
        guard baseline.comparesTimes, tally.baseCount > 0 else { return }
        if severity != .normal {
            if tally.baseTimes.events <= Self.rareEventsMax { rareOnsets.insert(tally.baseTimes.first / FactTally.eventLength) }
            return
        }
        guard baseline.isTransient(tally) else { return }
        let present = baseline.share(of: tally).value
        for slice in baseline.slices {
            let share = tally.slices[slice].lines / baseline.all.slices[slice].lines
            if share > present { transientShares[slice] = max(transientShares[slice], share) }
        }
    }

    /// The surprise that a finding needs.
    var threshold: Double { log(tests / (severity >= .error ? Self.errorFalseAlarmRate : Self.falseAlarmRate)) }

    /// The surprise that a finding needs to be reported alone.
    var clearThreshold: Double { threshold + log(Self.clearFactor) }

    var rarePatterns: Int { rareOnsets.count }

    /// Whether most slices have values that come and go, as session IDs and dates do.
    public var churns: Bool { 2 * transientShares.count { $0 > 0 } > transientShares.count }

    /// Whether the fact is just the next of such values. The highest of the others is ignored, since it may be an earlier incident.
    func isUsualChurn(_ tally: FactTally, _ baseline: Baseline) -> Bool {
        guard churns else { return false }
        let usual = transientShares.sorted()[transientShares.count - 2]
        return baseline.share(of: tally).value <= Self.transientFactor * usual && baseline.isTransient(tally)
    }
}
