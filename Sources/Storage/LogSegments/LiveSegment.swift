import LogCatalog
import LogModel
import ObjectStores

/// Held by whoever reads a tenant's segments as they were at one moment.
public final class SegmentPin: Sendable {
    public init() {}
}

/// A segment and the means to read it.
public struct LiveSegment: Sendable {
    public let record: SegmentRecord
    let objects: SegmentObjects
    /// Delays the deletion of a local object.
    private let pin: SegmentPin?

    public init(_ record: SegmentRecord, in objects: SegmentObjects, pin: SegmentPin? = nil) {
        (self.record, self.objects, self.pin) = (record, objects, pin)
    }

    public var isRemote: Bool { objects.scheduler != nil }

    public var object: SegmentObject { objects.object(of: record) }

    /// What ``open(_:memory:owner:)`` reads of the object; of a small segment all of it, which takes no longer.
    /// The coarse counts precede the directory, and mostly fit into a margin that costs less than a request for them.
    public var openingRange: Range<Int> {
        if record.storedBytes <= 256 << 10 { return record.range }
        let margin = min(record.storedBytes / 256, 16 << 10, record.tailOffset)
        return record.range.dropFirst(record.tailOffset - margin)
    }

    public func open(_ scratch: Scratch, memory: Reservation? = nil, owner: SegmentReader.Owner? = nil) throws(StorageError)
        -> SegmentReader
    {
        let object = object
        return try SegmentReader(
            record, tail: record.tailOffset..<record.storedBytes, scratch: scratch, id: record.id, memory: memory,
            remote: isRemote ? RemoteSegment(object: object, offset: record.range.lowerBound) : nil, owner: owner
        ) { object }
    }
}

/// The stored segments of one tenant at one moment.
public struct TenantSegments: Sendable {
    public var days: [SegmentIndex.Day]
    public var objects: SegmentObjects
    public var pin: SegmentPin?

    public init(days: [SegmentIndex.Day], objects: SegmentObjects, pin: SegmentPin? = nil) {
        self.days = days
        self.objects = objects
        self.pin = pin
    }

    public func live(_ record: SegmentRecord) -> LiveSegment { LiveSegment(record, in: objects, pin: pin) }
}
