import LogCatalog
import ObjectStores

/// Tests whether this process can read real segments, which a policy for one prefix or key may deny while other objects are readable.
enum SegmentProbe {
    /// Returns an error only if both the newest and the oldest segment fail, so that one bad object is not blamed on the node. Blocks.
    static func problem(reading segments: SegmentIndex, from objects: any ObjectStore) -> String? {
        let days = segments.tenants.values.joined()
        let newest = days.max { $0.last < $1.last }?.records.last
        let oldest = days.min { $0.first < $1.first }?.records.first
        guard let newest, let oldest, let error = problem(reading: newest, from: objects) else { return nil }
        return problem(reading: oldest, from: objects) == nil ? nil : error
    }

    private static func problem(reading segment: SegmentRecord, from objects: any ObjectStore) -> String? {
        do throws(ObjectStoreError) {
            _ = try objects.open(segment.objectName).readUncached(0..<1)
            return nil
        } catch {
            // It may have been merged meanwhile, and otherwise it is missing for every node.
            return error.kind == .notFound ? nil : error.message
        }
    }
}
