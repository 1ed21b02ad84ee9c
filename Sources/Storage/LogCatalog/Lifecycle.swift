import LogModel

/// The evidence that a segment is no longer needed. It is committed with the change that causes it, and kept until the object is deleted.
public struct Retirement: Hashable, Sendable {
    public enum Reason: String, Sendable {
        /// Other segments, or the WAL, hold its entries.
        case replaced
        case expired
        /// A delete request rewrote or emptied it.
        case erased
        /// Its writer gave it up before it was committed.
        case abandoned
        /// An operator gave it up.
        case dropped
    }

    public var segment: UInt64
    public var object: UInt64
    /// Nil if the contents are unknown.
    public var extent: Extent?
    public var reason: Reason
    public var time: Timestamp
    /// With the extent, these identify the condemned bytes. Releases before 0.6.0 record none of them.
    public var rows: Int?
    public var objectBytes: Int?
    /// The CRC-32C of the whole object, if its contents are unknown.
    public var objectCRC: UInt32?
    /// The segment that has the remaining entries, if retention or a delete request has rewritten this one.
    public var rewrite: UInt64?

    public init(_ record: SegmentRecord, _ reason: Reason, at time: Timestamp) {
        self.init(object: record.objectID, reason, at: time)
        (segment, extent) = (record.id, record.extent)
        (rows, objectBytes) = (record.rows, record.objectBytes)
    }

    public init(object: UInt64, _ reason: Reason, at time: Timestamp) {
        (segment, self.object, self.reason, self.time) = (object, object, reason, time)
    }
}

/// A tenant and an inclusive range of entry times.
public struct Extent: Hashable, Sendable, CustomStringConvertible {
    public var tenant: String
    public var first: Timestamp
    public var last: Timestamp

    public init(tenant: String, first: Timestamp, last: Timestamp) { (self.tenant, self.first, self.last) = (tenant, first, last) }

    public func overlaps(_ other: Extent) -> Bool { tenant == other.tenant && first <= other.last && last >= other.first }

    /// The range, rounded outward to whole seconds.
    public var rangeText: String { "\(RFC3339.text(first)) to \(RFC3339.text(last.saturatingAdd(.nanosecondsPerSecond - 1)))" }
    public var description: String { "tenant \(tenant), \(rangeText)" }
}

extension SegmentRecord {
    public var objectID: UInt64 { place?.object ?? id }
    public var extent: Extent { Extent(tenant: tenant, first: firstTime, last: lastTime) }
    /// The size of the object that holds it.
    public var objectBytes: Int { place?.objectBytes ?? storedBytes }

    /// Returns whether this segment may be the result of the merge or rewrite that retired another.
    public func mayReplace(_ retirement: Retirement) -> Bool {
        if let rewrite = retirement.rewrite { return rewrite == id }
        return retirement.reason == .replaced && !isFlushed && retirement.extent?.overlaps(extent) == true
    }
}

extension DeleteRecord {
    public var extent: Extent { Extent(tenant: tenant, first: start, last: end) }
}

/// A WAL file or object with acknowledged entries that could not be recovered. It is reported until an operator drops it.
public struct WALDamage: Hashable, Sendable {
    public var name: String
    /// Decoded without a valid checksum, so only an estimate; nil if nothing could be decoded.
    public var extent: Extent?
    /// When it was detected.
    public var time: Timestamp
    /// The file is intact, and was not replayed because it may hold erased lines.
    public var isQuarantined = false

    public init(name: String, extent: Extent?, at time: Timestamp) { (self.name, self.extent, self.time) = (name, extent, time) }
}

/// The part of every catalog that decides what may be deleted (docs/format/catalog.md).
public struct Lifecycle: Equatable, Sendable {
    public var storeID: Int64?
    /// By segment id.
    public var retired: [UInt64: Retirement] = [:]
    /// For each node that has left and whose WAL objects may still exist, the last flushed one.
    public var endedWALs: [UInt64: UInt64] = [:]
    public var damagedWAL: [String: WALDamage] = [:]
    /// The encoded retention history; the catalog does not interpret it.
    public var retention: String?
    /// How often an operator has given up data. A backup from before may hold its only copy.
    public var drops: UInt64 = 0

    public init() {}

    public mutating func apply(_ change: LifecycleChange) {
        storeID = change.storeID ?? storeID
        retention = change.retention ?? retention
        drops = max(drops, change.drops)
        for retirement in change.retiring { retired[retirement.segment] = retirement }
        for segment in change.deletedSegments { retired[segment] = nil }
        for node in change.deletedWALs { endedWALs[node] = nil }
        for damage in change.damagedWAL { damagedWAL[damage.name] = damage }
        for name in change.droppedWAL { damagedWAL[name] = nil }
    }
}

/// An idempotent change of a ``Lifecycle``.
public struct LifecycleChange: Equatable, Sendable {
    public var storeID: Int64?
    public var retiring: [Retirement] = []
    /// Retired segments whose objects are deleted, or that are named again.
    public var deletedSegments: [UInt64] = []
    /// Ended nodes whose WAL objects are deleted.
    public var deletedWALs: [UInt64] = []
    public var damagedWAL: [WALDamage] = []
    public var droppedWAL: [String] = []
    public var retention: String?
    /// The new value, or 0.
    public var drops: UInt64 = 0

    public init() {}

    /// Creates the change that yields `lifecycle`, except for the ended nodes.
    public init(copying lifecycle: Lifecycle) {
        (storeID, retention, drops) = (lifecycle.storeID, lifecycle.retention, lifecycle.drops)
        retiring = lifecycle.retired.values.sorted { $0.segment < $1.segment }
        damagedWAL = lifecycle.damagedWAL.values.sorted { $0.name < $1.name }
    }

    public var isEmpty: Bool { self == LifecycleChange() }
}
