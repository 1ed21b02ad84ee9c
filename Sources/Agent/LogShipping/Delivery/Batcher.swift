import LogModel
import LogParsing

/// Collects the records of one source into batches by size and age. Used by the source's thread alone.
struct Batcher {
    private let limits: BatchLimits
    private let delivery: Delivery
    let ledger: Ledger
    private var builder = BatchBuilder()
    /// Lines for other tenants than the target's.
    private var tenants: [String: BatchBuilder] = [:]
    private var progress: [Int: Reached] = [:]
    /// The slot that lines come from now: most come in runs.
    private var latest: (slot: Int, reached: Reached)?
    private var openedAt: Timestamp = 0
    /// Whether the delivery has stopped: nothing is taken any more.
    private(set) var isClosed = false
    /// Whether `beforeSend` has failed.
    private var isBlocked = false
    private let lane: String
    let comesAgain: Bool
    /// Called before a batch goes out, to bring on disk what must be there before; false when the source stops instead.
    var beforeSend: (() -> Bool)?
    /// Receives the responses to the batches that are sealed from now on.
    var tally: DeliveryTally?
    /// Whether the server may join the lines of its batches.
    var mayBeJoined = false
    /// Whether another service keeps the lines safely until they are stored.
    var isRetained = false

    /// - Parameters:
    ///   - lane: the source's name.
    ///   - comesAgain: whether the source reads again what was not stored.
    init(_ limits: BatchLimits, delivery: Delivery, lane: String, comesAgain: Bool) {
        self.limits = limits
        self.delivery = delivery
        ledger = Ledger()
        self.lane = lane
        self.comesAgain = comesAgain
    }

    mutating func add(_ record: borrowing Record) {
        if isEmpty { openedAt = delivery.world.clock.now() }
        if record.tenant.isEmpty { builder.add(record) } else { tenants[record.tenant, default: BatchBuilder()].add(record) }
    }

    var isFull: Bool { (tenants.isEmpty ? builder.bytes : tenants.values.reduce(builder.bytes) { $0 + $1.bytes }) >= limits.bytes }

    /// Records that are not sealed yet.
    var count: Int { tenants.values.reduce(builder.entries) { $0 + $1.entries } }

    /// The source's slot needs nothing before that position any more, once what is in this batch is stored.
    mutating func reached(_ slot: Int, _ reached: Reached) {
        if let latest, latest.slot != slot { progress[latest.slot] = latest.reached }
        latest = (slot, reached)
    }

    private mutating func takeProgress() -> [Int: Reached] {
        if let latest { progress[latest.slot] = latest.reached }
        defer { (progress, latest) = ([:], nil) }
        return progress
    }

    private var isEmpty: Bool { builder.isEmpty && tenants.isEmpty }

    /// Sends what is old enough.
    mutating func tick() {
        if isEmpty {
            // Lines that were all dropped move positions, too.
            if (latest != nil || !progress.isEmpty) && ledger.isSettled { ledger.stored(ledger.offered(), takeProgress()) }
            return
        }
        if delivery.world.clock.now() - openedAt >= limits.ageNanoseconds { seal() }
    }

    /// Sends what there is.
    mutating func seal() {
        if isEmpty { return tick() }
        if isBlocked || beforeSend?() == false {
            (isClosed, isBlocked) = (true, true)
            return
        }
        var batches: [Batch] = []
        if !builder.isEmpty { batches.append(builder.seal()) }
        for tenant in tenants.keys.sorted() {
            guard var batch = tenants[tenant]?.seal() else { continue }
            batch.tenant = tenant
            batches.append(batch)
        }
        tenants = [:]
        let (ledger, progress) = (ledger, takeProgress())
        let number = ledger.offered()
        let left = CountDown(batches.count) { ledger.stored(number, progress) }
        for var batch in batches {
            // A tenant that has met a limit holds back no other.
            batch.lane = batch.tenant.isEmpty ? lane : "\(lane) for \(batch.tenant)"
            batch.comesAgain = comesAgain
            batch.isRetained = isRetained
            batch.mayBeJoined = mayBeJoined
            batch.tally = tally
            if !delivery.offer(batch, stored: { left.step() }) { isClosed = true }
        }
    }
}

/// When a batch is full.
public struct BatchLimits: Equatable, Sendable {
    /// Before compression.
    public var bytes = 1 << 20
    public var ageNanoseconds: Int64 = Timestamp.nanosecondsPerSecond

    public init() {}
}
