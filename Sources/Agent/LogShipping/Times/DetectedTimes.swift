import LineReading
import LogModel
import LogParsing

/// Ranks the evidence for an entry's time, for all sources (decision 0074):
///
/// 1. a logger's timestamp with a stated zone;
/// 2. the time from the transport;
/// 3. a zoneless timestamp, in the zone that puts it into the line's ``WriteWindow``;
/// 4. for a printed record, the end of that window;
/// 5. any other timestamp, in its writer's learned zone or the default one: it is of a backlog.
struct DetectedTimes: Sendable {
    enum Outcome {
        case absent, used
        /// The zone is probably wrong. A server would reject the entry.
        case inFuture
    }

    /// Which lines may get the time of a field such as `time_iso8601`. The time is part of an
    /// entry's identity, so a line that an earlier release may have sent must not get another.
    enum SecondaryTimes {
        case ignored
        /// Only a ``BackfillHistory`` tells that lines were sent, and it covers only these.
        case beforeFirstTimestamp
        case used
    }

    var secondaryTimes = SecondaryTimes.ignored
    var zones = TimeZones()
    /// The source knows when each line was written or sent.
    var hasSourceTimes = false
    /// A `timestamp` stage has run, and its result takes precedence.
    var keepsChangedTimes = false
    /// Whole files are read, so a line without a timestamp gets that of the line before.
    var isBackfill = false
    /// The latest timestamp, by slot.
    private var previous = SlotTable<Timestamp>()
    /// By the address and host name of a syslog sender.
    private var senders = RecentlyUsed<String, WriteObserver>(bytesMax: 4 << 20)

    /// A timestamp that is this close to the transport's time is that of the line.
    private static let agreementNanoseconds = 2 * Timestamp.nanosecondsPerSecond
    private static let senderBytes = 400

    mutating func resume(slot: Int, after time: Timestamp) { previous[slot] = time }

    mutating func forget(slot: Int) { previous[slot] = nil }

    mutating func apply(_ header: LineHeader, to record: inout Record, now: Timestamp) -> Outcome {
        if keepsChangedTimes && record.time != record.givenTime { return .absent }
        // A container format, or an event of CloudWatch Logs, has a time of its own.
        let hasSourceTime =
            hasSourceTimes || record.time != record.givenTime
            || record.metadata.index(of: "event_id") != nil
        if record.hasZonelessTime { placeSyslogHeader(of: &record) }
        let time = record.line.withUnsafeBytes { line -> Timestamp? in
            var header = header
            if secondaryTimes != .ignored && !header.hasTime && !hasSourceTime {
                header.time = LineHeader.secondaryTime(of: line)
            }
            guard let claim = ClaimedTime(header, of: line) else { return nil }
            return hasSourceTime ? rank(claim, againstTransportOf: record) : rank(claim, of: record)
        }
        // The read time is the same whenever the agent reads the line again.
        let present = isBackfill ? max(now, record.time) : record.time
        if let time, time <= present.saturatingAdd(TimeZones.futureNanosecondsMax) {
            record.time = time
            previous[record.slot] = time
            record.assumedTime = nil
            if secondaryTimes == .beforeFirstTimestamp && header.hasTime {
                secondaryTimes = .ignored
            }
            return .used
        }
        if isBackfill, !hasSourceTime, let time = previous[record.slot] {
            record.time = time
            record.assumedTime = AssumedTime(time, isInherited: true)
        }
        record.assumedTime?.replacesFutureTime = time != nil
        return time == nil ? .absent : .inFuture
    }

    /// Returns nil if the transport's time wins.
    private mutating func rank(_ claim: ClaimedTime, againstTransportOf record: Record)
        -> Timestamp?
    {
        let isStated = zones.isStated(claim.time)
        guard isStated || record.isUnwrapped,
            let time = zones.instant(claim.time, readAt: record.time)
        else { return nil }
        let distance = record.time.saturatingSubtract(time).magnitude
        if distance <= Self.agreementNanoseconds { return time }
        if !isStated { return nil }
        // A syslog sender may have queued the message for any time.
        let isReceipt = record.time == record.givenTime && record.isFromSyslog
        switch claim.kind {
        case .printed: return nil
        case .plain: guard isReceipt else { return nil }
        case .logged: guard isReceipt || distance <= UTCDay.nanoseconds else { return nil }
        }
        var moment = WriteWindow()
        moment.start = record.time
        return self.time(claim.time, layout: "", in: moment, readAt: record.time)
    }

    /// Returns nil if the read time wins.
    private mutating func rank(_ claim: ClaimedTime, of record: Record) -> Timestamp? {
        guard
            let time = time(
                claim.time, layout: claim.layout, in: record.window, readAt: record.time)
        else { return nil }
        if let start = record.window.start,
            time < start.saturatingSubtract(Self.agreementNanoseconds)
                || time > record.time.saturatingAdd(Self.agreementNanoseconds),
            claim.kind == .printed
        {
            return nil
        }
        // A line that goes back so far is rather a printed row of data.
        let step = previous[record.slot]?.saturatingSubtract(time) ?? 0
        return step > UTCDay.nanoseconds && !claim.hasLevel && claim.kind != .logged ? nil : time
    }

    private mutating func time(
        _ time: LineHeader.Time, layout: @autoclosure () -> String, in window: WriteWindow,
        readAt end: Timestamp
    ) -> Timestamp? {
        if let reading = zones.fit(time, layout: layout(), into: window, readAt: end) {
            return reading.time
        }
        if case let offset?? = zones.learnedOffsets(time, layout: layout(), window).first,
            let learned = zones.instant(time, offset: offset, readAt: end),
            learned <= end.saturatingAdd(TimeZones.futureNanosecondsMax)
        {
            return learned
        }
        return zones.instant(time, readAt: end)
    }

    /// Finds the zone of a time that a `timestamp` stage has read as UTC.
    mutating func instant(wall: Timestamp, of record: borrowing Record) -> Timestamp {
        guard wall >= 0 else { return wall }
        var window = record.window
        if hasSourceTimes || record.time != record.givenTime
            || record.metadata.index(of: "event_id") != nil
        {
            window.start = record.time
            window.isLive = true
        }
        let layout = window.zones.first { !$0.layout.isEmpty }?.layout ?? ""
        return time(Self.zoneless(wall), layout: layout, in: window, readAt: record.time) ?? wall
    }

    private static func zoneless(_ wall: Timestamp) -> LineHeader.Time {
        let date = CivilDate(dayNumber: UTCDay.number(wall))
        return .written(
            WrittenTime(
                day: .date(date), nanoseconds: wall % UTCDay.nanoseconds, offsetSeconds: nil))
    }

    /// Finds the zone of an RFC 3164 time, which the parser has read as UTC.
    private mutating func placeSyslogHeader(of record: inout Record) {
        guard record.time >= 0 else { return }
        let header = Self.zoneless(record.time)
        let layout = ClaimedTime.syslogLayout
        var window = record.window
        if hasSourceTimes {
            // A `syslog` source's default zone is UTC.
            guard let address = record.metadata["sender"] else { return }
            let sender = "\(address) \(record.senderHost ?? "")"
            let utc = WriteWindow.Zone(layout: layout, offsetSeconds: 0)
            var observer = senders.value(sender) ?? WriteObserver(zones: [utc])
            window = observer.observe(header: header, now: record.givenTime, &zones)
            senders.keep(observer, for: sender, bytes: Self.senderBytes + sender.utf8.count)
        }
        record.time =
            time(header, layout: layout, in: window, readAt: record.givenTime) ?? record.time
        previous[record.slot] = record.time
        if secondaryTimes == .beforeFirstTimestamp { secondaryTimes = .ignored }
    }
}
