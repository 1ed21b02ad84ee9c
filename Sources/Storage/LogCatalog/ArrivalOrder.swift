/// The values of ``SegmentRecord/order`` (docs/format/catalog.md, "Arrival order").
///
/// A single node uses the id of a flushed segment. In a cluster, ids would keep each node's segments apart, so that all merged segments would
/// overlap in time. There it is a Lamport clock:
///
///     bit 62: set    bits 16–61: counter    bits 1–15: node    bit 0: written by a flush
public enum ArrivalOrder {
    private static let shared: UInt64 = 1 << 62

    /// Returns the order for the segments of one flush; nil: each has its id.
    ///
    /// - Parameter highest: the greatest order that the node knows.
    public static func ofFlush(after highest: UInt64, node: UInt64, isCluster: Bool) -> UInt64? {
        guard isCluster || highest >= shared else { return nil }
        return (max(highest, shared) >> 16 &+ 1) << 16 | (node & 0x7FFF) << 1 | 1
    }

    /// Returns the order of a segment that replaces others, of which the earliest has `order`.
    public static func replacing(_ order: UInt64) -> UInt64 { order >= shared ? order & ~1 : order }

    fileprivate static func isOfFlush(_ order: UInt64) -> Bool { order >= shared && order & 1 == 1 }
}

extension SegmentRecord {
    /// Whether it was written from a WAL, and not from other segments.
    public var isFlushed: Bool { order == id || ArrivalOrder.isOfFlush(order) }

    public func arrivedBefore(_ other: SegmentRecord) -> Bool { (order, id) < (other.order, other.id) }
}
