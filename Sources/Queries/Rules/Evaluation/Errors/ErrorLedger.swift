import LineStages
import LogEngine
import LogModel

/// A group of errors in one service and environment, without any text.
struct ErrorID: Hashable, Comparable, Sendable {
    /// A hash of the service and the environment.
    var source: String
    /// A variant, or the text of an `ErrorFamily`.
    var variant: String

    static func < (left: ErrorID, right: ErrorID) -> Bool {
        (left.source, left.variant) < (right.source, right.variant)
    }
}

extension ErrorID {
    init(_ errors: ErrorOccurrences) {
        source = String(
            AlertNotice.hash([errors.key.service, errors.key.environment ?? ""]).suffix(12))
        variant = errors.key.variant
    }

    /// The narrowest first.
    var families: [ErrorID] {
        ErrorFamily.all(of: variant).map { ErrorID(source: source, variant: $0.description) }
    }
}

/// The errors that one rule knows, and how far it has read (decision 0079).
struct ErrorLedger: Sendable {
    struct Record: Equatable, Sendable {
        var first: Timestamp
        /// The latest occurrence at the last notification or review. Others do not change the
        /// record, so an ongoing error costs no writes.
        var last: Timestamp
        /// The resolution after which its return was announced.
        var resolved: Timestamp?
        /// The latest occurrence when a surge or a return was announced.
        var surged: Timestamp?
        var isRepeated = false
        /// It was silenced, had no receiver or belonged to another error, so a later occurrence
        /// is news.
        var isUntold = false
        /// The running review has not found a line of it yet.
        var isUnconfirmed = false
    }

    /// One service in one environment.
    struct Source: Equatable, Sendable {
        /// By variant.
        var records: [String: Record] = [:]
        var pace = ErrorPace()
        /// Records up to this time were evicted, so the lack of one proves nothing.
        var evictedUntil: Timestamp?
        /// The first and last timestamps of the groups whose lines were erased or have expired.
        var erasedTimes: Set<Timestamp> = []
    }

    static let recordsMax = 10_000
    static let recordsPerSourceMax = 2_000
    /// After so long without a member, a family no longer covers new ones.
    private static let familyLifetime = 7 * UTCDay.nanoseconds

    var sources: [String: Source] = [:]
    var position: ErrorPosition

    subscript(id: ErrorID) -> Record? {
        get { sources[id.source]?.records[id.variant] }
        set { sources[id.source, default: Source()].records[id.variant] = newValue }
    }

    var records: [(id: ErrorID, record: Record)] {
        sources.flatMap { name, source in
            source.records.map { (ErrorID(source: name, variant: $0), $1) }
        }
    }

    /// Returns the group's own ID, unless only its family has a record.
    func id(of errors: ErrorOccurrences) -> ErrorID {
        let own = ErrorID(errors)
        if self[own] != nil { return own }
        let oldest = (errors.times.first ?? .min).saturatingSubtract(Self.familyLifetime)
        return own.families.first { id in self[id].map { $0.last >= oldest } ?? false } ?? own
    }

    /// Returns the variants of a source that began within a day of this time.
    func variants(of source: String, around time: Timestamp) -> [String] {
        let period = TimeRange(
            start: time.saturatingSubtract(UTCDay.nanoseconds),
            end: time.saturatingAdd(UTCDay.nanoseconds))
        return sources[source]?.records.filter { period.contains($1.first) }.map(\.key) ?? []
    }

    /// Makes the group known, including its return.
    mutating func add(_ sighting: ErrorSighting) {
        var record = self[sighting.id] ?? Record(first: sighting.first, last: sighting.last)
        record.first = min(record.first, sighting.first)
        record.last = max(record.last, sighting.last)
        record.resolved = [record.resolved, sighting.resolved].compactMap(\.self).max()
        record.isRepeated = record.isRepeated || record.first < record.last
        record.isUnconfirmed = false
        self[sighting.id] = record
    }

    /// Moves the times that the ledger has taken from the clock, after that was set back.
    mutating func rewind(to now: Timestamp) {
        guard let step = ClockStep(from: position.readAt, to: now + 1) else { return }
        position.readAt = now
        position.reviewedAt = step.corrected(position.reviewedAt)
        for (name, source) in sources {
            sources[name]?.pace.rewind(by: step)
            sources[name]?.evictedUntil = source.evictedUntil.map(step.corrected)
        }
    }

    /// Evicts from the sources with the most records: first errors that occurred once, then old ones.
    mutating func trim(at now: Timestamp) {
        let counts = sources.values.map(\.records.count)
        let share = min(Self.recordsPerSourceMax, counts.fairShare(of: Self.recordsMax))
        for (name, source) in sources where source.records.count > share {
            let ranked = source.records.map { ($1.isRepeated ? 1 : 0, $1.last, $0) }.sorted(by: >)
            var kept = source
            for (_, last, variant) in ranked.dropFirst(share) {
                kept.records[variant] = nil
                kept.evictedUntil = max(kept.evictedUntil ?? .min, min(last, now))
            }
            sources[name] = kept
        }
        sources = sources.filter {
            !$1.records.isEmpty || $1.pace.waitingSpan > 0 || !$1.erasedTimes.isEmpty
        }
        guard sources.count > Self.recordsMax else { return }
        let newestFirst = sources.map { ($1.records.first?.value.last ?? .min, $0) }.sorted(by: >)
        for (_, name) in newestFirst.dropFirst(Self.recordsMax) { sources[name] = nil }
    }
}

extension [Int] {
    /// Returns the highest limit on each of these counts that keeps their sum within the total,
    /// and at least 1.
    func fairShare(of total: Int) -> Int {
        var left = total
        for (index, size) in sorted().enumerated() {
            let share = left / (count - index)
            if size > share { return Swift.max(1, share) }
            left -= size
        }
        return total
    }
}
