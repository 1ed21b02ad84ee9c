import LogModel

/// Finds new timestamps for entries from the future, and for those without a usable time.
struct TimeRepair {
    /// 1973. Earlier timestamps come from a clock that was never set, or have the wrong unit.
    static let earliestPlausible: Timestamp = 100_000_000 * .nanosecondsPerSecond

    private let limits: PushLimits
    private let now: Timestamp
    private let newest: Timestamp

    init(_ limits: PushLimits, now: Timestamp) {
        self.limits = limits
        self.now = now
        newest = now.saturatingAdd(limits.creationGracePeriod)
    }

    /// Whether the sender gave no time, or one that a timestamp cannot hold.
    static func isMissing(_ time: Timestamp) -> Bool {
        time == PushJSON.noTimestamp || time == 0 || time == .min || time == .max
    }

    func isNeeded(for time: Timestamp) -> Bool {
        if time > newest { return limits.repairs(.gracePeriod) }
        if time == PushJSON.noTimestamp { return limits.repairEntries }
        return time < Self.earliestPlausible && now > Self.earliestPlausible
            && limits.ageFollowsRetention
    }

    /// Returns the rows that only their arrival can date, ascending by the time that they have.
    func undatedRows(of stream: PushedEntries.Stream, times old: [Timestamp]) -> [Int] {
        stream.rows.filter { isNeeded(for: old[$0]) && inAnotherUnit(old[$0]) == nil }
            .sorted { (old[$0], $0) < (old[$1], $1) }
    }

    /// Returns the new timestamps by row.
    func times(
        of stream: PushedEntries.Stream, in columns: EntryColumns, _ context: RepairContext
    ) -> [Int: Timestamp] {
        let old = columns.timestamps
        var times: [Int: Timestamp] = [:]
        for row in stream.rows where isNeeded(for: old[row]) {
            times[row] = inAnotherUnit(old[row])
        }
        let undated = undatedRows(of: stream, times: old)
        if undated.isEmpty { return times }
        var groups: [ArrivalTimes.Group] = []
        var repetitions: [Int: Int] = [:]
        for (position, row) in undated.enumerated() {
            var hasher = Hasher()
            hasher.combine(context.tenant)
            hasher.combine(stream.hash)
            hasher.combine(old[row])
            if position == 0 || old[row] != old[undated[position - 1]] {
                let key = hasher
                groups.append(
                    ArrivalTimes.Group(key: Self.isMissing(old[row]) ? nil : key.finalize()))
            }
            hasher.combine(columns.lines[columns.lineRange(row)].withUnsafeBytes(KeyedHash.of))
            hasher.combine(
                columns.metadata[columns.metadataRange(row)].withUnsafeBytes(KeyedHash.of))
            let hash = hasher.finalize()
            repetitions[hash, default: 0] += 1
            groups[groups.count - 1].hashes.append(hash &+ repetitions[hash, default: 0])
            groups[groups.count - 1].stored.append(context.storedTimes[row])
        }
        for (row, time) in zip(undated, context.arrivals.times(for: groups, now: now)) {
            times[row] = time
        }
        return times
    }

    /// Reads a number of seconds, milliseconds or microseconds that was sent as nanoseconds.
    private func inAnotherUnit(_ time: Timestamp) -> Timestamp? {
        guard time > 0, time < Self.earliestPlausible else { return nil }
        // Only the last year, so that hardly any uptime is taken for a date.
        let earliest = now.saturatingSubtract(365 * UTCDay.nanoseconds)
        let factors: [Int64] = [1000, 1_000_000, .nanosecondsPerSecond]
        return factors.map { time.saturatingMultiply(by: $0) }.first {
            $0 >= earliest && $0 <= newest
        }
    }
}
