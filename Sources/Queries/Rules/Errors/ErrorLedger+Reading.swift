import LogEngine
import LogModel
import LogQL
import LogScan

/// Something about a group that nobody has been told.
struct ErrorNews: Sendable {
    var kind: ErrorEvent.Kind
    var sighting: ErrorSighting
    var surge: ErrorSurge?
}

/// Separates the lines that a rule without a ledger announces from those that it only learns.
public struct ErrorRuleStart: Sendable {
    /// Lines with timestamps from here to the present are announced.
    var time: Timestamp
    /// So are those that have arrived after this mark.
    var mark: UInt64?

    public init(time: Timestamp, mark: UInt64?) {
        self.time = time
        self.mark = mark
    }
}

/// Brings a ledger up to date with one snapshot of the store.
extension ErrorLedger {
    init(_ start: ErrorRuleStart, store: StoreOutline, at now: Timestamp) {
        self.init(position: ErrorPosition(readAt: now))
        position.advance(to: store, at: now)
        let arrived = start.mark.flatMap { store.history?.changes(sinceMark: $0) } ?? []
        position.setUnread(
            arrived.filter { $0 != .all } + [TimeRange(first: start.time, last: now)])
    }

    /// Returns the news among the lines that have arrived. The caller passes each to
    /// ``select(_:at:interval:)`` or ``skip(_:)``.
    mutating func read(
        _ query: LogQuery, from store: any StoredErrors, at now: Timestamp
    ) async throws(QueryError) -> [ErrorNews] {
        let rewritten = follow(store.outline, query: query, at: now)
        // An error is known by any line of the selector. Without stages, indexes have all of them.
        let selector = LogQuery(matchers: query.matchers)
        let arrived = position.unread
        if position.isLearning { try await review(selector, in: store, except: arrived) }
        if position.isLearning { return [] }
        for slice in store.outline.slices(of: rewritten) where store.hasTime {
            try await learn(selector, in: slice, from: store)
        }

        let sightings = try await readArrivals(query, from: store)
        var found: [ErrorNews] = []
        var known: [ErrorSighting] = []
        for var sighting in sightings {
            try await sighting.findReturn(in: store, told: self[sighting.id]?.resolved)
            confirm(sighting)
            if let kind = kind(of: sighting) {
                found.append(ErrorNews(kind: kind, sighting: sighting))
            } else if sighting.latest.resolved == nil || sighting.resolved != nil {
                // An error that the inbox shows as resolved does not surge.
                known.append(sighting)
            }
        }
        found += try await SurgeSearch(ledger: self, query: query, store: store).news(
            known, at: now)

        try await review(selector, in: store, except: arrived)
        if !store.isComplete { setUnconfirmed(false) }
        if position.reviewEnd == .min && position.unread.isEmpty {
            position.reviewEnd = nil
            for (id, record) in records where record.isUnconfirmed { self[id] = nil }
        }
        return found
    }

    /// Notes what has arrived, and begins a review if one is due.
    ///
    /// - Returns: the times in which rules with `after` may have given known errors other variants.
    private mutating func follow(
        _ store: StoreOutline, query: LogQuery, at now: Timestamp
    ) -> [TimeRange] {
        let hash = AlertNotice.hash([query.description])
        let isRegrouped =
            store.redactedAt > position.redactedAt || store.edition != position.edition
        var oldest: Timestamp = position.isLearning ? position.reviewEnd ?? .min : .min
        // A rewritten line looks like one that has arrived.
        if isRegrouped { oldest = max(oldest, position.readAt) }
        let changes = position.query.isEmpty ? [] : position.arrivals(in: store)
        // Where the review has not been, only a change of unflushed entries proves an arrival.
        let proven = position.version != nil && !isRegrouped ? store.unflushed : []
        let doubtful = TimeRange(start: .min, end: oldest).gaps(between: proven)
        let changed = changes.flatMap { $0.gaps(between: doubtful) }
        let aged = TimeRange(start: .min, end: store.maskedBefore).gaps(between: store.unflushed)
        position.setUnread(position.unread + changed.flatMap { $0.gaps(between: aged) })

        let mustLearn = isRegrouped || hash != position.query
        let isDue = now.saturatingSubtract(position.reviewedAt) >= UTCDay.nanoseconds
        let isErased = store.erasures != position.erasures
        if mustLearn || !position.isLearning && (isErased || isDue && position.reviewEnd == nil) {
            position.query = hash
            position.reviewedAt = now
            position.reviewEnd = .max
            position.isLearning = mustLearn
            // The application may still log the variants that a redaction has replaced.
            setUnconfirmed(!mustLearn)
        }
        position.advance(to: store, at: now)
        return changed.flatMap { $0.gaps(between: position.unread) }
    }

    private mutating func readArrivals(
        _ query: LogQuery, from store: any StoredErrors
    ) async throws(QueryError) -> [ErrorSighting] {
        var sightings = ErrorSightings(self)
        var slices = store.outline.slices(of: position.unread)[...]
        while let slice = slices.popFirst() {
            try await store.forEach(query, in: slice) { sightings.add($0) }
            if !store.hasTime { break }
        }
        position.setUnread(Array(slices))
        return sightings.finish()
    }

    private func kind(of sighting: ErrorSighting) -> ErrorEvent.Kind? {
        let kind: ErrorEvent.Kind = sighting.resolved == nil ? .new : .returned
        guard let record = self[sighting.id] else {
            return sighting.last > sources[sighting.id.source]?.evictedUntil ?? .min ? kind : nil
        }
        if sighting.resolved ?? .min > record.resolved ?? .min { return .returned }
        if sighting.latest.resolved != nil && sighting.resolved == nil { return nil }
        return record.isUntold && sighting.last > record.last ? kind : nil
    }

    private mutating func confirm(_ sighting: ErrorSighting) {
        guard var record = self[sighting.id] else { return }
        record.isUnconfirmed = false
        record.isRepeated = record.isRepeated || sighting.last != record.first
        self[sighting.id] = record
    }

    /// Continues the review, newest lines first, for as long as the query has time.
    private mutating func review(
        _ selector: LogQuery, in store: any StoredErrors, except arrived: [TimeRange]
    ) async throws(QueryError) {
        guard let end = position.reviewEnd else { return }
        let left = TimeRange(start: .min, end: end).gaps(between: arrived)
        for slice in store.outline.slices(of: left) {
            try await learn(selector, in: slice, from: store)
            position.reviewEnd = slice.start
            // Lines arrive at the present, so the review must not pause before it.
            if !store.hasTime && slice.start < position.readAt { return }
        }
        position.reviewEnd = .min
        position.isLearning = false
    }

    private mutating func learn(
        _ selector: LogQuery, in time: TimeRange, from store: any StoredErrors
    ) async throws(QueryError) {
        var sightings = ErrorSightings(self)
        try await store.forEach(selector, in: time) { sightings.add($0) }
        for var sighting in sightings.finish() {
            if position.isLearning {
                try await sighting.findReturn(in: store, told: self[sighting.id]?.resolved)
            }
            add(sighting)
        }
        trim(at: position.readAt)
    }

    private mutating func setUnconfirmed(_ isUnconfirmed: Bool) {
        for (id, _) in records { self[id]?.isUnconfirmed = isUnconfirmed }
    }
}
