import LogScan

/// The two filters of a block. Since version 6 a segment stores each kind in a range of its own.
public enum FilterKind: Sendable, CaseIterable {
    case trigrams, bloom
}

/// What the proofs about one block may consult. A segment loads it on demand.
public protocol SkipFilters {
    /// The filters of all blocks, in which ``BlockIndex`` has its ranges; nil: they are not available.
    func bytes(_ kind: FilterKind) -> [UInt8]?
    /// False: the block lacks a color, an escape or a character of the needle. It loads nothing.
    func mayHaveMarkers(of needle: LineNeedle) -> Bool
    /// It only records what is consulted. Filters that are not available then rule everything out, so that the proof goes on to the next column.
    var isDryRun: Bool { get }
}

/// The filters of a block without a segment.
extension [UInt8]: SkipFilters {
    public func bytes(_ kind: FilterKind) -> [UInt8]? { self }
    public func mayHaveMarkers(of needle: LineNeedle) -> Bool { true }
    public var isDryRun: Bool { false }
}
