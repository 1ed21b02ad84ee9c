import ChangeStatistics
import LogEngine
import LogModel

/// Finds the changes that describe the same lines, so that ``ChangeOrder`` can list each event once.
struct ChangeRanking {
    /// The most values of one name that are listed as having ceased; a rollout ends many.
    private static let silentOfNameMax = 5
    /// Two facts describe the same lines if they have this part of their rows in common.
    private static let sameLinesMin = 0.97
    /// A value locates an error if it is on this part of its lines, and was on less than the other part of them before.
    private static let locatedMin = 0.8
    private static let locatedBeforeMax = 0.5
    /// A pattern accompanies another if this part of its lines is within the distance of one of the other's.
    private static let accompanyingMin = 0.8
    private static let accompanyingDistanceMax: Int64 = 100_000_000
    /// Only the first findings are compared with all others.
    private static let leadersMax = 20

    let facts: LineFacts
    let tallies: FactTallies
    let context: QueryContext

    /// - Parameter candidates: by descending score.
    func changes(_ candidates: [ChangeCandidate], volume: LineChange?, limit: Int) throws(QueryError) -> [LineChange] {
        let found = distinct(candidates)
        let orderedPatterns = ChangeOrder.patterns(found.filter { $0.change.kind == .pattern })
        let allValues = found.filter { $0.change.kind != .pattern }
        let parts = valuesRepeating(orderedPatterns, among: allValues)
        var patterns = try merged(orderedPatterns)
        for (index, pattern) in patterns.prefix(limit).enumerated() {
            patterns[index].change.stages = try facts.stages(selecting: pattern.change, of: pattern.fact, context)
        }
        let knownError = patterns.contains { $0.isNewError } ? nil : patterns.first.flatMap { $0.isTrouble ? $0 : nil }
        let firstError = patterns.first.flatMap { $0.isTrouble ? $0 : nil }
        var locations: [ChangeCandidate] = []
        var values: [ChangeCandidate] = []
        var repeated: [ChangeCandidate] = []
        for value in allValues {
            try context.check()
            if let firstError, FieldRole.isVersion(name: value.change.name), locates(value, firstError) {
                // The release that has brought a new error follows it.
                if knownError == nil { values.insert(value, at: 0) } else { locations.append(value) }
            } else if parts.contains(value.fact)
                || (locations + values).prefix(Self.leadersMax).contains(where: { haveSameLines($0, value) })
            {
                repeated.append(value)
            } else if let knownError, locates(value, knownError) {
                locations.append(value)
            } else {
                values.append(value)
            }
        }
        return ChangeOrder.list(patterns: patterns, locations: locations, values: values, repeated: repeated, volume: volume, limit: limit)
    }

    /// Drops what says the same again: a value under a second name, the level of a listed pattern, single values of a number that has
    /// shifted, and most values of a name that have ceased together.
    private func distinct(_ candidates: [ChangeCandidate]) -> [ChangeCandidate] {
        let shifted = Set(candidates.filter { $0.change.kind == .number }.map(\.change.name))
        let levels = Set(candidates.filter { $0.change.kind == .pattern && $0.hasGrown }.map { $0.change.name.lowercased() })
        var seen = Set<String>()
        var silent: [String: Int] = [:]
        return candidates.filter { candidate in
            let change = candidate.change
            if change.kind != .pattern {
                if change.kind != .number && shifted.contains(change.name) { return false }
                if FieldRole(name: change.name) == .level && levels.contains(change.value.lowercased()) { return false }
                guard seen.insert("\(change.count) \(change.baseShare) \(change.value.lowercased())").inserted else { return false }
            }
            if candidate.hasGrown { return true }
            let family = change.kind == .pattern ? "" : change.name
            silent[family, default: 0] += 1
            return silent[family, default: 0] <= Self.silentOfNameMax
        }
    }

    /// Merges into each pattern the same pattern of other services, and the patterns that are written with it.
    private func merged(_ patterns: [ChangeCandidate]) throws(QueryError) -> [ChangeCandidate] {
        var kept: [ChangeCandidate] = []
        for pattern in patterns {
            try context.check()
            let change = pattern.change
            let leaders = kept.indices.prefix(Self.leadersMax)
            let key = facts.value(of: pattern.fact)
            if let same = kept.firstIndex(where: { $0.isTrouble && $0.change.name == change.name && facts.value(of: $0.fact) == key }) {
                kept[same].change.count += change.count
                kept[same].change.expected += change.expected
                kept[same].change.earlierCount += change.earlierCount
                kept[same].change.share += change.share
                kept[same].change.baseShare += change.baseShare
                if let service = change.service { kept[same].change.otherServices.append(service.value) }
            } else if let leader = leaders.first(where: { accompanies(pattern, kept[$0]) }) {
                kept[leader].change.relatedPatterns += 1
            } else {
                kept.append(pattern)
            }
        }
        return kept
    }

    /// Errors and warnings are always listed.
    private func accompanies(_ pattern: ChangeCandidate, _ leader: ChangeCandidate) -> Bool {
        guard pattern.hasGrown, leader.hasGrown, pattern.change.service == leader.change.service else { return false }
        if pattern.isTrouble { return false }
        let leaderRows = tallies.rows(of: leader.fact, inBase: false)
        let rows = tallies.rows(of: pattern.fact, inBase: false)
        // Near a frequent pattern, every line is close by chance.
        let window = tallies.timeline.window
        let distance = min(Self.accompanyingDistanceMax, window.end.saturatingSubtract(window.start) / Int64(10 * max(1, leaderRows.count)))
        var next = leaderRows.startIndex
        let close = rows.count { row in
            let time = facts.rows[Int(row)].time
            while next < leaderRows.endIndex && time.saturatingSubtract(facts.rows[Int(leaderRows[next])].time) > distance { next += 1 }
            return next < leaderRows.endIndex && facts.rows[Int(leaderRows[next])].time.saturatingSubtract(time) <= distance
        }
        return Double(close) >= Self.accompanyingMin * Double(rows.count)
    }

    private func haveSameLines(_ first: ChangeCandidate, _ second: ChangeCandidate) -> Bool {
        let shares = [first, second].map { $0.hasGrown ? $0.change.share : $0.change.baseShare }
        guard first.hasGrown == second.hasGrown, min(shares[0], shares[1]) >= Self.sameLinesMin * max(shares[0], shares[1]) else {
            return false
        }
        return part(of: first.fact, having: second.fact, inBase: !first.hasGrown) >= Self.sameLinesMin
    }

    /// Whether a known error is now concentrated on this value, as on one host or release.
    private func locates(_ value: ChangeCandidate, _ error: ChangeCandidate) -> Bool {
        value.hasGrown && value.change.kind != .number && part(of: error.fact, having: value.fact, inBase: false) >= Self.locatedMin
            && part(of: error.fact, having: value.fact, inBase: true) < Self.locatedBeforeMax
    }

    private func part(of fact: Int32, having other: Int32, inBase: Bool) -> Double {
        let rows = tallies.rows(of: fact, inBase: inBase)
        return Double(rows.count { facts.facts(of: facts.rows[Int($0)]).contains(other) }) / Double(max(1, rows.count))
    }

    /// Returns the values that only repeat what patterns tell: the level of their lines, the status of a failure.
    private func valuesRepeating(_ patterns: [ChangeCandidate], among values: [ChangeCandidate]) -> Set<Int32> {
        let grown = Set(patterns.filter(\.hasGrown).map(\.fact))
        let repeating = values.filter { value in
            if FieldRole(name: value.change.name) == .level { return true }
            // During an incident, its location may have the same lines as its error. The baseline tells them apart.
            let inBase = tallies.rows(of: value.fact, inBase: true).count >= 5
            return isCovered(value.fact, by: grown, inBase: inBase)
        }
        return Set(repeating.map(\.fact))
    }

    /// Whether the value's lines are those of some of the patterns.
    private func isCovered(_ value: Int32, by patterns: Set<Int32>, inBase: Bool) -> Bool {
        if patterns.isEmpty { return false }
        let rows = tallies.rows(of: value, inBase: inBase)
        var together: [Int32: Int] = [:]
        for row in rows {
            if let pattern = facts.facts(of: facts.rows[Int(row)]).first, patterns.contains(pattern) { together[pattern, default: 0] += 1 }
        }
        var shared = 0
        var ofPatterns = 0
        for (pattern, count) in together {
            let total = tallies.rows(of: pattern, inBase: inBase).count
            // A few lines that a value shares with a pattern by chance do not count.
            guard 20 * count > total else { continue }
            shared += count
            ofPatterns += total
        }
        return shared > 0 && Double(shared) >= Self.sameLinesMin * Double(max(rows.count, ofPatterns))
    }
}
