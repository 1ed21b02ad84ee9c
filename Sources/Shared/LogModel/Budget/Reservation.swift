import Synchronization

/// Memory that is counted in a ``MemoryPool`` for as long as this object lives. Store it next to the data that it accounts for.
public final class Reservation: Sendable {
    private let pool: MemoryPool
    private let needed = Atomic(0)
    /// Taken from the pool: somewhat more than is needed, so that threads do not contend there for each line.
    private let granted = Atomic(0)
    private let resizing = Mutex(())

    /// No process can allocate more; the cap keeps sums of reservations from overflowing.
    private static let bytesMax = 1 << 50

    public init(in pool: MemoryPool) { self.pool = pool }

    deinit { pool.adjust(by: -granted.load(ordering: .relaxed)) }

    public var bytes: Int { needed.load(ordering: .relaxed) }

    /// Call this before allocating. It never fails without a current ``Budget`` or under an essential one.
    ///
    /// - Throws: ``BudgetError`` `.busy` or `.tooLarge`; nothing is reserved then.
    public func reserve(_ bytes: Int) throws(BudgetError) {
        guard let (full, missing) = take(bytes) else { return }
        guard let budget = Budget.current, !budget.isEssential else { return charge(bytes) }
        let alone = max(self.bytes + min(bytes, Self.bytesMax), budget.footprint(in: full) + missing + (pool === full ? self.bytes : 0))
        // A root pool is never quite empty: it has the headroom of reservations, and what a merge reads.
        let available = full.parent == nil ? full.limit - full.limit / 6 : full.limit
        throw full.isHardLimit && alone > available ? .tooLarge(setting: full.setting, limit: full.limit) : .busy(setting: full.setting)
    }

    /// Returns false if there is no room, for data that can be dropped.
    public func reserveIfPossible(_ bytes: Int) -> Bool { take(bytes) == nil }

    @inline(__always)
    private func take(_ bytes: Int) -> (full: MemoryPool, missing: Int)? {
        let bytes = min(bytes, Self.bytesMax)
        let wanted = needed.wrappingAdd(bytes, ordering: .relaxed).newValue
        guard wanted > granted.load(ordering: .relaxed), let failure = grow(to: wanted) else { return nil }
        needed.wrappingSubtract(bytes, ordering: .relaxed)
        return failure
    }

    /// Counts memory that exists already, even above the limit; other reservations then find less room.
    public func charge(_ bytes: Int) {
        let wanted = needed.wrappingAdd(min(bytes, Self.bytesMax), ordering: .relaxed).newValue
        resizing.withLock { _ in
            let missing = wanted - granted.load(ordering: .relaxed)
            if missing > 0 { resize(by: missing) }
        }
    }

    public func release(_ bytes: Int) {
        let wanted = needed.wrappingSubtract(bytes, ordering: .relaxed).newValue
        if granted.load(ordering: .relaxed) - wanted > 2 * Self.headroom(above: wanted) { dropHeadroom() }
    }

    /// Replaces an estimate with the actual size.
    public func settle(at actual: Int) {
        let difference = actual - bytes
        if difference > 0 { charge(difference) } else { release(-difference) }
        dropHeadroom()
    }

    private func dropHeadroom() {
        resizing.withLock { _ in
            let surplus = granted.load(ordering: .relaxed) - max(0, bytes)
            if surplus > 0 { resize(by: -surplus) }
        }
    }

    private static func headroom(above bytes: Int) -> Int { min(1 << 20, max(0, bytes) / 8) }

    private func resize(by bytes: Int) {
        pool.adjust(by: bytes)
        granted.wrappingAdd(bytes, ordering: .relaxed)
    }

    /// Returns the pool that has no room, and how much was missing.
    private func grow(to wanted: Int) -> (MemoryPool, Int)? {
        resizing.withLock { _ in
            let held = granted.load(ordering: .relaxed)
            var missing = wanted - held
            if missing <= 0 { return nil }
            if pool.take(missing + Self.headroom(above: wanted), holding: held) == nil {
                missing += Self.headroom(above: wanted)
            } else if let full = pool.take(missing, holding: held) {
                return (full, missing)
            }
            granted.wrappingAdd(missing, ordering: .relaxed)
            return nil
        }
    }
}
