/// Lines packed for one push: the same bytes at every attempt.
public struct Batch: Sendable {
    /// Snappy block of a protobuf push.
    public var body: [UInt8]
    public var entries: Int
    /// Bytes of the lines alone.
    public var lineBytes: Int
    /// For whom; empty: for the target's own tenant.
    var tenant = ""
    /// The source, so that one which meets a limit holds back no other.
    public var lane = ""
    var source: String { String(lane.prefix { $0 != " " }) }
    /// Whether the source reads its lines again when they are not stored.
    var comesAgain = true
    /// Whether another service keeps its lines safely until they are stored.
    var isRetained = false
    /// Whether its first lines may continue an entry of the previous batch, so that the server has to join them.
    var mayBeJoined = false
    var tally: DeliveryTally?

    public init(body: [UInt8], entries: Int, lineBytes: Int) {
        self.body = body
        self.entries = entries
        self.lineBytes = lineBytes
    }
}

/// Up to where a slot needs nothing any more.
struct Reached: Equatable, Sendable {
    var position: Int64
    /// The place from which equal times behind it are told apart.
    var place: LinePlaces.Place?
}
