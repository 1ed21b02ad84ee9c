import LogModel

/// A significant change, with what decides its place in the list.
public struct ChangeCandidate: Sendable {
    public let fact: Int32
    public var change: LineChange
    public let finding: Finding
    public let severity: Severity
    /// The time of its first line, in the baseline if it began shortly before the compared range.
    public let onset: Timestamp
    /// It is the pattern of an access log, which shows symptoms.
    public var isSymptom = false

    public init(fact: Int32, change: LineChange, finding: Finding, severity: Severity, tally: FactTally) {
        self.fact = fact
        self.change = change
        self.finding = finding
        self.severity = severity
        onset = finding.novelty == .new ? min(tally.baseTimes.first, tally.times.first) : tally.times.first
    }

    public var hasGrown: Bool { change.change != .silent && change.change != .decrease }

    /// Whether it is the pattern of an error or warning that has grown.
    public var isTrouble: Bool { change.kind == .pattern && severity != .normal && hasGrown }

    public var isNewError: Bool { isTrouble && severity >= .error && finding.novelty != .familiar }
}

/// Orders changes so that the likeliest cause is first.
public enum ChangeOrder {
    /// More evidence than this makes a pattern no likelier to be the cause: a symptom often has more lines.
    private static let surpriseMax = 25.0
    /// New errors whose priority reaches this part of the highest are rivals, of which the earliest wins.
    private static let rivalPriorityMin = 0.7
    /// Of known errors and of values, so many precede the other patterns.
    private static let leadingCount = 3

    /// Errors and warnings first, then other patterns that have grown, then those that have ceased.
    public static func patterns(_ candidates: [ChangeCandidate]) -> [ChangeCandidate] {
        var sorted = candidates.sorted { first, second in
            if priority(first) != priority(second) { return priority(first) > priority(second) }
            if first.finding.score != second.finding.score { return first.finding.score > second.finding.score }
            return (first.onset, first.change.value) < (second.onset, second.change.value)
        }
        guard let top = sorted.first, top.isNewError else { return sorted }
        let rivals = sorted.indices.filter { sorted[$0].isNewError && priority(sorted[$0]) >= rivalPriorityMin * priority(top) }
        if let earliest = rivals.min(by: { sorted[$0].onset < sorted[$1].onset }) { sorted.insert(sorted.remove(at: earliest), at: 0) }
        return sorted
    }

    private static func priority(_ pattern: ChangeCandidate) -> Double {
        guard pattern.isTrouble else { return pattern.hasGrown ? 0 : -1 }
        let novelty: Double =
            switch pattern.finding.novelty {
            case .new: 3
            case .recurring: 2.5
            case .familiar: 1
            }
        let severity = pattern.severity >= .error ? 1 : 0.3
        return min(pattern.finding.surprise, surpriseMax) * novelty * severity * (pattern.isSymptom ? 0.5 : 1)
    }

    /// Returns the whole list.
    ///
    /// - Parameters:
    ///   - patterns: in the order of ``patterns(_:)``.
    ///   - locations: the values that tell where the first error has spread.
    ///   - values: the other values, by descending score.
    ///   - repeated: values whose lines an earlier finding describes.
    public static func list(
        patterns: [ChangeCandidate], locations: [ChangeCandidate], values: [ChangeCandidate], repeated: [ChangeCandidate],
        volume: LineChange?, limit: Int
    ) -> [LineChange] {
        let leadingErrors = max(patterns.prefix(leadingCount).count { $0.isTrouble }, (patterns.lastIndex { $0.isNewError } ?? -1) + 1)
        let shownPatterns = max(leadingErrors, limit / 2)
        // A value says where; a number says only that something is slow.
        let numbers = values.filter { $0.change.kind == .number }
        let named = values.filter { $0.change.kind != .number }
        let orderedValues = Array(named.prefix(leadingCount - 1)) + numbers + named.dropFirst(leadingCount - 1)

        var first = Array(locations.prefix(leadingCount - 1))
        first += patterns.prefix(leadingErrors)
        first += orderedValues.prefix(leadingCount)
        first += patterns.prefix(shownPatterns).dropFirst(leadingErrors)
        var rest = Array(locations.dropFirst(leadingCount - 1))
        rest += orderedValues.dropFirst(leadingCount)
        rest += repeated
        rest += patterns.dropFirst(shownPatterns)
        var changes = first.map(\.change)
        if let volume { changes.append(volume) }
        changes += rest.map(\.change)
        return Array(changes.prefix(limit))
    }
}
