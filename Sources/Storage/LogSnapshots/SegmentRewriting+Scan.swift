import LogScan
import LogStorage

extension SegmentRewriting {
    /// Every row of the old segment, also those that have expired or that other segments repeat.
    public var snapshot: any LogSnapshot { StoreSnapshot(view) }

    /// Returns the number of the block that a unit of ``snapshot`` reads.
    public func block(of unit: ScanUnit) -> Int { unit.arrival & 0xFFFF_FFFF }
}
