import LogModel
import Synchronization

/// The rows that a layer above storage hides or masks, because a request is pending.
///
/// Storage searches each block for them once, and reads only the blocks that have some without the
/// optimizations of a query.
public final class PendingEdit: Sendable {
    /// What the layer needs of a block with such rows, in ascending order of cost.
    public enum Need: Comparable, Sendable {
        /// The streams and exact timestamps.
        case times
        case wholeRows
        /// Also the rows that fail the query's filters, which are to see the masked text.
        case unfilteredRows
    }

    /// A request can stay pending while segments come and go.
    private static let segmentsMax = 1 << 15

    public let request: ScanRequest
    public let hints: ScanHints
    public let need: Need
    /// Decides a batch that was read with `request` and `hints`.
    public let hasRows: @Sendable (LogBatch, StreamList) throws(StorageError) -> Bool
    /// By segment, the blocks that may have such rows, each with whether that is certain.
    private let candidates = Mutex<[UInt64: [Int: Bool]]>([:])

    public init(
        _ request: ScanRequest, _ hints: ScanHints, need: Need,
        hasRows: @escaping @Sendable (LogBatch, StreamList) throws(StorageError) -> Bool
    ) {
        self.request = request
        self.hints = hints
        self.need = need
        self.hasRows = hasRows
    }

    /// Nil unless they have been set.
    public func candidates(in segment: UInt64) -> [Int: Bool]? {
        candidates.withLock { $0[segment] }
    }

    public func setCandidates(_ blocks: [Int], in segment: UInt64) {
        candidates.withLock { candidates in
            if candidates.count >= Self.segmentsMax { candidates = [:] }
            candidates[segment] = Dictionary(uniqueKeysWithValues: blocks.map { ($0, false) })
        }
    }

    public func settle(_ block: Int, in segment: UInt64, hasRows: Bool) {
        candidates.withLock { $0[segment]?[block] = hasRows ? true : nil }
    }
}
