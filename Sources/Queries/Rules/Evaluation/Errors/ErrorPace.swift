import LineStages
import LogEngine
import LogModel
import LogScan

/// Spaces the messages about a service that keeps logging new errors. It delays, and drops nothing.
///
/// Waits are in ticks: the rule's interval, but at most a minute.
struct ErrorPace: Equatable, Sendable {
    /// A message costs a point for each error, up to this number.
    private static let costMax: Int64 = 3
    private static let ticksPerPoint: Int64 = 20
    /// Beyond this debt the wait doubles with every two points.
    private static let freePoints: Int64 = 15
    private static let pointsMax: Int64 = 27
    /// Urgent news does not wait below this debt.
    private static let urgentPointsMax: Int64 = 45
    private static let waitTicksMax: Int64 = 60
    /// From this number of similar errors on, each doubles the wait for the next.
    private static let similarMin = 3
    private static let backlogAge = 600 * Timestamp.nanosecondsPerSecond

    var sentAt: Timestamp = 0
    /// When the debt is paid off.
    var paidAt: Timestamp = 0
    /// From the first to the last occurrence of the news that waits.
    var waitingSpan: Int64 = 0

    /// Returns whether old lines are arriving faster than time passes, as during an import.
    mutating func awaitsBacklog(_ news: [ErrorNews], at now: Timestamp, interval: Int64) -> Bool {
        let first = news.map(\.sighting.first).min() ?? now
        let last = news.map(\.sighting.last).max() ?? now
        let span = last.saturatingSubtract(first)
        let growth = span.saturatingSubtract(exchange(&waitingSpan, with: span))
        let isOld = now.saturatingSubtract(last) > Self.backlogAge
        return isOld && growth > Self.backlogAge.saturatingAdd(interval)
    }

    /// - Parameter similar: the number of recent errors with nearly the same message.
    func allows(_ news: ErrorNews, similar: Int, at now: Timestamp, tick: Int64) -> Bool {
        // Somebody waits for a return, and each needs a person's action.
        if news.kind == .returned || now < sentAt { return true }
        let debt = max(0, paidAt.saturatingSubtract(now)) / (Self.ticksPerPoint * tick)
        let isExempt = news.isUrgent && debt < Self.urgentPointsMax
        let forDebt = isExempt ? 0 : (debt - Self.freePoints) / 2
        let doublings = max(forDebt, Int64(similar - Self.similarMin + 1))
        if doublings <= 0 { return true }
        return now.saturatingSubtract(sentAt) >= tick
            * min(Self.waitTicksMax, 1 << min(doublings, 8))
    }

    mutating func rewind(by step: ClockStep) {
        let corrected = step.corrected(sentAt)
        paidAt = paidAt.saturatingSubtract(sentAt.saturatingSubtract(corrected))
        sentAt = corrected
    }

    mutating func send(_ news: [ErrorNews], at now: Timestamp, tick: Int64) {
        let point = Self.ticksPerPoint * tick
        let limit = news.contains(where: \.isUrgent) ? Self.urgentPointsMax : Self.pointsMax
        let charged = max(paidAt, now).saturatingAdd(point * min(Self.costMax, Int64(news.count)))
        paidAt = min(charged, now.saturatingAdd(point * (limit + Self.costMax)))
        sentAt = now
        waitingSpan = 0
    }
}

extension ErrorNews {
    fileprivate var isFrequent: Bool { sighting.count >= 5 }

    /// Whether it is more than a stray message. The title of a stack trace ends with its file.
    fileprivate var isUrgent: Bool {
        kind != .new || isFrequent || sighting.latest.title.hasSuffix(")")
    }
}

extension ErrorLedger {
    /// The rest follows with the next evaluation.
    static let digestErrorsMax = 1000

    /// Returns the news to send now, and records it. The rest is read again next time.
    mutating func select(_ news: [ErrorNews], at now: Timestamp, interval: Int64) -> [ErrorNews] {
        let tick = max(1, min(interval, 60 * .nanosecondsPerSecond))
        var due: [[ErrorNews]] = []
        var waiting: [ErrorNews] = []
        for (source, own) in Dictionary(grouping: news, by: \.sighting.id.source) {
            var pace = sources[source]?.pace ?? ErrorPace()
            let isAllowed = zip(own, similarCounts(of: own)).contains {
                pace.allows($0, similar: $1, at: now, tick: tick)
            }
            if !pace.awaitsBacklog(own, at: now, interval: interval) && isAllowed {
                pace.send(own, at: now, tick: tick)
                let ranked = own.filter(\.isUrgent) + own.filter { !$0.isUrgent }
                let isFlood = news.count > Self.digestErrorsMax
                due.append(isFlood ? ranked.movingNewestFirst(by: \.sighting.first) : ranked)
            } else {
                waiting += own
            }
            sources[source, default: Source()].pace = pace
        }
        let inTurns = due.flatMap { $0.enumerated() }.sorted {
            ($0.offset, $0.element.sighting.id) < ($1.offset, $1.element.sighting.id)
        }
        let sent = inTurns.prefix(Self.digestErrorsMax).map(\.element)
        waiting += inTurns.dropFirst(Self.digestErrorsMax).map(\.element)
        for news in sent { record(news, isTold: true) }
        postpone(waiting)
        trim(at: now)
        return sent
    }

    /// Leaves news to be read again by the next evaluation.
    mutating func postpone(_ news: [ErrorNews]) {
        let times = news.map { TimeRange(first: $0.sighting.first, last: $0.sighting.last) }
        position.setUnread(position.unread + times)
    }

    /// Records news that is not announced by itself. Returns false if it was skipped before.
    @discardableResult
    mutating func skip(_ news: ErrorNews) -> Bool {
        if self[news.sighting.id]?.isUntold == true { return false }
        record(news, isTold: false)
        return true
    }

    private mutating func record(_ news: ErrorNews, isTold: Bool) {
        // An old error that is first announced in a burst must not surge a minute later.
        let isLateBurst = self[news.sighting.id]?.isUntold == true && news.isFrequent
        add(news.sighting)
        self[news.sighting.id]?.isUntold = !isTold && news.kind != .surging
        if news.kind != .new || isLateBurst { self[news.sighting.id]?.surged = news.sighting.last }
    }

    /// For each news of one source, the recent errors with which it may yet be folded.
    private func similarCounts(of news: [ErrorNews]) -> [Int] {
        guard let sighting = news.first?.sighting else { return [] }
        let recent = variants(of: sighting.id.source, around: sighting.last)
        let families = recent.flatMap(ErrorFamily.all(of:)).map { ($0, 1) }
        let sizes = Dictionary(families, uniquingKeysWith: +)
        return news.map { news in
            guard news.kind == .new && !news.isFrequent else { return 0 }
            return ErrorFamily.all(of: news.sighting.id.variant).compactMap { sizes[$0] }.max() ?? 0
        }
    }
}
