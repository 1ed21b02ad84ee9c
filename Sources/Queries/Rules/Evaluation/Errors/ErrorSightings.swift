import LineStages
import LogEngine
import LogModel
import LogScan

/// The occurrences of one group among the lines that were read.
struct ErrorSighting: Sendable {
    private static let versionsMax = 8

    var id: ErrorID
    /// The occurrence that a message shows: the last one, or the last return.
    var latest: ErrorOccurrences
    var first: Timestamp
    var last: Timestamp
    var count: Int
    /// The timestamps that it shares with lines that the ledger knows.
    var knownTimes: Set<Timestamp> = []
    /// The resolution after which it has returned; see ``findReturn(in:told:)``.
    private(set) var resolved: Timestamp?
    /// The last occurrence of each version after a resolution, the latest first.
    private var afterResolution: [ErrorOccurrences] = []

    init(_ errors: ErrorOccurrences, id: ErrorID) {
        self.id = id
        first = errors.times.first ?? .max
        last = errors.times.last ?? .min
        count = errors.times.count
        latest = errors
        latest.times = [last]
        if last > errors.resolved ?? .max { afterResolution = [latest] }
    }

    var latestTime: Timestamp { latest.times.last ?? last }

    mutating func merge(_ other: ErrorSighting) {
        if (other.last, other.latest.key) > (last, latest.key) { latest = other.latest }
        first = min(first, other.first)
        last = max(last, other.last)
        count += other.count
        knownTimes.formUnion(other.knownTimes)
        var versions: Set<String> = []
        let both = (afterResolution + other.afterResolution).sorted { $0.times[0] > $1.times[0] }
        let distinct = both.filter { versions.insert($0.version).inserted }
        afterResolution = Array(distinct.prefix(Self.versionsMax))
    }

    /// - Parameter told: a resolution whose return is known, and needs no reading.
    mutating func findReturn(in store: any StoredErrors, told: Timestamp?) async throws(QueryError)
    {
        for errors in afterResolution {
            if errors.resolved != told {
                guard try await store.hasReturned(errors) else { continue }
            }
            resolved = errors.resolved
            latest = errors
            return
        }
    }
}

/// Collects sightings in bounded memory, and folds floods of unknown variants into their families.
struct ErrorSightings {
    private let ledger: ErrorLedger
    private var known: [ErrorID: ErrorSighting] = [:]
    private var unknown: [ErrorID: ErrorSighting] = [:]
    private let watched: [TimeRange]
    /// By source, in ascending order.
    private var knownTimes: [String: [Timestamp]] = [:]

    /// - Parameter watched: the times in which sightings get their ``ErrorSighting/knownTimes``.
    init(_ ledger: ErrorLedger, knownTimesIn watched: [TimeRange]) {
        self.ledger = ledger
        self.watched = watched.without([])
    }

    mutating func add(_ errors: ErrorOccurrences) {
        var sighting = ErrorSighting(errors, id: ledger.id(of: errors))
        sighting.knownTimes = knownTimes(of: sighting.id.source, among: errors.times)
        if ledger[sighting.id] != nil { return known.add(sighting) }
        unknown.add(sighting)
        if unknown.count > 2 * ErrorLedger.recordsMax { compact() }
    }

    mutating func finish() -> [ErrorSighting] {
        compact()
        for sighting in exchange(&unknown, with: [:]).values { known.add(sighting) }
        return known.values.sorted { $0.id < $1.id }
    }

    private mutating func knownTimes(
        of source: String, among times: ArraySlice<Timestamp>
    ) -> Set<Timestamp> {
        if watched.isEmpty || ledger.sources[source] == nil { return [] }
        let all = knownTimes[source] ?? ledger.knownTimes(of: source, in: watched)
        knownTimes[source] = all
        let (few, many) = all.count < times.count ? (all[...], times) : (times, all[...])
        let shared = few.filter { time in
            let place = many.partition { $0 < time }
            return place < many.endIndex && many[place] == time
        }
        return Set(shared)
    }

    /// If folding is not enough, the sources with the most groups keep their newest and their most
    /// frequent ones.
    private mutating func compact() {
        let bySource = Dictionary(grouping: unknown.values, by: \.id.source).map(folded)
        let share = bySource.map(\.count).fairShare(of: ErrorLedger.recordsMax)
        unknown = [:]
        for sightings in bySource.prefix(ErrorLedger.recordsMax) {
            let ranked = sightings.sorted { ($1.count, $0.id) < ($0.count, $1.id) }
            for sighting in ranked.movingNewestFirst(by: \.first).prefix(share) {
                unknown.add(sighting)
            }
        }
    }

    private func folded(source: String, _ sightings: [ErrorSighting]) -> [ErrorSighting] {
        let variants = sightings.map(\.id.variant)
        let recent = ledger.variants(of: source, around: sightings.map(\.last).max() ?? 0)
        let families = ErrorFamily.fold(
            variants + recent, known: Set(variants.compactMap { ErrorFamily($0) }))
        var folded: [ErrorID: ErrorSighting] = [:]
        for var sighting in sightings {
            sighting.id.variant = families[sighting.id.variant]?.description ?? sighting.id.variant
            folded.add(sighting)
        }
        return Array(folded.values)
    }
}

extension [ErrorID: ErrorSighting] {
    fileprivate mutating func add(_ sighting: ErrorSighting) {
        guard let earlier = updateValue(sighting, forKey: sighting.id) else { return }
        self[sighting.id]?.merge(earlier)
    }
}

extension Array {
    /// Moves a few of the newest errors to the front, so that one that follows a flood does not wait
    /// behind it.
    func movingNewestFirst(by time: (Element) -> Timestamp) -> [Element] {
        let newest = indices.sorted { time(self[$0]) > time(self[$1]) }.prefix(100)
        let moved = Set(newest)
        return (newest + indices.filter { !moved.contains($0) }).map { self[$0] }
    }
}
