import Synchronization

/// Buffers and codec contexts of one block read, reused: a fresh buffer of a megabyte costs its page faults each time.
public final class Scratch {
    /// Where pieces of segments are kept for the next query; nil: nowhere, as for merging, which reads all of a segment once.
    public let cache: BlockCache?
    public let zstd = Zstd()
    /// Stored bytes as read.
    public var stored: [UInt8] = []
    /// A decoded column on its way to another form.
    public var column: [UInt8] = []

    public init(cache: BlockCache? = nil) { self.cache = cache }

    /// Lets buffers go that something unusually large has left behind.
    public func shrink() {
        if stored.capacity > Self.bytesKept { stored = [] }
        if column.capacity > Self.bytesKept { column = [] }
    }

    private static let bytesKept = 4 << 20
}

/// Lends a ``Scratch`` to one reader at a time.
public final class ScratchPool: @unchecked Sendable {
    // Sendable: a scratch is either in `free`, under the lock, or with exactly one borrower.
    private let free = Mutex<[Unchecked]>([])
    public let cache: BlockCache?
    private struct Unchecked: @unchecked Sendable { let scratch: Scratch }

    public init(cache: BlockCache? = nil) { self.cache = cache }

    public func with<T, E: Error>(_ body: (Scratch) throws(E) -> T) throws(E) -> T {
        let scratch = free.withLock { $0.popLast() }?.scratch ?? Scratch(cache: cache)
        defer { free.withLock { $0.append(Unchecked(scratch: scratch)) } }
        return try body(scratch)
    }
}
