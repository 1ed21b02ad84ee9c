import LogModel
import ObjectStores

extension SystemDisk {
    /// Fails if `to` exists.
    public func copy(_ from: String, to: String) throws(DiskError) { try create(to).append(open(from).readAll()) }
}

extension DeletableStore {
    /// Stores the bytes whether or not the name is taken, as an accident or an operator would.
    public func replace(_ name: String, with bytes: [UInt8]) throws(ObjectStoreError) {
        try MemoryReader(bytes: bytes, name: name).copy(to: overwrite(name))
    }
}
