import LogModel

/// Lists each significant change once: first a few that say where, then the patterns, which say what, then the rest.
struct ChangeRanking {
    private struct Candidate {
        let fact: Int32
        let tally: FactTallies.Tally
        var finding: SignificanceTests.Finding
        var change: LineChange
    }

    private static let locationsFirst = 3
    /// Of values of one name that have ceased; a rollout ends many.
    private static let silentOfNameMax = 5
    private static let candidatesMax = 500
    /// Of the rows with a value, and of those of a pattern, so many in common make one a part of the other.
    private static let partMin = 0.97
    private static let levelNames: Set = ["detected_level", "level", "level_extracted", "severity", "lvl", "severity_text"]

    /// Less than fatal.
    private static let errorLevels: Set = ["error", "err"]

    let facts: LineFacts
    let tests: SignificanceTests
    let context: QueryContext

    private var all: FactTallies.Tally { tests.tallies.all }

    func changes(limit: Int) throws(QueryError) -> [LineChange] {
        let volume = tests.volume()
        let found = distinct(try candidates(isAllSilent: volume?.change == .silent))
        let parts = parts(of: found)
        let patterns = found.filter { $0.change.kind == .pattern }.sorted { rank($0) < rank($1) }
        let values = found.filter { $0.change.kind != .pattern }
        // A value says where; a number only that something is slow.
        let independent = values.filter { !parts.contains($0.fact) }
        let numbers = independent.filter { $0.change.kind == .number }
        let named = independent.filter { $0.change.kind != .number }
        let locations = named.prefix(Self.locationsFirst - 1) + numbers + named.dropFirst(Self.locationsFirst - 1)
        var changes = (locations.prefix(Self.locationsFirst) + patterns.prefix(max(2, limit / 2))).map(\.change)
        if let volume {
            var change = LineChange(kind: .volume, change: volume.change, name: "lines", value: "all")
            (change.share, change.baseShare) = (all.count > 0 ? 1 : 0, 1)
            (change.count, change.expected) = (Int(all.count.rounded()), Int(min(volume.expected, 1e18).rounded()))
            changes.append(change)
        }
        let rest =
            locations.dropFirst(Self.locationsFirst) + values.filter { parts.contains($0.fact) } + patterns.dropFirst(max(2, limit / 2))
        return Array((changes + rest.map(\.change)).prefix(limit))
    }

    private func rank(_ pattern: Candidate) -> Int { pattern.finding.change == .silent ? 2 : pattern.tally.isError ? 0 : 1 }

    /// By descending score.
    private func candidates(isAllSilent: Bool) throws(QueryError) -> [Candidate] {
        let passing = transientShares()
        // If the baseline has rare errors, so will any other time.
        let areErrorsFamiliar = !tests.tallies.tallies.contains {
            facts.facts[Int($0)].kind == .pattern && $1.isError && (1...2).contains($1.base)
        }
        var found: [(index: Int, finding: SignificanceTests.Finding)] = []
        for (index, (number, tally)) in tests.tallies.tallies.enumerated() {
            if index & 0xFF == 0 { try context.check() }
            let fact = facts.facts[Int(number)]
            let isErrorPattern = fact.kind == .pattern && tally.isError
            var finding = tests.increase(tally, isErrorPattern: isErrorPattern)
            if isErrorPattern && areErrorsFamiliar {
                finding = finding ?? tests.novelty(tally, linesMin: Self.errorLevels.contains(facts.name(fact.name).lowercased()) ? 2 : 1)
            }
            if !isErrorPattern, let share = passing[family(fact)], tally.count / all.count <= 1.5 * share { finding = nil }
            if fact.kind == .pattern || fact.kind == .label { finding = finding ?? tests.burst(tally) }
            if !isAllSilent, fact.kind == .label || fact.kind == .metadata || fact.kind == .pattern && !tally.isError {
                finding = finding ?? tests.silence(tally)
            }
            if fact.kind == .label && !isAllSilent { finding = finding ?? tests.decrease(tally) }
            if let finding { found.append((index, finding)) }
        }
        return found.sorted { $0.finding.score > $1.finding.score }.prefix(Self.candidatesMax).map { index, finding in
            let (number, tally) = tests.tallies.tallies[index]
            let fact = facts.facts[Int(number)]
            var change = LineChange(
                kind: fact.kind, change: fact.kind == .number ? .shift : finding.change, name: facts.name(fact.name),
                value: facts.value(of: number))
            change.parsers = (fact.needsJSON ? ["json"] : []) + (fact.needsLogfmt ? ["logfmt"] : [])
            if change.parsers.isEmpty, fact.kind == .field || fact.kind == .number, let stage = TextFields.stage(forName: change.name) {
                change.parsers = [stage]
            }
            (change.share, change.baseShare) = (tally.count / max(1, all.count), tally.base / all.base)
            (change.count, change.expected) = (Int(tally.count.rounded()), Int(min(finding.expected, 1e18).rounded()))
            (change.quantiles, change.baseQuantiles) = facts.quantiles[number] ?? ([], [])
            return Candidate(fact: number, tally: tally, finding: finding, change: change)
        }
        .sorted { ($1.finding.score, $0.change.name, $0.change.value) < ($0.finding.score, $1.change.name, $1.change.value) }
    }

    /// The values of a name, or all patterns.
    private func family(_ fact: LineFacts.Fact) -> Int32 { fact.kind == .pattern ? -1 : fact.kind == .number ? -2 : fact.name }

    /// Some values come and go with the time, as dates and session IDs do. Returns by family the share that the greatest of them has in a
    /// typical slice: that a new one has as much is no change.
    private func transientShares() -> [Int32: Double] {
        guard tests.comparesTimes, tests.slices.count > 2 else { return [:] }
        var greatest: [Int32: SIMD8<Double>] = [:]
        for (number, tally) in tests.tallies.tallies where 2 * tests.slices.count(where: { tally.slices[$0] > 0 }) <= tests.slices.count {
            let family = family(facts.facts[Int(number)])
            greatest[family] = pointwiseMax(greatest[family] ?? .zero, tally.slices / pointwiseMax(all.slices, .one))
        }
        greatest[-2] = nil
        return greatest.mapValues { shares in tests.slices.map { shares[$0] }.sorted()[(tests.slices.count - 1) / 2] }
    }

    /// Without what says the same again: a value under a second name, the level of a listed pattern, single values of a number that has shifted,
    /// and the patterns and metadata of a source that is silent.
    private func distinct(_ candidates: [Candidate]) -> [Candidate] {
        let shifted = Set(candidates.filter { $0.change.kind == .number }.map(\.change.name))
        let levels = Set(
            candidates.filter { $0.change.kind == .pattern && $0.change.change != .silent }.map { $0.change.name.lowercased() })
        var (seen, silent) = (Set<String>(), [String: Int]())
        return candidates.filter { candidate in
            let change = candidate.change
            if change.kind != .pattern {
                if change.kind != .number && shifted.contains(change.name) { return false }
                if Self.levelNames.contains(change.name) && levels.contains(change.value.lowercased()) { return false }
                guard seen.insert("\(candidate.tally.count) \(candidate.tally.base) \(change.value.lowercased())").inserted else {
                    return false
                }
            }
            // The pattern of an error field that has the lines of its message.
            if change.kind == .pattern, change.count > 0,
                !seen.insert("\(candidate.tally.slices) \(change.count) \(candidate.tally.lastLine ?? 0)").inserted
            {
                return false
            }
            guard change.change == .silent || change.change == .decrease else { return true }
            let family = change.kind == .pattern ? "" : change.name
            silent[family, default: 0] += 1
            return silent[family, default: 0] <= Self.silentOfNameMax
        }
    }

    /// Values that only repeat what a pattern tells: the level of its lines, the status of a failure.
    private func parts(of candidates: [Candidate]) -> Set<Int32> {
        let patterns = Set(candidates.filter { $0.change.kind == .pattern && $0.change.change != .silent }.map(\.fact))
        let values = candidates.filter { $0.change.kind != .pattern }
        let isKnown = { (value: Candidate) in value.tally.base >= 5 }
        return parts(of: patterns, among: Set(values.filter(isKnown).map(\.fact)), inBase: true)
            .union(parts(of: patterns, among: Set(values.filter { !isKnown($0) }.map(\.fact)), inBase: false))
            .union(values.filter { Self.levelNames.contains($0.change.name) }.map(\.fact))
    }

    private func parts(of patterns: Set<Int32>, among values: Set<Int32>, inBase: Bool) -> Set<Int32> {
        if patterns.isEmpty || values.isEmpty { return [] }
        var counts: [Int32: Double] = [:]
        // By value: how many of its lines have each of the patterns.
        var together: [Int32: [Int32: Double]] = [:]
        for row in facts.rows where row.isBase == inBase {
            let pattern = facts.facts(of: row).first.flatMap { patterns.contains($0) ? $0 : nil }
            if let pattern { counts[pattern, default: 0] += Double(row.weight) }
            for fact in facts.facts(of: row) where values.contains(fact) {
                counts[fact, default: 0] += Double(row.weight)
                if let pattern { together[fact, default: [:]][pattern, default: 0] += Double(row.weight) }
            }
        }
        return values.filter { fact in
            // A few lines that a value shares with a pattern by chance do not count.
            let main = together[fact, default: [:]].filter { $0.value > 0.05 * counts[$0.key, default: 0] }
            let (shared, ofPatterns) = (main.values.reduce(0, +), main.keys.reduce(0) { $0 + counts[$1, default: 0] })
            return shared > 0 && shared >= Self.partMin * counts[fact, default: 0] && shared >= Self.partMin * ofPatterns
        }
    }
}
