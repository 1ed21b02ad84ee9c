import LogCatalog
import ObjectStores

/// An empty object such as `ids/0000000000001042`: every segment id up to this one may be in use.
///
/// It is stored with the segments, so that it outlives both them and any catalog
/// (docs/format/catalog.md, "Segment ids").
public enum IDReservation {
    public static let prefix = "ids/"

    public static func name(_ id: UInt64) -> String {
        let digits = String(id)
        return prefix + String(repeating: "0", count: max(0, 16 - digits.count)) + digits
    }

    /// Returns the reserved ids among the names below ``prefix``, ascending. Only the last one matters.
    public static func ids(among names: [String]) -> [UInt64] {
        names.compactMap(id(ofObject:)).sorted()
    }

    public static func write(_ id: UInt64, to objects: any ObjectStore) throws(ObjectStoreError) {
        try objects.writeEmpty(name(id))
    }

    private static func id(ofObject object: String) -> UInt64? {
        // The bound leaves room to count on, whatever is put into the directory.
        guard let id = UInt64(object.dropFirst(prefix.count)), id < 1 << 62 else { return nil }
        return name(id) == object ? id : nil
    }
}

extension DeleteRecord {
    /// The empty object that records its cancellation, which an older catalog would lack.
    public var cancellationName: String { "\(IDReservation.prefix)cancelled_\(id)_\(start)_\(end)" }
}

extension ObjectStore {
    public func writeEmpty(_ name: String) throws(ObjectStoreError) {
        try MemoryReader(bytes: [], name: name).copy(to: write(name))
    }
}
