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
struct ErrorRuleStart: Sendable {
    /// Lines with timestamps from here to the present are announced.
    var time: Timestamp
    /// So are those that have arrived after this mark.
    var mark: UInt64?
}

/// Brings a ledger up to date with one snapshot of the store.
extension ErrorLedger {
    init(
        _ start: ErrorRuleStart, store: StoreOutline, after restores: ErrorRestores,
        at now: Timestamp
    ) {
        self.init(position: ErrorPosition(readAt: now))
        position.advance(to: store, at: now)
        position.restores = Set(restores.times.keys)
        let recent = [TimeRange(first: start.time, last: now)]
        position.setUnread(
            store.additions(sinceMark: start.mark)
                + recent.without(Array(restores.times.values.joined())))
    }

    /// Returns the news among the lines that have arrived. The caller passes each to
    /// ``select(_:at:interval:)`` or ``skip(_:)``.
    mutating func read(
        _ query: LogQuery, from store: any StoredErrors, after restores: ErrorRestores,
        at now: Timestamp
    ) async throws(QueryError) -> [ErrorNews] {
        // An error is known by any line of the selector. Without stages, indexes have all of them.
        let selector = LogQuery(matchers: query.matchers)
        if now < position.readAt { rewind(to: now) }
        guard try await learn(restores, selector, from: store) else { return [] }
        follow(store.outline, query: query, at: now)
        let arrived = position.unread
        if position.isLearning { try await review(selector, in: store, except: arrived) }
        if position.isLearning { return [] }
        let left = try await learn(selector, in: position.rewritten.without(arrived), from: store)
        position.setRewritten(left)
        if !left.isEmpty { return [] }

        var found: [ErrorNews] = []
        var known: [ErrorSighting] = []
        let sightings = try await readArrivals(query, from: store)
        let moved = timesOfMovedLines(among: sightings)
        confirmMasked(among: sightings, in: store.outline.masked)
        for var sighting in sightings {
            try await sighting.findReturn(in: store, told: self[sighting.id]?.resolved)
            confirm(sighting)
            let isMoved = moved[sighting.id.source]?.isDisjoint(with: sighting.knownTimes) == false
            if self[sighting.id] == nil && isMoved {
                add(sighting)
            } else if let kind = kind(of: sighting) {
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
            forgetUnconfirmed()
        }
        return found
    }

    /// Notes what has arrived or was rewritten, and begins a review if one is due.
    private mutating func follow(_ store: StoreOutline, query: LogQuery, at now: Timestamp) {
        let hash = AlertNotice.hash([query.description])
        let isRegrouped = store.edition != position.edition
        if !position.query.isEmpty {
            let changes = position.changes(in: store)
            // A changed day proves no arrival where its known errors have no records.
            var unrecordedEnd: Timestamp = position.isLearning ? position.reviewEnd ?? .min : .min
            if isRegrouped { unrecordedEnd = max(unrecordedEnd, position.readAt) }
            let doubtful = changes.isExact ? [] : [TimeRange(start: .min, end: unrecordedEnd)]
            position.setUnread(position.unread + changes.added.without(doubtful))
            // Queries mask the text of a pending redaction before any line is rewritten.
            let redacted = store.redactions == position.redactions ? [] : store.redacted
            position.setRewritten(position.rewritten + changes.rewritten + redacted)
        }

        let mustLearn = isRegrouped || hash != position.query
        let isDue = now.saturatingSubtract(position.reviewedAt) >= UTCDay.nanoseconds
        let isErased = store.erasures != position.erasures
        if mustLearn || !position.isLearning && (isErased || isDue && position.reviewEnd == nil) {
            position.query = hash
            position.reviewedAt = now
            position.reviewEnd = .max
            position.isLearning = mustLearn
            setUnconfirmed(!mustLearn)
        }
        position.advance(to: store, at: now)
    }

    private mutating func readArrivals(
        _ query: LogQuery, from store: any StoredErrors
    ) async throws(QueryError) -> [ErrorSighting] {
        var sightings = ErrorSightings(self, knownTimesIn: position.unread)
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
            try await learn(selector, in: slice, from: store, withReturns: position.isLearning)
            position.reviewEnd = slice.start
            // Lines arrive at the present, so the review must not pause before it.
            if !store.hasTime && slice.start < position.readAt { return }
        }
        position.reviewEnd = .min
        position.isLearning = false
    }

    /// Learns the errors that restores have brought back, before their days count as changed.
    ///
    /// - Returns: false if the query's time has ended first.
    private mutating func learn(
        _ restores: ErrorRestores, _ selector: LogQuery, from store: any StoredErrors
    ) async throws(QueryError) -> Bool {
        let restored = restores.times.filter { !position.restores.contains($0.key) }.flatMap(
            \.value)
        if !restored.isEmpty {
            let arrived = position.unread + store.outline.additions(sinceMark: restores.startMark)
            let learned = TimeRange(start: position.restoreEnd, end: .max)
            let left = try await learn(
                selector, in: restored.without(arrived + [learned]), from: store)
            position.restoreEnd = left.first?.end ?? .max
            if !left.isEmpty { return false }
        }
        position.restores = Set(restores.times.keys)
        return true
    }

    /// Returns the parts for which the query had no time, newest first.
    private mutating func learn(
        _ selector: LogQuery, in times: [TimeRange], from store: any StoredErrors
    ) async throws(QueryError) -> [TimeRange] {
        var slices = store.outline.slices(of: times)[...]
        while let slice = slices.popFirst() {
            try await learn(selector, in: slice, from: store, withReturns: true)
            if !store.hasTime { break }
        }
        return Array(slices)
    }

    private mutating func learn(
        _ selector: LogQuery, in time: TimeRange, from store: any StoredErrors, withReturns: Bool
    ) async throws(QueryError) {
        let masked = store.outline.masked.map(time.intersection)
        var sightings = ErrorSightings(self, knownTimesIn: masked)
        try await store.forEach(selector, in: time) { sightings.add($0) }
        let found = sightings.finish()
        confirmMasked(among: found, in: masked)
        for var sighting in found {
            if withReturns {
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
