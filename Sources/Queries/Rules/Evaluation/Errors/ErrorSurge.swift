import LogEngine
import LogModel
import LogQL
import LogScan

/// The last minutes of a known error, in which it was far more frequent than before.
struct ErrorSurge: Equatable, Sendable {
    /// The longest window and more than an hour before it, so that an hourly job is usual.
    static let historyMinutes = 100
    private static let windows = [1, 2, 5, 10, 30]
    private static let countMin = 20

    var minutes: Int
    var count: Int
    var usualCount: Double

    /// Returns the windows that exceed both the mean and every peak before them, shortest first.
    ///
    /// - Parameters:
    ///   - counts: by minute, newest first.
    ///   - age: the whole minutes since its first occurrence. Earlier ones are no baseline.
    ///   - untold: the occurrences that no message has included.
    static func candidates(in counts: [Int], age: Int, untold: Int) -> [ErrorSurge] {
        windows.compactMap { minutes in
            let baselineMinutes = min(age, counts.count) - minutes
            let count = min(untold, counts.prefix(minutes).reduce(0, +))
            guard baselineMinutes > 0, count >= max(countMin, 2 * minutes) else { return nil }
            let before = counts.dropFirst(minutes)
            let scale = Double(minutes) / Double(baselineMinutes)
            let usual = Double(before.reduce(0, +)) * scale
            let surge = ErrorSurge(minutes: minutes, count: count, usualCount: usual)
            // A short baseline may have had few occurrences by chance.
            let isAboveMean = Excess.isSignificant(Double(count), expected: usual + scale)
            return isAboveMean && surge.exceedsPeaks(of: before) ? surge : nil
        }
    }

    /// Whether nearly all of it lies within two minutes, as in a deployment.
    func isBrief(in counts: [Int]) -> Bool {
        (0..<minutes).contains { 5 * counts.dropFirst($0).prefix(2).reduce(0, +) >= 4 * count }
    }

    func exceedsPeaks(of counts: ArraySlice<Int>) -> Bool {
        let peak = counts.indices.lazy.map { counts[$0...].prefix(minutes).reduce(0, +) }.max()
        return Excess.isSignificant(Double(count), expected: Double(peak ?? 0))
    }
}

/// Finds the surges among known errors that have just occurred. Each step reads more than the one
/// before, for fewer groups.
struct SurgeSearch {
    private struct Counts {
        /// Newest first.
        var byMinute: [Int]
        var untold = 0
    }

    private static let minute = 60 * Timestamp.nanosecondsPerSecond
    /// Covers timestamps in the wrong zone. An older surge is history.
    private static let ageMax = 15 * 60 * minute
    private static let errorAgeMin = 3 * minute
    private static let spacing = 60 * minute
    private static let glance = (minutes: 5, countMin: 10)
    /// Covers a change of daylight saving time, and a job that starts late.
    private static let rhythmMinutes = 90
    private static let rhythmDays: [Int64] = [1, 7]
    private static let weekMinutes = 7 * 24 * 60

    let ledger: ErrorLedger
    let query: LogQuery
    let store: any StoredErrors

    func news(_ known: [ErrorSighting], at now: Timestamp) async throws(QueryError) -> [ErrorNews] {
        var suspects = known.filter { maySurge($0, at: now) }
        let latest = try await counts(of: suspects, minutes: Self.glance.minutes)
        suspects.removeAll { latest[$0.id]?.untold ?? 0 < Self.glance.countMin }

        let recent = try await counts(of: suspects, minutes: ErrorSurge.historyMinutes)
        var surges: [ErrorID: [ErrorSurge]] = [:]
        for suspect in suspects {
            guard let counts = recent[suspect.id], let record = ledger[suspect.id] else { continue }
            let age = Int(suspect.last.saturatingSubtract(record.first) / Self.minute)
            surges[suspect.id] = ErrorSurge.candidates(
                in: counts.byMinute, age: age, untold: counts.untold)
        }

        for days in Self.rhythmDays {
            suspects.removeAll { surges[$0.id]?.first == nil }
            let offset = days * UTCDay.nanoseconds - Int64(Self.rhythmMinutes) * Self.minute
            let past = try await counts(
                of: suspects, minutes: 2 * Self.rhythmMinutes, offset: offset)
            for (id, counts) in past {
                surges[id]?.removeAll { !$0.exceedsPeaks(of: counts.byMinute[...]) }
            }
        }

        // Deployments have no rhythm, so a brief surge must exceed every peak of the week.
        suspects.removeAll { surges[$0.id]?.first == nil }
        let beforeRecent = Int64(ErrorSurge.historyMinutes) * Self.minute
        let week = try await counts(of: suspects, minutes: Self.weekMinutes, offset: beforeRecent)
        for (id, past) in week {
            let latest = recent[id]?.byMinute ?? []
            surges[id]?.removeAll {
                $0.isBrief(in: latest) && !$0.exceedsPeaks(of: past.byMinute[...])
            }
        }
        // The counts may be partial. A slow search must not keep new errors from being sent.
        guard store.hasTime else { return [] }
        return suspects.compactMap { suspect in
            surges[suspect.id]?.first.map {
                ErrorNews(kind: .surging, sighting: suspect, surge: $0)
            }
        }
    }

    private func maySurge(_ sighting: ErrorSighting, at now: Timestamp) -> Bool {
        guard let record = ledger[sighting.id], sighting.last > record.last else { return false }
        return now.saturatingSubtract(sighting.last) < Self.ageMax
            && sighting.last.saturatingSubtract(record.first) >= Self.errorAgeMin
            && sighting.last.saturatingSubtract(record.surged ?? .min) >= Self.spacing
    }

    /// Counts the minutes that end `offset` before each group's last occurrence.
    private func counts(
        of groups: [ErrorSighting], minutes: Int, offset: Int64 = 0
    ) async throws(QueryError) -> [ErrorID: Counts] {
        if groups.isEmpty { return [:] }
        var periods: [ErrorID: TimeRange] = [:]
        for group in groups {
            let end = group.last.saturatingSubtract(offset).saturatingAdd(1)
            let start = end.saturatingSubtract(Int64(minutes) * Self.minute)
            periods[group.id] = TimeRange(start: start, end: end)
        }
        var found = periods.mapValues { _ in Counts(byMinute: Array(repeating: 0, count: minutes)) }
        var narrowed = query
        narrowed.matchers.append(Matcher(services: groups.map(\.latest.key.service)))
        for slice in store.outline.slices(of: Array(periods.values)) where store.hasTime {
            try await store.forEach(narrowed, in: slice) { errors in
                let id = ledger.id(of: errors)
                guard let period = periods[id], var counts = found.removeValue(forKey: id) else {
                    return
                }
                let told = ledger[id]?.last ?? .min
                for time in errors.times where period.contains(time) {
                    counts.byMinute[Int((period.end - 1 - time) / Self.minute)] += 1
                    if time > told { counts.untold += 1 }
                }
                found[id] = counts
            }
        }
        return found
    }
}
