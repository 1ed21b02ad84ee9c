import LogModel

/// What repairs need to know besides a push and its limits.
public struct RepairContext {
    public var tenant: String
    public var arrivals: ArrivalTimes
    /// By row, the timestamps with which an earlier attempt of the push was stored.
    public var storedTimes: [Int: Timestamp] = [:]
    /// The maximum size of a push's metadata after labels have moved there.
    public var metadataBytesMax: Int
    /// The names of the labels on which access, retention or rules depend. They never move.
    public var selectedLabels: () -> Set<String>

    public init(
        tenant: String, arrivals: ArrivalTimes, metadataBytesMax: Int = .max,
        selectedLabels: @escaping () -> Set<String> = { [] }
    ) {
        self.tenant = tenant
        self.arrivals = arrivals
        self.metadataBytesMax = metadataBytesMax
        self.selectedLabels = selectedLabels
    }
}
