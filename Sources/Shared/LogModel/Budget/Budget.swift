import Synchronization

/// The memory, deadline and cancellation of one unit of work: a request, a rule's query, a flush or a merge.
///
/// Whoever admits the work binds ``current``. Every layer below reserves memory before it allocates an amount that depends on input, and calls
/// ``check()`` in loops whose length does. Without a current budget nothing is limited.
///
///     try Budget.$current.withValue(Budget(pool: queries, timeout: limits.timeout)) { try run() }
public final class Budget: Sendable {
    @TaskLocal public static var current: Budget?

    /// The result and what it is computed from; counted towards the limit of this unit of work and of its class.
    public let memory: Reservation
    /// Buffers and indexes, whose size the user cannot influence directly; counted only at the root of the pool tree.
    public let overhead: MemoryPool
    /// Essential work, such as a flush, is counted but never denied memory.
    public let isEssential: Bool
    /// Whose turn the work takes where tenants share a resource.
    public let tenant: String
    /// Positive, and different for every budget of this process.
    public let serial = Budget.serials.wrappingAdd(1, ordering: .relaxed).newValue
    private static let serials = Atomic<UInt64>(0)
    private let own: MemoryPool
    private let shared = Atomic(0)
    private let origin = ContinuousClock.now
    /// Nanoseconds after `origin`.
    private let expiry: Atomic<Int64>
    private let isStopped = Atomic(false)
    private let reason = Mutex<BudgetError?>(nil)

    /// - Parameters:
    ///   - pool: shared by this class of work.
    ///   - limit: the maximum of ``memory``, and its setting; 0 is no limit.
    ///   - timeout: nanoseconds; 0 is no deadline.
    public init(
        pool: MemoryPool = MemoryPool(), limit: (bytes: Int, setting: String) = (0, ""), timeout: Int64 = 0, isEssential: Bool = false,
        tenant: String = ""
    ) {
        own = MemoryPool(limit.setting, limit: limit.bytes, parent: pool)
        memory = Reservation(in: own)
        overhead = MemoryPool(parent: pool.root)
        (self.isEssential, self.tenant) = (isEssential, tenant)
        expiry = Atomic(timeout > 0 ? timeout : .max)
    }

    /// Returns an empty reservation for overhead of the current work.
    public static func reservation() -> Reservation { Reservation(in: current?.overhead ?? MemoryPool()) }

    /// Reserves overhead that the current work can do without, such as read-ahead; nil if that would leave little room for what it needs.
    public static func spareReservation(_ bytes: Int) -> Reservation? {
        if let root = current?.overhead.root, root.limit > 0, root.usedBytes + bytes > root.limit / 3 * 2 { return nil }
        let reservation = reservation()
        return reservation.reserveIfPossible(bytes) ? reservation : nil
    }

    /// Checks the current budget, if there is one.
    public static func check() throws(BudgetError) { try current?.check() }

    /// Whether the current work has to stop. A loop that cannot throw may return early with any result: the caller's next ``check()`` throws.
    public static var isExhausted: Bool { current?.failure != nil }

    public func check() throws(BudgetError) { if let failure { throw failure } }

    /// Once set, it stays set. The calling task has no influence: it may be a cancelled child, or belong to other work. Whoever owns the
    /// budget passes its own cancellation on with ``stop(_:)``.
    public var failure: BudgetError? {
        if !isStopped.load(ordering: .acquiring) {
            guard nanosecondsLeft == 0 else { return nil }
            stop(.timedOut)
        }
        return reason.withLock { $0 }
    }

    /// Makes every later ``check()`` throw; the first reason wins.
    public func stop(_ error: BudgetError) {
        reason.withLock { $0 = $0 ?? error }
        isStopped.store(true, ordering: .releasing)
    }

    /// Moves the deadline, for work that proceeds in steps. 0 removes it.
    public func setTimeout(_ nanoseconds: Int64) {
        expiry.store(nanoseconds > 0 ? elapsed.saturatingAdd(nanoseconds) : .max, ordering: .relaxed)
    }

    /// The most that ``memory`` can ever hold: the least limit of its pool and of those above; 0 is no limit.
    public var memoryLimit: Int { sequence(first: own, next: \.parent).map(\.limit).filter { $0 > 0 }.min() ?? 0 }

    /// Returns a fraction of ``memoryLimit``, or the cap if there is no limit.
    public func memoryShare(_ fraction: Double, atMost cap: Int) -> Int { MemoryPool(limit: memoryLimit).share(fraction, atMost: cap) }

    /// Nil without a deadline.
    public var nanosecondsLeft: Int64? {
        let expiry = expiry.load(ordering: .relaxed)
        return expiry == .max ? nil : max(0, expiry - elapsed)
    }

    /// Nanoseconds since the budget was created.
    public var elapsed: Int64 {
        let (seconds, attoseconds) = (ContinuousClock.now - origin).components
        return seconds * .nanosecondsPerSecond + attoseconds / 1_000_000_000
    }

    /// Records memory that this work keeps alive but that is reserved elsewhere, such as cached directories. It decides whether a rejection is
    /// temporary. A negative number takes it back.
    public func countShared(_ bytes: Int) { shared.wrappingAdd(bytes, ordering: .relaxed) }

    /// The bytes of `pool` that would be in use if this work ran alone.
    func footprint(in pool: MemoryPool) -> Int {
        own.usedBytes + (pool === own.root ? overhead.usedBytes + shared.load(ordering: .relaxed) : 0)
    }
}
