/// The lines of a push as its sender packed them: whoever has to keep them for a while need not pack them again.
public struct PackedLines: Sendable {
    /// A snappy block.
    public let block: [UInt8]
    /// By row where its line begins in the unpacked block; each stands behind the one before.
    public let starts: [UInt32]

    public init(block: [UInt8], starts: [UInt32]) { (self.block, self.starts) = (block, starts) }
}
