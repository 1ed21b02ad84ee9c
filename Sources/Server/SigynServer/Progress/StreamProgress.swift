import LogModel
import Rules

/// A hash of a stream's labels, so that the catalog keeps no label of lines that get deleted.
struct StreamKey: Hashable, Sendable {
    let hash: Int64
}

extension StreamKey {
    init(_ stream: Labels) {
        hash = Int64(stream.encoded.count) << 32 | Int64(CRC32C.checksum(stream.encoded))
    }
}

/// How far a stream has delivered its lines, and how late it usually does. Its size is constant.
struct StreamProgress: Equatable, Sendable {
    /// The pushes of up to a minute.
    struct Sample: Hashable, Sendable {
        var start: Timestamp
        var ages: LineAges
        var newest: Timestamp

        var delay: Int64 { ages.delay }
    }

    /// A shorter delay is prompt.
    static let latenessMin = SourceEvidence.latenessMin
    private static let second = Timestamp.nanosecondsPerSecond
    private static let samplesMax = 5
    private static let coveredMax = 4
    /// For the order of pushes, and for the gaps between them.
    private static let memory = 3600 * second

    /// The timestamps of its recent pushes, ascending and disjoint.
    var covered: [TimeRange] = []
    var samples: [Sample] = []
    /// The times of its last stored push, of the last with current lines, and of the last that
    /// reached back before earlier ones. 0: never.
    var storedAt: Timestamp = 0
    var caughtUpAt: Timestamp = 0
    var unorderedAt: Timestamp = 0
    /// The time of its last push with a late line; 0: never.
    var lateAt: Timestamp = 0
    /// The latest series of its rejected pushes.
    var rejection: Outage?
    /// A hash of who has last pushed it; 0: unknown.
    var client: Int64 = 0

    var newest: Timestamp { covered.last?.end ?? 0 }

    /// Whether lines before the newest may still come, as with several senders or parallel retries.
    var isUnordered: Bool { storedAt.saturatingSubtract(unorderedAt) < Self.memory }

    /// The time within which its lines usually arrive; 0 until two samples agree.
    var lateness: Int64 {
        guard samples.count >= 2, let first = samples.first, let last = samples.last else {
            return 0
        }
        // Lines that advance much faster than the clock are a backfill.
        let elapsed = storedAt.saturatingSubtract(first.start).saturatingAdd(Self.second)
        let advance = last.newest.saturatingSubtract(first.newest)
        if advance / 4 > elapsed { return 0 }
        let delays = samples.map(\.delay).sorted()
        // The median ignores a straggler, and two prompt samples end a late period.
        let recent = max(last.delay, samples[samples.count - 2].delay)
        let usual = min(delays[(delays.count - 1) / 2], recent)
        return delays.last { $0 / 3 <= usual / 2 } ?? usual
    }

    /// The longest recent time between its deliveries.
    var pause: Int64 {
        zip(samples, samples.dropFirst()).map { $1.start.saturatingSubtract($0.start) }.max() ?? 0
    }

    /// Whether other nodes and the next process need to know it.
    var isNotable: Bool {
        rejection != nil || caughtUpAt < storedAt
            || samples.suffix(2).contains { $0.delay >= Self.latenessMin }
    }

    /// - Parameters:
    ///   - lines: from the oldest to the newest timestamp of the push.
    ///   - outages: whose backlog says nothing about lateness.
    mutating func store(
        _ lines: TimeRange, ages: LineAges, at now: Timestamp, after outages: [Outage]
    ) {
        let delay = now.saturatingSubtract(lines.start)
        let isPrompt = delay < Self.latenessMin
        if !isPrompt { lateAt = now }
        // A client repeats a whole push if one of its streams is rejected.
        if !isPrompt && lines.end == newest { return }
        let usual = isPrompt ? 0 : lateness
        let due = lines.start.saturatingAdd(usual)
        func explains(_ outage: Outage) -> Bool {
            due >= outage.lineTimes.start && due <= outage.retryDeadline
        }
        if newest.saturatingSubtract(lines.start) > Outage.batchTime { unorderedAt = now }
        let lag = now.saturatingSubtract(lines.end).saturatingSubtract(usual)
        if isPrompt || lag <= Outage.batchTime { caughtUpAt = now }
        storedAt = now
        cover(lines)
        if !isPrompt && (outages.contains(where: explains) || rejection.map(explains) == true) {
            return
        }
        addSample(ages, at: now)
    }

    mutating func reject(for cause: Outage.Cause, at now: Timestamp) {
        var new = Outage(cause: cause, start: now, end: now)
        if let rejection, caughtUpAt <= rejection.end, now <= rejection.retryDeadline {
            new.start = rejection.start
        }
        rejection = new
    }

    /// Adds what another node has seen.
    mutating func merge(_ other: StreamProgress) {
        for lines in other.covered { cover(lines) }
        let all = Set(samples + other.samples).sorted { $0.start < $1.start }
        samples = all.suffix(Self.samplesMax)
        if client == 0 || other.storedAt > storedAt { client = other.client }
        storedAt = max(storedAt, other.storedAt)
        caughtUpAt = max(caughtUpAt, other.caughtUpAt)
        unorderedAt = max(unorderedAt, other.unorderedAt)
        lateAt = max(lateAt, other.lateAt)
        rejection = [rejection, other.rejection].compactMap(\.self).lastJoined
        // A node joins its rejections unless it has seen the retries itself.
        guard let joined = rejection, joined.cause.isThrottling else { return }
        let wasInterrupted = samples.contains { $0.start > joined.start && $0.start < joined.end }
        let isCurrent = joined.end.saturatingSubtract(caughtUpAt) < 10 * Self.second
        if wasInterrupted && isCurrent { rejection?.start = joined.end }
    }

    /// Returns what has not expired, if anything.
    func recent(at now: Timestamp) -> StreamProgress? {
        var recent = self
        if let rejection, now.saturatingSubtract(rejection.end) > Self.memory {
            recent.rejection = nil
        }
        let lifetime = recent.isNotable ? Outage.retention : 3 * Outage.retryTimeMax
        let isIdle = now.saturatingSubtract(storedAt) > lifetime
        return isIdle && recent.rejection == nil ? nil : recent
    }

    private mutating func addSample(_ ages: LineAges, at now: Timestamp) {
        // Samples grow from a second to a minute, so that a new stream is known soon.
        let observed = now.saturatingSubtract(samples.first?.start ?? now)
        let length = min(max(observed / 4, Self.second), 60 * Self.second)
        if let last = samples.last, (0..<length).contains(now.saturatingSubtract(last.start)) {
            samples[samples.count - 1].ages.add(ages)
            samples[samples.count - 1].newest = newest
            return
        }
        if samples.count >= Self.samplesMax { samples.removeFirst() }
        samples.append(Sample(start: now, ages: ages, newest: newest))
    }

    /// Keeps only the longest gaps, so those that are usual for the stream disappear.
    private mutating func cover(_ lines: TimeRange) {
        // Most pushes continue the last one.
        if let last = covered.last, lines.start >= last.start,
            lines.start.saturatingSubtract(last.end) <= Outage.batchTime
        {
            covered[covered.count - 1].end = max(last.end, lines.end)
            return
        }
        let place = covered.lastIndex { $0.start <= lines.start }.map { $0 + 1 } ?? 0
        covered.insert(lines, at: place)
        while covered.count > 1, newest.saturatingSubtract(covered[1].start) > Self.memory {
            covered[1].end = max(covered[0].end, covered[1].end)
            covered[1].start = covered[0].start
            covered.removeFirst()
        }
        while let next = covered.indices.dropFirst().min(by: { gap(before: $0) < gap(before: $1) }),
            covered.count > Self.coveredMax || gap(before: next) <= Outage.batchTime
        {
            let removed = covered.remove(at: next)
            covered[next - 1].end = max(covered[next - 1].end, removed.end)
        }
    }

    private func gap(before index: Int) -> Int64 {
        covered[index].start.saturatingSubtract(covered[index - 1].end)
    }
}
