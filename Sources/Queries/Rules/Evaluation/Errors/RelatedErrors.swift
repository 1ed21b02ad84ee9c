import LineReading
import LogEngine
import LogModel
import LogQL
import LogScan

/// Finds the news that only belongs to another error's failure (decision 0106).
///
/// It keeps no state: news that was withheld is examined again whenever it occurs.
struct RelatedErrors {
    enum Relation: Sendable {
        /// The error that explains it may still be on its way.
        case undecided
        /// A symptom of another error, or of a restart.
        case symptom
        /// - Parameter isNews: whether the leader is among the same news.
        case follows(ErrorSighting, isNews: Bool)
    }

    /// A group in the minutes around the news.
    private struct Group {
        let line: ExaminedLine
        /// Of news, only what has arrived.
        let sighting: ErrorSighting
        let news: ErrorNews?
        let view: Occurrences
        /// When it first occurred, and when its surges began.
        let onsets: [Timestamp]

        var id: ErrorID { sighting.id }
    }

    private struct Occurrences {
        var all: ErrorSighting
        /// The newest ones of news, ascending.
        var times: [Timestamp] = []
    }

    /// The lines of one failure can arrive in separate pushes.
    private static let settling = 5 * Int64.nanosecondsPerSecond
    /// So much news is examined, and so many of the occurrences of each.
    private static let examinedMax = 50

    let ledger: ErrorLedger
    let query: LogQuery
    let store: any StoredErrors

    func find(among news: [ErrorNews], at now: Timestamp) async throws(QueryError)
        -> [ErrorID: Relation]
    {
        var fresh = Dictionary(examined(news, at: now).map { ($0.sighting.id, $0) }) { $1 }
        if fresh.isEmpty { return [:] }
        let views = try await views(around: fresh)
        fresh = fresh.filter { views[$0.key] != nil }
        let groups = try await groups(fresh, views)
        let judged = groups.filter { $0.news.map { $0.kind != .returned } == true }
        let tests = try await coincidences(of: judged, with: groups, at: now)

        var relations: [ErrorID: Relation] = [:]
        // A known error leads only if it was announced, or if it explains a symptom.
        var leaders = groups.filter { $0.news == nil }
        let ranked = groups.filter { $0.news != nil }.rankedAsCauses(\.line)
        for group in ranked.filter({ !isWithheld($0) }) + ranked.filter(isWithheld) {
            if let own = tests[group.id] {
                relations[group.id] = relation(of: group, to: leaders, among: groups, own)
            }
            if relations[group.id] == nil { leaders.append(group) }
        }
        return relations
    }

    // MARK: judging

    private func relation(
        of group: Group, to leaders: [Group], among all: [Group], _ tests: Tests
    ) -> Relation? {
        func explains(_ leader: Group) -> Bool {
            guard let test = tests.byLeader[leader.id] else { return false }
            return follows(group, leader, test)
        }
        if group.line.isSymptom {
            if tests.withAny.failureCount == 0 { return .undecided }
            let hasCause = all.contains { !$0.line.isSymptom && explains($0) }
            if hasCause || tests.withAny.isSignificant || isRestart(group) { return .symptom }
        }
        let eligible = leaders.filter {
            ($0.news != nil || !isWithheld($0)) && $0.line.isSymptom == group.line.isSymptom
        }
        // A leader among the news comes first, so that the message can name its followers.
        let leader = (eligible.filter { $0.news != nil } + eligible).first(where: explains)
        if let leader { return .follows(leader.sighting, isNews: leader.news != nil) }
        // An earlier error that was withheld has been named with its leader.
        let named = all.first {
            isWithheld($0) && tests.byLeader[$0.id] != nil && group.line.restates($0.line)
                && $0.onsets.min() ?? .max < group.onsets.min() ?? .min
        }
        return named.map { .follows($0.sighting, isNews: false) }
    }

    /// - Parameter leader: has begun shortly before the group, or with it.
    private func follows(_ group: Group, _ leader: Group, _ test: Coincidence) -> Bool {
        let line = group.line
        if line.restates(leader.line) { return true }
        let isTogether = hasBegun(leader, before: group, byAtMost: Onset.lead)
        let isOngoing = leader.view.all.last >= group.sighting.first.saturatingSubtract(Onset.lead)
        let isAsFrequent = isOngoing && 2 * leader.view.all.count >= group.view.all.count
        if leader.line.isSymptom { return isTogether || test.isSignificant }
        if line.isSymptom {
            // One crash fails any number of requests.
            if line.isUnanswered { return isTogether || isOngoing }
            return test.coversMost || isTogether && isAsFrequent
        }
        guard line.pointsElsewhere, !leader.line.pointsElsewhere,
            leader.line.service != line.service
        else { return isOngoing && test.isCertain }
        return test.isSignificant || isTogether && (isAsFrequent || line.isUnreachable)
    }

    private func isRestart(_ group: Group) -> Bool {
        let length = group.view.all.last.saturatingSubtract(group.view.all.first)
        return group.line.isUnreachable && group.news?.kind == .new && length <= Onset.lead
    }

    private func hasBegun(_ leader: Group, before group: Group, byAtMost limit: Int64) -> Bool {
        (group.onsets + [group.view.all.first]).contains { own in
            leader.onsets.contains { (-Onset.lead...limit).contains(own.saturatingSubtract($0)) }
        }
    }

    private func isWithheld(_ group: Group) -> Bool { ledger[group.id]?.isUntold == true }

    // MARK: reading

    /// Returns the most frequent of the latest news. The rest of an import or a flood is left as it is.
    private func examined(_ news: [ErrorNews], at now: Timestamp) -> [ErrorNews] {
        let times = news.map(\.sighting.last)
        let present = times.filter { $0 <= now.saturatingAdd(Onset.lead) }
        guard let newest = present.max() ?? times.max() else { return [] }
        let latest = news.filter {
            (0...Onset.episode).contains(newest.saturatingSubtract($0.sighting.last))
        }
        return Array(
            latest.sorted { $0.sighting.count > $1.sighting.count }.prefix(Self.examinedMax))
    }

    private func forEach(
        in ranges: [TimeRange], _ body: (ErrorID, ErrorOccurrences) -> Void
    ) async throws(QueryError) {
        for slice in store.outline.slices(of: ranges) {
            try await store.forEach(query, in: slice) { body(ledger.id(of: $0), $0) }
        }
    }

    private func views(
        around news: [ErrorID: ErrorNews]
    ) async throws(QueryError) -> [ErrorID: Occurrences] {
        let ranges = news.values.map {
            TimeRange(
                first: $0.sighting.last.saturatingSubtract(Onset.episode),
                last: $0.sighting.last.saturatingAdd(Onset.lead))
        }
        var views: [ErrorID: Occurrences] = [:]
        try await forEach(in: ranges) { known, errors in
            guard let id = id(known, among: news) ?? (ledger[known] == nil ? nil : known) else {
                return
            }
            let sighting = ErrorSighting(errors, id: id)
            var view = views[id] ?? Occurrences(all: sighting)
            if views[id] != nil { view.all.merge(sighting) }
            if news[id] != nil {
                let times = view.times + errors.times.suffix(Self.examinedMax)
                view.times = times.sorted().suffix(Self.examinedMax)
            }
            views[id] = view
        }
        return views
    }

    /// News may be a family that the ledger does not have yet.
    private func id(_ id: ErrorID, among news: [ErrorID: some Any]) -> ErrorID? {
        if news[id] != nil { return id }
        return id.families.first { news[$0] != nil }
    }

    /// Returns the news, and the known groups that have begun shortly before some of it.
    private func groups(
        _ news: [ErrorID: ErrorNews], _ views: [ErrorID: Occurrences]
    ) async throws(QueryError) -> [Group] {
        func onsets(_ id: ErrorID) -> [Timestamp] {
            let record = ledger[id]
            return [record?.first ?? views[id]?.all.first, record?.surged, news[id]?.surgeStart]
                .compactMap(\.self)
        }
        let starts = news.keys.flatMap { onsets($0) + [views[$0]?.all.first ?? .min] }
        let known = views.keys.filter { id in
            news[id] == nil
                && onsets(id).contains { onset in
                    starts.contains {
                        (-Onset.lead...Onset.episode).contains($0.saturatingSubtract(onset))
                    }
                }
        }
        func byCount(_ ids: some Sequence<ErrorID>) -> [ErrorID] {
            ids.sorted { (views[$1]?.all.count ?? 0, $0) < (views[$0]?.all.count ?? 0, $1) }
        }
        var groups: [Group] = []
        for id in byCount(news.keys) + byCount(known).prefix(Self.examinedMax) {
            guard let view = views[id] else { continue }
            let sighting = news[id]?.sighting ?? view.all
            let lines = sighting.latest.key.lines(among: query)
            guard let line = try await store.line(of: lines, at: sighting.latestTime) else {
                continue
            }
            groups.append(
                Group(
                    line: ExaminedLine(line), sighting: sighting, news: news[id], view: view,
                    onsets: onsets(id)))
        }
        return groups
    }

    private struct Tests {
        let group: Group
        /// With all errors that are no symptoms, however old they are.
        var withAny: Coincidence
        /// With each group that has begun shortly before it.
        var byLeader: [ErrorID: Coincidence] = [:]
    }

    private func coincidences(
        of judged: [Group], with groups: [Group], at now: Timestamp
    ) async throws(QueryError) -> [ErrorID: Tests] {
        var all = judged.map { group in
            var times = group.view.times
            if group.line.isSymptom {
                let unsettled = TimeRange(first: now.saturatingSubtract(Self.settling), last: now)
                times.removeAll { $0 < group.sighting.first || unsettled.contains($0) }
            }
            // Two busy errors that have begun together meet by chance, unless one is an effect.
            let start = group.news?.surgeStart ?? group.onsets.min()
            let test = Coincidence(
                failures: times, controlsBefore: group.line.pointsElsewhere ? start : nil)
            var tests = Tests(group: group, withAny: test)
            for leader in groups
            where leader.id != group.id && hasBegun(leader, before: group, byAtMost: Onset.episode)
                && leader.sighting.latest.key.sharesEnvironment(with: group.sighting.latest.key)
            {
                tests.byLeader[leader.id] = test
            }
            return tests
        }
        let byID = Dictionary(groups.map { ($0.id, $0) }) { $1 }
        let needed = all.filter { $0.group.line.isSymptom || !$0.byLeader.isEmpty }
        try await forEach(in: needed.flatMap(\.withAny.ranges)) { known, errors in
            let id = id(known, among: byID) ?? known
            let isSymptom = byID[id]?.line.isSymptom ?? BareFailure.isTitle(errors.title)
            for index in all.indices {
                all[index].byLeader[id]?.add(errors.times)
                let own = all[index].group
                guard own.line.isSymptom, !isSymptom,
                    errors.key.sharesEnvironment(with: own.sighting.latest.key)
                else { continue }
                all[index].withAny.add(errors.times)
            }
        }
        return Dictionary(all.map { ($0.group.id, $0) }) { $1 }
    }
}

extension ErrorNews {
    fileprivate var surgeStart: Timestamp? {
        surge.map {
            sighting.last.saturatingSubtract(Int64($0.minutes) * 60 * .nanosecondsPerSecond)
        }
    }
}

extension ErrorKey {
    /// A proxy's or a database's streams often name no environment.
    fileprivate func sharesEnvironment(with other: ErrorKey) -> Bool {
        let names = [environment ?? "", other.environment ?? ""]
        return names[0] == names[1] || service != other.service && names.contains("")
    }
}
