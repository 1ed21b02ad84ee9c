import LogModel
import LogParsing
import LokiAPI

/// Decides the time of entries from the timestamps in their lines.
struct DetectedTimes: Sendable {
    enum Outcome {
        case absent, used
        /// The zone is probably wrong. A server would reject the entry.
        case inFuture
    }

    /// Nil for this machine's zone.
    var location: WallClockZone?
    /// The source knows when each line was written, which is better than a timestamp in an unknown zone.
    var hasSourceTimes = false
    /// Whole files are read, so a line without a timestamp gets that of the line before.
    var isBackfill = false
    private var localZone = WallClockZone()
    /// The zones that lines have named; nil for an unknown name.
    private var regions: [String: WallClockZone?] = [:]
    /// The latest timestamp, by slot.
    private var previous: [Int: Timestamp] = [:]

    /// Less than the servers' default `creation_grace_period`.
    private static let futureNanosecondsMax = 5 * 60 * Timestamp.nanosecondsPerSecond

    private static let regionsMax = 64

    mutating func forget(slot: Int) { previous[slot] = nil }

    mutating func apply(_ header: LineHeader, to record: inout Record, now: Timestamp) -> Outcome {
        // A container format, or an event of CloudWatch Logs, has a time of its own.
        let hasSourceTime = hasSourceTimes || record.time != record.givenTime || record.metadata.index(of: "event_id") != nil
        var outcome = Outcome.absent
        if let time = header.time.flatMap({ instant($0, reference: record.time, hasSourceTime: hasSourceTime) }),
            header.level != nil || !isData(time, slot: record.slot)
        {
            // The read time is the same whenever the agent reads the line again.
            let limit = (isBackfill ? max(now, record.time) : record.time).saturatingAdd(Self.futureNanosecondsMax)
            if time <= limit {
                record.time = time
                previous[record.slot] = time
                return .used
            }
            outcome = .inFuture
        }
        if isBackfill, !hasSourceTime, let time = previous[record.slot] { record.time = time }
        return outcome
    }

    /// Whether a timestamp is so much older than the one before that the line is rather a printed row of data.
    private func isData(_ time: Timestamp, slot: Int) -> Bool {
        previous[slot].map { $0.saturatingSubtract(time) > UTCDay.nanoseconds } ?? false
    }

    private mutating func instant(_ time: LineHeader.Time, reference: Timestamp, hasSourceTime: Bool) -> Timestamp? {
        switch time {
        case .unix(let time): return time
        case .written(let written):
            let isZoneCertain = written.hasZone && written.ambiguousOffsets.isEmpty
            if hasSourceTime && !isZoneCertain && location == nil { return nil }
            var limit = reference
            if case .date = written.day {} else { limit = wallTime(at: reference, written).saturatingAdd(Self.futureNanosecondsMax) }
            return written.wallTime(notAfter: limit).map { instant(wall: $0, written) }
        }
    }

    private mutating func instant(wall: Timestamp, _ written: WrittenTime) -> Timestamp {
        if let name = written.region, let time = instant(wall: wall, region: name) { return time }
        guard let offset = written.offsetSeconds else { return defaultInstant(wall: wall) }
        if !written.ambiguousOffsets.isEmpty {
            // The default zone decides whether `CST` is in America or in China.
            let time = defaultInstant(wall: wall)
            if written.ambiguousOffsets.contains(wall.saturatingSubtract(time) / .nanosecondsPerSecond) { return time }
        }
        return wall.saturatingSubtract(offset * .nanosecondsPerSecond)
    }

    private mutating func defaultInstant(wall: Timestamp) -> Timestamp { location?.instant(wall: wall) ?? localZone.instant(wall: wall) }

    private mutating func instant(wall: Timestamp, region name: String) -> Timestamp? {
        if regions.index(forKey: name) == nil {
            if regions.count >= Self.regionsMax { regions.removeAll() }
            regions.updateValue(WallClockZone(named: name), forKey: name)
        }
        return regions[name, default: nil]?.instant(wall: wall)
    }

    private mutating func wallTime(at time: Timestamp, _ written: WrittenTime) -> Timestamp {
        // The second step corrects the offset near a clock change.
        var wall = time
        for _ in 0..<2 { wall = time.saturatingAdd(wall.saturatingSubtract(instant(wall: wall, written))) }
        return wall
    }
}
