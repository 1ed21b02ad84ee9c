import LogEngine
import LogModel
import LogScan

/// Which stored lines a rule has examined.
///
/// A running process knows the times in which lines were added, and those in which they were only
/// rewritten. After a restart, or on another node, a line that has arrived since is either unflushed
/// or has changed the size of its day.
struct ErrorPosition: Sendable {
    /// What has happened to the store since the last reading.
    struct Changes {
        /// The times in which lines may have arrived.
        var added: [TimeRange]
        /// The times in which lines may have been masked or erased.
        var rewritten: [TimeRange] = []
        /// False if `added` has whole days, which may only have been rewritten.
        var isExact = false
    }

    private static let rangesMax = 64

    /// A hash of the rule's query.
    var query = ""
    /// When the store had the next four values; see `StoreOutline`.
    var readAt: Timestamp
    var edition = 0
    var erasures = ""
    var redactions = ""
    var dayBytes: [Int64: Int] = [:]
    /// It is not stored, because it is valid only in this process.
    var version: SnapshotHistory.Version?

    /// The times with lines that have arrived and are not examined, or that wait for a digest.
    private(set) var unread: [TimeRange] = []
    /// The times in which masks may have given known errors other variants. Nothing is announced
    /// until those are learned.
    private(set) var rewritten: [TimeRange] = []
    /// The times of the restores whose lines are learned.
    var restores: Set<Timestamp> = []
    /// The lines of further restores are learned from this time on. It is not stored.
    var restoreEnd = Timestamp.max
    /// When the last review of all stored errors began.
    var reviewedAt: Timestamp = 0
    /// The running review has not reached the lines before this time.
    var reviewEnd: Timestamp?
    /// Known errors may lack records until the review ends, so nothing is announced.
    var isLearning = false

    init(readAt: Timestamp) { self.readAt = readAt }

    func changes(in store: StoreOutline) -> Changes {
        if let version, let added = store.additions?.changes(since: version),
            let changed = store.history?.changes(since: version), !changed.contains(.all)
        {
            return Changes(added: added, rewritten: changed, isExact: true)
        }
        let changed = store.dayBytes.filter { dayBytes[$0] != $1 }.keys
        return Changes(added: store.unflushed + changed.map(TimeRange.init(day:)))
    }

    /// Whether lines were erased or redacted between the two.
    func isRewritten(until later: ErrorPosition) -> Bool {
        erasures != later.erasures || redactions != later.redactions
    }

    mutating func advance(to store: StoreOutline, at now: Timestamp) {
        readAt = now
        edition = store.edition
        erasures = store.erasures
        redactions = store.redactions
        dayBytes = store.dayBytes
        version = store.history?.version
    }

    mutating func setUnread(_ ranges: [TimeRange]) { unread = Self.limited(ranges) }

    mutating func setRewritten(_ ranges: [TimeRange]) { rewritten = Self.limited(ranges) }

    /// Joins the closest ranges if there are too many. To examine a line again is harmless.
    private static func limited(_ ranges: [TimeRange]) -> [TimeRange] {
        let gaps = TimeRange.all.gaps(between: ranges).sorted { $0.length > $1.length }
        return TimeRange.all.gaps(between: Array(gaps.prefix(rangesMax + 1)))
    }
}

extension [TimeRange] {
    /// Returns the parts of these ranges that the others do not cover.
    func without(_ others: [TimeRange]) -> [TimeRange] {
        TimeRange.all.gaps(between: TimeRange.all.gaps(between: self) + others)
    }
}

extension StoreOutline {
    private static let sliceBytes = 512 << 20
    private static let sliceDaysMax = 128

    /// The times of the lines that a redaction or an age rule may have masked.
    var masked: [TimeRange] { redacted + [TimeRange(start: .min, end: maskedBefore)] }

    /// Returns the times in which lines were added after a mark, as far as they are known.
    func additions(sinceMark mark: UInt64?) -> [TimeRange] {
        mark.flatMap { additions?.changes(sinceMark: $0) }?.filter { $0 != .all } ?? []
    }

    /// Cuts the ranges into slices that each take a small part of a query's time, newest first.
    func slices(of ranges: [TimeRange]) -> [TimeRange] {
        // Small days share a slice, whose segments are requested together.
        var room = 0
        let cuts = dayBytes.sorted { $0.key < $1.key }.flatMap { day, bytes -> [Timestamp] in
            let size = max(bytes, Self.sliceBytes / Self.sliceDaysMax)
            room -= size
            if room >= 0 { return [] }
            room = Self.sliceBytes - size
            let count = Int64(min(288, bytes / Self.sliceBytes + 1))
            let length = UTCDay.nanoseconds / count
            return (0..<count).map { UTCDay.start(day).saturatingAdd($0 * length) }
        }
        let slices = ranges.without([]).flatMap { range -> [TimeRange] in
            let edges = Set(cuts.filter(range.contains) + [range.start, range.end]).sorted()
            return zip(edges, edges.dropFirst()).map { TimeRange(start: $0, end: $1) }
        }
        return slices.reversed()
    }
}

extension TimeRange {
    fileprivate init(day: Int64) { self.init(start: UTCDay.start(day), end: UTCDay.end(day)) }

    fileprivate var length: Int64 { end.saturatingSubtract(start) }
}
