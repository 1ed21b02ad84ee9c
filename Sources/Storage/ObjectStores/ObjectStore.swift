import LogModel

/// Why an object could not be had or put. A kind exists only where the caller acts differently on it.
public struct ObjectStoreError: Error, Equatable, Sendable, CustomStringConvertible {
    public enum Kind: Equatable, Sendable {
        case notFound
        /// No space, or the medium fails: retry later.
        case unavailable
    }

    public var kind: Kind
    public var message: String
    /// A write failed because a different object has the name.
    public var isConflict = false

    public init(_ kind: Kind, _ message: String) {
        self.kind = kind
        self.message = message
    }

    init(_ error: DiskError) {
        self.init(error.isNotFound ? .notFound : .unavailable, error.description)
    }

    public var description: String { message }
}

/// Immutable named bytes. Names are relative, parts separated by `/`. All calls block.
public protocol ObjectStore: Sendable {
    /// Starts an object; nothing is visible under `name` before ``ObjectWriter/finish()`` has returned, and then all of it, durably.
    func write(_ name: String) throws(ObjectStoreError) -> any ObjectWriter
    /// Opens an object for range reads. One that is not there is an error here, or at the first use of the handle. On disk and in memory
    /// the handle reads on when the object is deleted meanwhile.
    func open(_ name: String) throws(ObjectStoreError) -> any ObjectReader
    /// The same of an object whose size the caller knows, so that a store far away need not be asked for it.
    func open(_ name: String, size: Int) throws(ObjectStoreError) -> any ObjectReader
    /// Returns whether the object exists, regardless of any cache.
    func contains(_ name: String) throws(ObjectStoreError) -> Bool
    /// Names that stand below `prefix` (a folder such as `segments/`), unfinished ones included, in no order. All of them, or an error.
    ///
    /// - Parameter name: only those behind it, in the order of their bytes; empty: all.
    func list(_ prefix: String, after name: String) throws(ObjectStoreError) -> [String]
    /// The same up to and including `last`, so that a long listing can be made in parts.
    func list(_ prefix: String, after name: String, through last: String?) throws(ObjectStoreError) -> [String]
    /// Lists like ``list(_:after:)``, with the size of each object; 0 where a listing does not tell it.
    func sizes(_ prefix: String, after name: String) throws(ObjectStoreError) -> [String: Int]
    /// Returns a small object of unknown size, with one request and regardless of any cache.
    func readAll(_ name: String) throws(ObjectStoreError) -> [UInt8]
    /// The same through the cache, if there is one.
    ///
    /// - Parameter refreshes: replaces the cached copy.
    func readCached(_ name: String, refreshes: Bool) throws(ObjectStoreError) -> [UInt8]
}

/// An object store with the capability to delete. Of a live store only the garbage collector holds it (decision 0031).
public protocol DeletableStore: ObjectStore {
    /// Deletes an object; a missing one is not an error. The deletion is durable after ``syncDeletions(in:)``.
    func delete(_ name: String) throws(ObjectStoreError)
    func syncDeletions(in prefix: String) throws(ObjectStoreError)
    /// Starts an object that replaces an existing one of its name when it is finished.
    func overwrite(_ name: String) throws(ObjectStoreError) -> any ObjectWriter
}

extension DeletableStore {
    public func syncDeletions(in prefix: String) throws(ObjectStoreError) {}
    public func overwrite(_ name: String) throws(ObjectStoreError) -> any ObjectWriter { try write(name) }
}

extension ObjectStore {
    public func list(_ prefix: String) throws(ObjectStoreError) -> [String] { try list(prefix, after: "") }

    public func list(_ prefix: String, after name: String, through last: String?) throws(ObjectStoreError) -> [String] {
        try list(prefix, after: name).filter { name in last.map { !Labels.bytesLess($0, name) } ?? true }
    }

    public func sizes(_ prefix: String, after name: String) throws(ObjectStoreError) -> [String: Int] {
        Dictionary(try list(prefix, after: name).map { ($0, 0) }) { $1 }
    }

    public func readAll(_ name: String) throws(ObjectStoreError) -> [UInt8] { try open(name).readAll() }

    public func readCached(_ name: String, refreshes: Bool) throws(ObjectStoreError) -> [UInt8] { try readAll(name) }

    public func open(_ name: String, size: Int) throws(ObjectStoreError) -> any ObjectReader { try open(name) }

    public func contains(_ name: String) throws(ObjectStoreError) -> Bool {
        do throws(ObjectStoreError) { _ = try open(name).size() } catch {
            if error.kind == .notFound { return false }
            throw error
        }
        return true
    }
}

public protocol ObjectWriter: AnyObject {
    func append(_ bytes: [UInt8]) throws(ObjectStoreError)
    /// Makes the object durable and visible.
    func finish() throws(ObjectStoreError)
    /// Throws away what was written.
    func abandon()
}

public protocol ObjectReader: AnyObject, Sendable {
    func size() throws(ObjectStoreError) -> Int
    /// Exactly `buffer.count` bytes from `offset`, or an error.
    func read(at offset: Int, into buffer: UnsafeMutableRawBufferPointer) throws(ObjectStoreError)
    /// Discards cached bytes after they have failed a checksum, so that a repaired object is read from the store.
    func invalidate()
    /// Whether the range is in a local cache; nil: there is no cache.
    func isCached(_ range: Range<Int>) -> Bool?
    /// Reads for a caller that knows all it needs, so that a cache does not fetch the surrounding bytes too.
    func readPlanned(_ range: Range<Int>) throws(ObjectStoreError) -> [UInt8]
    /// Reads bytes that are not worth caching.
    func readUncached(_ range: Range<Int>) throws(ObjectStoreError) -> [UInt8]
}

extension ObjectReader {
    public func invalidate() {}

    public func isCached(_ range: Range<Int>) -> Bool? { nil }

    public func readPlanned(_ range: Range<Int>) throws(ObjectStoreError) -> [UInt8] { try read(range) }

    public func readUncached(_ range: Range<Int>) throws(ObjectStoreError) -> [UInt8] { try read(range) }

    public func readAll() throws(ObjectStoreError) -> [UInt8] { try read(0..<size()) }

    public func read(_ range: Range<Int>) throws(ObjectStoreError) -> [UInt8] {
        var bytes = [UInt8](repeating: 0, count: range.count)
        try bytes.withMutableBytes { (buffer) throws(ObjectStoreError) in try read(at: range.lowerBound, into: buffer) }
        return bytes
    }
}
