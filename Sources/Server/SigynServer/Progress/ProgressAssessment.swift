import LogModel
import LogScan
import Rules

/// Decides from the progress on all nodes which lines a rule has to wait for.
struct ProgressAssessment {
    private static let second = Timestamp.nanosecondsPerSecond
    private static let minute = 60 * second
    /// A client that delivers a backlog pauses for less than this.
    private static let drainPauseMax = 10 * second

    private let progress: TenantProgress
    /// Those that concern all streams.
    private let outages: [Outage]
    private let lookback: Int64
    private let now: Timestamp
    /// A shorter delay or gap changes too little of a window to wait for it.
    private let tolerance: Int64

    init(_ progress: TenantProgress, windows: SourceEvidence.Windows, now: Timestamp) {
        let progress = progress.withoutFuture(at: now)
        self.progress = progress
        lookback = min(max(0, windows.lookback), 26 * 60 * Self.minute)
        self.now = now
        tolerance = min(max(windows.shortest / 4, StreamProgress.latenessMin), 30 * Self.second)
        outages = progress.outages.filter { $0.isLasting(at: now) }.compactMap { outage in
            var outage = outage
            if outage.isOpen, progress.storedAt.saturatingSubtract(outage.start) > Self.second {
                // Another node stores pushes, and a load balancer finds it within a minute.
                if outage.cause.isThrottling { return nil }
                outage.end = min(outage.end, outage.start.saturatingAdd(Self.minute))
                outage.isOpen = false
            }
            if now > outage.retryDeadline { outage.isOpen = false }
            return outage
        }
    }

    /// The streams with lines in this time need a closer look; nil if all is prompt.
    var timeOfInterest: TimeRange? {
        var starts = outages.filter(isRecent).map(\.start)
        for stream in progress.streams.values {
            let owes = backlogCause(of: stream, serviceStoredAt: 0) != nil
            guard owes || lateness(of: stream) != nil || stream.rejection.map(isRecent) == true
            else { continue }
            starts.append(stream.covered.isEmpty ? now : stream.newest)
            if let rejection = stream.rejection, isRecent(rejection) {
                starts.append(rejection.start)
            }
        }
        guard let first = starts.min() else { return nil }
        let start = min(first, awaited?.start ?? first)
        return TimeRange(start: start.saturatingSubtract(max(lookback, Self.minute)), end: now)
    }

    /// - Parameter streams: those of the rule in ``timeOfInterest``; nil if they are unknown.
    func evidence(for streams: [Labels]?) -> SourceEvidence {
        var evidence = SourceEvidence()
        let open = outages.last(where: \.isOpen)
        if let awaited, open != nil || streams == nil {
            let reason = (open ?? awaited).cause.explanation
            evidence.backlogs = [
                .init(stream: nil, completeUntil: awaited.lineTimes.start, reason: reason)
            ]
        }
        let known = withRejectionsOfClients(streams ?? [])
        let storedAt = Dictionary(
            known.map { (ServiceKey(of: $0), $1.storedAt) }, uniquingKeysWith: max)
        for (labels, stream) in known {
            addLateness(of: stream, labels, to: &evidence)
            addHoles(of: stream, labels, to: &evidence)
            guard open == nil else { continue }
            let serviceStoredAt = storedAt[ServiceKey(of: labels)] ?? 0
            guard let outage = backlogCause(of: stream, serviceStoredAt: serviceStoredAt) else {
                continue
            }
            let first = lineTimes(of: stream, in: outage).start
            let until = stream.isUnordered ? first : max(first, stream.newest)
            evidence.backlogs.append(
                .init(stream: labels, completeUntil: until, reason: outage.cause.explanation))
        }
        // Other streams of a client wait behind its rejected push.
        let lasting = progress.streams.values.compactMap(\.rejection)
            .filter { $0.length >= Outage.batchTime }
        let times = (outages + lasting).map(reach) + known.compactMap { retriedTimes(of: $1) }
        evidence.outages = TimeRange.all.gaps(between: TimeRange.all.gaps(between: times))
        return evidence
    }

    /// A client that repeats a rejected push holds back its other streams, which the server never
    /// sees. They share the rejection, unless their service has delivered current lines meanwhile.
    private func withRejectionsOfClients(_ streams: [Labels]) -> [(Labels, StreamProgress)] {
        var stuck: [Int64: Outage] = [:]
        for stream in progress.streams.values {
            guard let rejection = stream.rejection, rejection.length >= Self.second else {
                continue
            }
            let isStored = stream.storedAt > rejection.end
            if isStored && now.saturatingSubtract(stream.storedAt) > Outage.batchTime { continue }
            if rejection.end > stuck[stream.client]?.end ?? .min {
                stuck[stream.client] = rejection
            }
        }
        let known = streams.map { ($0, progress.streams[StreamKey($0)] ?? StreamProgress()) }
        let caughtUpAt = Dictionary(
            known.map { (ServiceKey(of: $0), $1.caughtUpAt) }, uniquingKeysWith: max)
        return known.map { labels, stream in
            guard let rejection = stuck[stream.client],
                rejection.end > stream.rejection?.end ?? .min,
                let last = caughtUpAt[ServiceKey(of: labels)],
                last.saturatingSubtract(rejection.start) <= StreamProgress.latenessMin
            else { return (labels, stream) }
            var waiting = stream
            waiting.rejection = rejection
            return (labels, waiting)
        }
    }

    /// The outage after which clients may not have tried again yet.
    private var awaited: Outage? {
        outages.lastJoined.flatMap { now <= $0.retryDeadline ? $0 : nil }
    }

    private func isRecent(_ outage: Outage) -> Bool {
        // The evaluation that follows the deadline still needs the holes.
        let margin = min(lookback, 5 * Self.minute) + 2 * Self.minute
        return now.saturatingSubtract(margin) <= outage.retryDeadline
    }

    /// The timestamps of the lines that may have waited for a retry.
    private func reach(of outage: Outage) -> TimeRange {
        TimeRange(start: outage.lineTimes.start, end: min(outage.retryDeadline, now))
    }

    private func retriedTimes(of stream: StreamProgress) -> TimeRange? {
        stream.rejection.map { lineTimes(of: stream, in: $0) }
    }

    private func lineTimes(of stream: StreamProgress, in outage: Outage) -> TimeRange {
        let lateness = stream.lateness
        return TimeRange(
            start: outage.lineTimes.start.saturatingSubtract(lateness),
            end: outage.end.saturatingSubtract(lateness))
    }

    private func outages(of stream: StreamProgress) -> [Outage] {
        stream.rejection.map { outages + [$0] } ?? outages
    }

    /// Returns the outage whose lines the stream still owes.
    private func backlogCause(of stream: StreamProgress, serviceStoredAt: Timestamp) -> Outage? {
        let unsettled = outages(of: stream).filter { stream.caughtUpAt < $0.end }
        guard let outage = unsettled.lastJoined else { return nil }
        let owed = lineTimes(of: stream, in: outage)
        if stream.storedAt >= outage.end {
            let waited = stream.storedAt.saturatingSubtract(outage.start)
            let silence = now.saturatingSubtract(stream.storedAt)
            let isBacklog = stream.newest >= owed.start.saturatingSubtract(Self.minute)
            if isBacklog && silence < min(waited / 2, Self.drainPauseMax) { return outage }
            // Its retry was stored, and nothing has followed.
            if stream.newest >= owed.end || outage.end == stream.rejection?.end { return nil }
        }
        // If its service has resumed, it is probably just quiet.
        let isQuiet = serviceStoredAt >= outage.end && outage.end != stream.rejection?.end
        if isQuiet && now.saturatingSubtract(outage.end) > Outage.usualRetryTime { return nil }
        return now <= outage.retryDeadline ? outage : nil
    }

    /// Some clients send current lines first and retry the old ones later, and some never retry.
    /// A push that hung until the outage ended can leave a hole before its stream has resumed.
    private func addHoles(
        of stream: StreamProgress, _ labels: Labels, to evidence: inout SourceEvidence
    ) {
        for outage in outages(of: stream) {
            guard isRecent(outage), outage.length >= tolerance else { continue }
            let owed = lineTimes(of: stream, in: outage)
            let hasResumed = stream.caughtUpAt >= outage.end
            let isRetrying =
                hasResumed && stream.unorderedAt >= outage.end && now <= outage.retryDeadline
            let lengthMin = isRetrying ? tolerance : max(tolerance, outage.length / 3)
            let gap = owed.gaps(between: stream.covered).first {
                $0.end.saturatingSubtract($0.start) >= lengthMin
                    && (hasResumed || $0.end < stream.newest)
            }
            guard let gap else { continue }
            let isPrompt = stream.lateness < tolerance
            let time = isPrompt ? TimeRange(start: outage.start, end: outage.end) : owed
            evidence.holes.append(.init(stream: labels, time: time))
            guard isRetrying else { continue }
            evidence.backlogs.append(
                .init(stream: labels, completeUntil: gap.start, reason: outage.cause.explanation))
        }
    }

    /// Returns nil for a prompt stream, and for one whose silence has filled a whole window.
    private func lateness(of stream: StreamProgress) -> Int64? {
        let lateness = stream.lateness
        guard lateness >= tolerance else { return nil }
        let allowed = stream.pause.saturatingMultiply(by: 2).saturatingAdd(lookback + Self.minute)
        var expiry = stream.storedAt.saturatingAdd(allowed)
        for outage in outages(of: stream).sorted(by: { $0.start < $1.start }) {
            if outage.start > expiry { break }
            expiry = max(expiry, outage.retryDeadline.saturatingAdd(allowed))
        }
        return now <= expiry ? lateness : nil
    }

    private func addLateness(
        of stream: StreamProgress, _ labels: Labels, to evidence: inout SourceEvidence
    ) {
        guard let lateness = lateness(of: stream) else { return }
        // The next delivery may take a little longer than the recent ones.
        let due = now.saturatingSubtract(lateness).saturatingSubtract(lateness / 10)
        let until = stream.isUnordered ? due : max(due, stream.newest)
        evidence.late.append(.init(stream: labels, lateness: lateness, completeUntil: until))
    }
}
