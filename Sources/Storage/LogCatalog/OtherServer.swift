/// Another server of a shared catalog. A run of the program is one, with a number that is never used again: nothing comes back under an old name.
public struct OtherServer: Equatable, Sendable {
    /// Ids of a server's segments begin behind its number times this. Number 0 is a single server's past.
    public static let segmentsMax: UInt64 = 100_000_000

    public var node: UInt64
    /// Where it answers the others, HOST:PORT; empty: nowhere.
    public var address: String
    /// Files of its log up to this number are in segments.
    public var flushedLog: UInt64
    /// Its log lies on its own disk, where nobody else reads it.
    public var keepsLog: Bool
    /// It predates a rebuild of the catalog and cannot commit any more.
    public var isFenced: Bool

    public init(node: UInt64, address: String, flushedLog: UInt64, keepsLog: Bool, isFenced: Bool = false) {
        self.isFenced = isFenced
        self.node = node
        self.address = address
        self.flushedLog = flushedLog
        self.keepsLog = keepsLog
    }

    /// Which server has written a segment.
    public static func node(ofSegment id: UInt64) -> UInt64 { id / segmentsMax }
}
