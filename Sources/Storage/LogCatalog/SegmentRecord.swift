import LogModel

/// What the catalog knows of one segment without opening it.
public struct SegmentRecord: Hashable, Sendable {
    /// Where a segment lies that shares an object with others.
    public struct Place: Hashable, Sendable {
        /// The number of the object: that of its first segment.
        public var object: UInt64
        /// Where the segment begins in it.
        public var offset: Int
        /// Of all of the object.
        public var objectBytes: Int

        public init(object: UInt64, offset: Int, objectBytes: Int) {
            self.object = object
            self.offset = offset
            self.objectBytes = objectBytes
        }
    }

    /// Also the object's name, unless it lies in that of another: `segments/0000000000000042.seg`. Never used twice.
    public var id: UInt64
    public var tenant: String
    /// Segments of one tenant are in the order their entries arrived: by this number, which a merged segment takes from its oldest part.
    public var order: UInt64
    /// 0 as flushed, one more with each merge.
    public var level: Int
    /// Bounds of the entry times, both included.
    public var firstTime: Timestamp
    public var lastTime: Timestamp
    public var rows: Int
    public var streams: Int
    /// Bytes of lines and metadata as pushed.
    public var rawBytes: Int
    /// Size of the segment.
    public var storedBytes: Int
    /// Where the directory stands in it: one read opens it.
    public var tailOffset: Int
    /// Nil: it has an object for itself.
    public var place: Place?

    public init(
        id: UInt64, tenant: String, order: UInt64, level: Int, firstTime: Timestamp, lastTime: Timestamp, rows: Int, streams: Int,
        rawBytes: Int, storedBytes: Int, tailOffset: Int, place: Place? = nil
    ) {
        self.id = id
        self.tenant = tenant
        self.order = order
        self.level = level
        self.firstTime = firstTime
        self.lastTime = lastTime
        self.rows = rows
        self.streams = streams
        self.rawBytes = rawBytes
        self.storedBytes = storedBytes
        self.tailOffset = tailOffset
        self.place = place
    }

    public var objectName: String { Self.objectName(place?.object ?? id) }

    public static func objectName(_ id: UInt64) -> String {
        let digits = String(id)
        return "segments/" + String(repeating: "0", count: max(0, 16 - digits.count)) + digits + ".seg"
    }

    /// The id in an object's name; nil: it is not the name of a segment.
    public static func id(ofObject name: String) -> UInt64? {
        guard name.hasPrefix("segments/"), name.hasSuffix(".seg"), let id = UInt64(name.dropFirst(9).dropLast(4)),
            id < Int64.max
        else { return nil }
        return objectName(id) == name ? id : nil
    }

    public var time: TimeRange { TimeRange(start: firstTime, end: lastTime == .max ? .max : lastTime + 1) }
}
