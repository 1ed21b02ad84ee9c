import LogEngine
import LogModel
import LogScan
import LogStorage

/// The entries that are committed while a tail runs, as far as its ``AccessScope`` reaches and no delete request covers them.
/// The feed ends with this object.
public final class TailFeed: Sendable {
    typealias Pending = (tombstones: [Tombstone], masks: PendingMasks)

    /// The visible part of the pushes since the last one.
    public struct Delivery: Sendable {
        /// Its dropped entries are those of all streams.
        fileprivate var batch: TailBatch
        fileprivate let matching: LabelMatching
        fileprivate let restriction: Restriction
        fileprivate let pending: Pending

        /// Runs the tail's pipeline over it.
        public func lines(through live: inout LiveTail) throws(QueryError) -> [TailLine] {
            var batch = batch
            if !restriction.policy.allowsAll {
                for index in batch.pushes.indices { batch.pushes[index].removeAll { !isWanted($0.labels) } }
            }
            for index in batch.pushes.indices {
                if let visible = try batch.pushes[index].without(pending.tombstones) { batch.pushes[index] = visible }
                try pending.masks.apply(to: &batch.pushes[index])
            }
            let lines = try live.lines(of: batch)
            return restriction.oldest == .min ? lines : lines.filter { $0.entry.time >= restriction.oldest }
        }

        /// Entries of matching streams that the feed had no room for.
        public func dropped(for live: LiveTail) -> [(labels: Labels, time: Timestamp)] {
            live.dropped(of: batch).filter { restriction.policy.allows($0.labels) && $0.time >= restriction.oldest }
        }

        /// The number of such entries that are not named.
        public func droppedUnnamed(for live: LiveTail) -> Int {
            let hidden = batch.droppedUnnamed.filter { $0.key.map { matching.matches($0) && !restriction.policy.allows($0) } == true }
            return live.droppedUnnamed(of: batch) - hidden.values.reduce(0, +)
        }

        private func isWanted(_ stream: Labels) -> Bool { matching.matches(stream) && restriction.policy.allows(stream) }
    }

    private let feed: BatchFeed
    private let store: LogStore
    private let matching: LabelMatching
    private let pending: @Sendable () -> Pending
    private let restriction: @Sendable () -> Restriction

    init(
        _ feed: BatchFeed, of store: LogStore, matching: LabelMatching, pending: @escaping @Sendable () -> Pending,
        restriction: @escaping @Sendable () -> Restriction
    ) {
        self.feed = feed
        self.store = store
        self.matching = matching
        self.pending = pending
        self.restriction = restriction
    }

    deinit { end() }

    /// Why the feed has ended, if entries of peers may be missing from it.
    public var gapReason: String? { feed.gapReason }

    /// Waits for the next delivery; nil once the feed has ended or the task is cancelled.
    public func next() async -> Delivery? {
        await feed.next().map { Delivery(batch: $0, matching: matching, restriction: restriction(), pending: pending()) }
    }

    public func end() { store.tails.unfollow(feed) }
}
