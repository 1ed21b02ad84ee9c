import LogModel
import LogScan

/// Divides the data of a heavy query among the nodes of a cluster (decision 0035).
public protocol QueryDistributor: Sendable {
    /// The nodes that may get a share, this one included.
    var nodeCount: Int { get }
    /// The nanoseconds that a peer may take on top of three times what its share should, before its share is run here.
    var patience: Int64 { get }

    /// Returns shares that have each row in `time` once, this node's first; nil if that is not worth it.
    ///
    /// - Parameter weight: the cost of a byte, relative to that of searching it; 0: the query reads little, however much there is.
    func shares(of time: TimeRange, matching: LabelMatching, weight: Int) -> [DataShare]?
}

/// The rows that one node evaluates.
public struct DataShare: Sendable {
    /// Sends a ``ShareTask`` to the peer and returns its result, or nil. It returns at once when it is cancelled.
    public typealias Send = @Sendable (_ task: [UInt8]) async -> [UInt8]?

    /// For running it on this node.
    public var snapshot: any LogSnapshot
    /// Of its segments.
    public var rawBytes: Int
    /// Nil for this node's own.
    public var send: Send?
    /// Told whether the peer's result was used.
    public var finished: @Sendable (_ onPeer: Bool) -> Void

    public init(_ snapshot: any LogSnapshot, rawBytes: Int, send: Send? = nil, finished: @escaping @Sendable (Bool) -> Void = { _ in }) {
        (self.snapshot, self.rawBytes, self.send, self.finished) = (snapshot, rawBytes, send, finished)
    }
}
