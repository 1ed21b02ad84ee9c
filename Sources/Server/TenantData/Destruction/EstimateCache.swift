import LogModel
import LogRetention

/// Caches the counts of pending destruction, and limits counting to a tenth of one thread.
struct EstimateCache {
    private struct Entry {
        /// Nil if the count had no result.
        var lines: LineEstimate?
        /// The monotonic time of the next count.
        var expiry: Int64
    }

    /// Counting pauses so that it takes one part in this many of the time.
    private static let pauseFactor: Int64 = 10
    /// Idle time up to this length is saved, so that several new items are counted at once.
    private static let creditMax: Int64 = 20 * .nanosecondsPerSecond
    /// A result is used for this multiple of the time that it took.
    private static let lifetimeFactor: Int64 = 1000
    private static let lifetimeMin: Int64 = 5 * .nanosecondsPerSecond

    private var entries: [String: Entry] = [:]
    private var pausedUntil = Int64.min

    mutating func expireAll() {
        for key in entries.keys { entries[key]?.expiry = .min + 1 }
    }

    /// Returns the items with their latest counts, and forgets all others. New items count first.
    mutating func refining(
        _ items: [PendingDestruction], clock: WallClock,
        count: (PendingDestruction) -> LineEstimate?
    ) -> [PendingDestruction] {
        let keys = Set(items.map(\.key))
        entries = entries.filter { keys.contains($0.key) }
        // The lines of a due request are being erased.
        let queue = items.filter { !$0.isDue }.map {
            (item: $0, expiry: entries[$0.key]?.expiry ?? .min)
        }
        for (item, expiry) in queue.sorted(by: { $0.expiry < $1.expiry }) {
            let start = clock.monotonic()
            guard expiry <= start, pausedUntil <= start else { break }
            let lines = count(item)
            let cost = clock.monotonic() - start
            let lifetime = max(Self.lifetimeMin, cost.saturatingMultiply(by: Self.lifetimeFactor))
            entries[item.key] = Entry(lines: lines, expiry: start.saturatingAdd(lifetime))
            pausedUntil = max(pausedUntil, start - Self.creditMax) + cost * Self.pauseFactor
        }
        return items.map { item in
            var item = item
            item.lines = entries[item.key]?.lines ?? item.lines
            return item
        }
    }
}

extension PendingDestruction {
    var key: String { "\(kind.rawValue)/\(id)/\(tenant)" }
}
