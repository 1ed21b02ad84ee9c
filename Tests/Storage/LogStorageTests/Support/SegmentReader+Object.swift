import LogModel
import ObjectStores

@testable import LogSegments

extension SegmentReader {
    /// A segment that has an object for itself.
    convenience init(_ store: any ObjectStore, name: String, scratch: Scratch) throws(StorageError) {
        try self.init(name: name, scratch: scratch) { () throws(ObjectStoreError) in try store.open(name) }
    }
}
