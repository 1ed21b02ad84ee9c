import LogModel
import Synchronization

/// Which rows two segments share, as far as queries have looked: neither changes, so it holds for as long as both are there.
public final class KnownCopies: Sendable {
    public struct Pair: Hashable, Sendable {
        public var earlier: UInt64
        public var later: UInt64

        public init(earlier: UInt64, later: UInt64) {
            self.earlier = earlier
            self.later = later
        }
    }

    /// What they share of one stream.
    public struct Shared: Sendable {
        /// The time that was looked at.
        public var time: TimeRange
        /// Rows of the later segment, by their number among all that the stream has there, ascending.
        public var rows: [UInt32]
        /// The same for rows of the earlier segment that the later one replaces.
        public var replacedRows: [UInt32]

        public init(time: TimeRange, rows: [UInt32], replacedRows: [UInt32] = []) {
            self.time = time
            self.rows = rows
            self.replacedRows = replacedRows
        }
    }

    /// By the number that a stream has in the later segment.
    public typealias Streams = [Int32: Shared]

    private let pairs: Mutex<RecentlyUsed<Pair, Streams>>
    private let bytesMax: Int

    init(bytesMax: Int) {
        self.bytesMax = bytesMax
        pairs = Mutex(RecentlyUsed(bytesMax: bytesMax))
    }

    public func streams(_ pair: Pair) -> Streams { pairs.withLock { $0.value(pair) } ?? [:] }

    public func add(_ streams: Streams, to pair: Pair) {
        pairs.withLock { pairs in
            let all = (pairs.value(pair) ?? [:]).merging(streams) { $1 }
            let bytes = all.values.reduce(128) { $0 + 64 + ($1.rows.count + $1.replacedRows.count) * 4 }
            if bytes <= bytesMax { pairs.keep(all, for: pair, bytes: bytes) }
        }
    }

    func forget(_ id: UInt64) { pairs.withLock { $0.removeAll { $0.earlier == id || $0.later == id } } }
}
