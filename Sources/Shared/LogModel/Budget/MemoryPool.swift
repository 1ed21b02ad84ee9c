import Synchronization

/// A limit on the bytes that ``Reservation``s hold together. Pools form a tree: what is taken from one is also taken from its parent.
public final class MemoryPool: Sendable {
    /// The setting that raises the limit.
    public let setting: String
    /// 0 is no limit.
    public let limit: Int
    public let parent: MemoryPool?
    private let admitsOversized: Bool
    private let used = Atomic(0)
    private let reclaim = Mutex<(@Sendable () -> Bool)?>(nil)

    /// - Parameter admitsOversized: a reservation may exceed the limit while it is the only one.
    public init(_ setting: String = "memory.max", limit: Int = 0, parent: MemoryPool? = nil, admitsOversized: Bool = false) {
        (self.setting, self.limit, self.parent, self.admitsOversized) = (setting, limit, parent, admitsOversized)
    }

    public var usedBytes: Int { used.load(ordering: .relaxed) }

    /// The top of the tree.
    public var root: MemoryPool { parent?.root ?? self }

    /// Returns a fraction of the limit, for sizing a cache that is private to one unit of work.
    public func share(_ fraction: Double, atMost cap: Int) -> Int { limit == 0 ? cap : max(1, min(cap, Int(Double(limit) * fraction))) }

    /// Registers a cache that is evicted before the pool rejects a reservation. `evict` returns false when the cache is empty.
    public func onPressure(_ evict: @escaping @Sendable () -> Bool) { reclaim.withLock { $0 = evict } }

    /// Returns the pool that has no room, or nil after taking the bytes.
    ///
    /// - Parameter holding: what the same reservation has already taken.
    func take(_ bytes: Int, holding: Int) -> MemoryPool? {
        while true {
            let (before, after) = used.wrappingAdd(bytes, ordering: .relaxed)
            if limit == 0 || after <= limit || admitsOversized && before <= holding { break }
            used.wrappingSubtract(bytes, ordering: .relaxed)
            guard bytes <= limit, reclaim.withLock({ $0 })?() == true else { return self }
        }
        guard let full = parent?.take(bytes, holding: holding) else { return nil }
        used.wrappingSubtract(bytes, ordering: .relaxed)
        return full
    }

    /// Takes bytes regardless of the limit; a negative number gives them back.
    func adjust(by bytes: Int) {
        used.wrappingAdd(bytes, ordering: .relaxed)
        parent?.adjust(by: bytes)
    }

    /// Whether the limit can reject a reservation that is alone in the pool.
    var isHardLimit: Bool { limit > 0 && !admitsOversized }
}
