import ChangeStatistics
import LogEngine
import LogModel

/// Applies to each fact the tests that suit its kind, and describes those that have changed.
struct ChangeSearch {
    private enum Family: Hashable {
        case patterns(Severity)
        case numbers
        case values(name: Int32)
        /// The values of level fields that mean an error. They show errors that have too many patterns for any one to stand out.
        case errorLevels
    }

    private static let candidatesMax = 500
    /// Each numeric field is tried at several quantiles.
    private static let testsPerNumber = 6
    /// A field with more values has the versions of clients or documents.
    private static let versionsMax = 30
    private static let countMax = 1e15

    let facts: LineFacts
    let tallies: FactTallies
    let baseline: Baseline

    func volume() -> LineChange? {
        guard let finding = baseline.volume() else { return nil }
        var change = LineChange(kind: .volume, change: finding.change, name: "lines", value: "all")
        change.share = baseline.all.count > 0 ? 1 : 0
        change.baseShare = 1
        change.count = Int(baseline.all.count.rounded())
        change.expected = Int(min(finding.expected, Self.countMax).rounded())
        return change
    }

    /// Returns the significant changes by descending score.
    func candidates(isAllSilent: Bool, _ context: QueryContext) throws(QueryError) -> [ChangeCandidate] {
        let families = try families(context)
        let swing = usualSwing()
        let versionNames = versionNames()
        var found: [(place: Int, finding: Finding)] = []
        for (place, (number, tally)) in tallies.tallies.enumerated() {
            if place & 0xFF == 0 { try context.check() }
            let fact = facts.facts[Int(number)]
            if fact.kind != .pattern && fact.kind != .number && facts.measurements.contains(fact.name) { continue }
            guard let family = families[family(of: fact)] else { continue }
            var finding = baseline.growth(of: tally, severity: fact.severity, in: family)
            if Self.followsTraffic(fact), let growth = finding, swing.explains(growth) { finding = nil }
            if fact.kind == .pattern || fact.kind == .label { finding = finding ?? baseline.burst(of: tally, severity: fact.severity) }
            if versionNames.contains(fact.name) { finding = finding ?? baseline.deployment(of: tally) }
            let isSource = fact.kind == .label || fact.kind == .pattern || fact.kind == .metadata && !family.churns
            if isSource && !isAllSilent && fact.severity == .normal {
                finding = finding ?? baseline.silence(of: tally, in: family)
                if fact.kind == .label { finding = finding ?? baseline.decrease(of: tally, in: family) }
            }
            if let finding { found.append((place, finding)) }
        }
        // However few lines an error has, ordinary facts do not displace it.
        let troubles = found.filter { facts.facts[Int(tallies.tallies[$0.place].fact)].severity != .normal }
        let others = found.filter { facts.facts[Int(tallies.tallies[$0.place].fact)].severity == .normal }
        return [troubles, others]
            .flatMap { $0.sorted { $0.finding.score > $1.finding.score }.prefix(Self.candidatesMax) }
            .map { candidate(at: $0.place, $0.finding) }
            .sorted { ($1.finding.score, $0.change.name, $0.change.value) < ($0.finding.score, $1.change.name, $1.change.value) }
    }

    /// The names of the fields that state the application's version.
    private func versionNames() -> Set<Int32> {
        var counts: [Int32: Int] = [:]
        for fact in facts.facts where fact.kind != .pattern && fact.kind != .number { counts[fact.name, default: 0] += 1 }
        return Set(counts.filter { (2...Self.versionsMax).contains($1) && FieldRole.isVersion(name: facts.name($0)) }.keys)
    }

    /// Whether a heavy user or job makes the fact more frequent. It does not make lines slower, or turn them into errors.
    private static func followsTraffic(_ fact: LineFacts.Fact) -> Bool { fact.severity == .normal && fact.kind != .number }

    private func usualSwing() -> UsualSwing {
        var swing = UsualSwing()
        for (number, tally) in tallies.tallies where Self.followsTraffic(facts.facts[Int(number)]) { swing.add(tally, baseline) }
        return swing
    }

    private func family(of fact: LineFacts.Fact) -> Family {
        switch fact.kind {
        case .pattern: .patterns(min(fact.severity, .error))
        case .number: .numbers
        default: fact.severity == .normal ? .values(name: fact.name) : .errorLevels
        }
    }

    private func families(_ context: QueryContext) throws(QueryError) -> [Family: FactFamily] {
        var sizes: [Family: Int] = [:]
        for fact in facts.facts { sizes[family(of: fact), default: 0] += 1 }
        sizes[.numbers] = Self.testsPerNumber * facts.numericNames
        let count = sizes.values.count { $0 > 1 }
        var families: [Family: FactFamily] = [:]
        for (key, size) in sizes {
            let severity: Severity =
                switch key {
                case .patterns(let severity): severity
                case .errorLevels: .warning
                case .numbers, .values: .normal
                }
            families[key] = FactFamily(severity: severity, size: size, families: count)
        }
        for (place, (number, tally)) in tallies.tallies.enumerated() where facts.facts[Int(number)].kind != .number {
            if place & 0xFF == 0 { try context.check() }
            families[family(of: facts.facts[Int(number)])]?.add(tally, baseline)
        }
        return families
    }

    private func candidate(at place: Int, _ finding: Finding) -> ChangeCandidate {
        let (number, tally) = tallies.tallies[place]
        let fact = facts.facts[Int(number)]
        var change = LineChange(
            kind: fact.kind, change: fact.kind == .number ? .shift : finding.change, name: facts.name(fact.name),
            value: facts.value(of: number))
        facts.describeGroup(&change, of: number)
        change.parsers = (fact.needsJSON ? ["json"] : []) + (fact.needsLogfmt ? ["logfmt"] : [])
        if change.parsers.isEmpty, fact.kind == .field || fact.kind == .number, let stage = TextFields.stage(forName: change.name) {
            change.parsers = [stage]
        }
        change.share = tally.count / max(1, baseline.all.count)
        change.baseShare = tally.baseCount / baseline.all.baseCount
        change.count = Int(tally.count.rounded())
        change.expected = Int(min(finding.expected, Self.countMax).rounded())
        change.earlierCount = Int(finding.earlierCount.rounded())
        change.start = start(of: number, finding)
        (change.quantiles, change.baseQuantiles) = facts.quantiles[number] ?? ([], [])
        if fact.kind == .pattern || fact.kind == .number { change.service = service(of: number, inBase: tally.count == 0) }
        var candidate = ChangeCandidate(fact: number, change: change, finding: finding, severity: fact.severity, tally: tally)
        candidate.isSymptom = fact.isAccessPattern
        return candidate
    }

    private func start(of fact: Int32, _ finding: Finding) -> Timestamp? {
        guard baseline.comparesTimes else { return nil }
        let rows = tallies.rows(of: fact, inBase: false).map { facts.rows[Int($0)] }
        let isRise = finding.change != .silent && finding.change != .decrease
        return Onset.find(
            rows.map { ($0.time, Double($0.weight)) }, in: tallies.timeline.window, expected: finding.expected, isRise: isRise)
    }

    /// The service that writes at least four fifths of the fact's lines.
    private func service(of fact: Int32, inBase: Bool) -> Label? {
        let rows = tallies.rows(of: fact, inBase: inBase)
        var counts: [Int32: Int] = [:]
        for row in rows { counts[facts.rows[Int(row)].service, default: 0] += 1 }
        return counts.first { 5 * $0.value >= 4 * rows.count }.flatMap { facts.services.label(numbered: $0.key) }
    }
}
