import LogModel
import ObjectStores
import Synchronization

/// All targets: a batch is stored when every one of them has it.
public final class Delivery: Sendable {
    let targets: [Target]
    public let metrics: Metrics
    public let world: World
    private let healths: SourceHealths
    /// By source, the lines that cannot be read again and are in no batch yet.
    private let unsealedLines = Mutex<[String: Int]>([:])

    /// For commands that wait until everything is stored: a target's disk buffer, which belongs to the agent, is not used.
    public convenience init(_ options: [TargetOptions], world: World, metrics: Metrics) throws {
        let unbuffered = options.map { options in
            var options = options
            options.bufferFolder = nil
            return options
        }
        try self.init(unbuffered, world: world, metrics: metrics, resources: SharedResources())
    }

    init(_ options: [TargetOptions], world: World, metrics: Metrics, resources: SharedResources) throws {
        let healths = SourceHealths(world: world, metrics: metrics)
        self.healths = healths
        targets = try options.map { options in
            var options = options
            var buffer: TargetQueue?
            do { buffer = try Self.openBuffer(options, world: world, metrics: metrics, resources: resources) } catch let error as DiskError
                where !options.hasBufferSetting
            {
                world.say("target \(options.name) has no disk buffer, so batches wait in memory: \(error)")
                metrics.add("logship_buffer_failures_total", [("target", options.name)])
                options.bufferFolder = nil
            }
            return try Target(options, world: world, metrics: metrics, queue: buffer, healths: healths)
        }
        self.metrics = metrics
        self.world = world
    }

    private static func openBuffer(
        _ options: TargetOptions, world: World, metrics: Metrics, resources: SharedResources
    ) throws -> TargetQueue? {
        guard let folder = options.bufferFolder else { return nil }
        try resources.lock(directory: folder, "the buffer", on: world.disk)
        return try resources.claim("the buffer \(Nearby.realpath(folder))") { try TargetQueue(options, world: world, metrics: metrics) }
    }

    /// Starts a thread per target.
    public func start() {
        for target in targets {
            target.resume()
            OwnThread.start { target.run() }
        }
    }

    /// Accounts for a change that concerns all targets.
    func account(_ change: RecordCounts, source: String) {
        for target in targets { metrics.account(change, source: source, target: target.options.name) }
    }

    package func health(of source: String) -> SourceHealth { healths.health(of: source) }

    func gaps(of source: String) -> GapReporter { healths.gaps(of: source) }

    var bufferGaps: [GapReporter] { targets.map(\.bufferGaps) }

    /// The disk space that undelivered batches take.
    public var bufferedBytes: Int { targets.reduce(0) { $0 + $1.bufferedBytes } }

    /// By source, the lines that an exit would lose for some target.
    var unbufferedLines: [String: Int] {
        let batched = targets.reduce([:]) { $0.merging($1.unbufferedLines, uniquingKeysWith: max) }
        return unsealedLines.withLock { $0.merging(batched, uniquingKeysWith: +) }
    }

    func setUnsealedLines(_ count: Int, source: String) { unsealedLines.withLock { $0[source] = count > 0 ? count : nil } }

    /// Whether every target answered last time.
    public var isUp: Bool { targets.allSatisfy(\.isUp) }

    /// Hands a batch to all targets, waiting where one is full. `stored` is called when all have it, in the order of the batches.
    ///
    /// - Returns: false when the delivery stopped.
    func offer(_ batch: Batch, stored: @escaping @Sendable () -> Void) -> Bool {
        if targets.isEmpty { stored() }
        let left = CountDown(targets.count, stored)
        return targets.map { $0.offer(batch.adding($0.options.externalLabels), stored: { left.step() }) }.allSatisfy { $0 }
    }

    /// Sends what waits, up to the deadline, and ends the threads.
    ///
    /// - Parameter leavesBuffers: batches on disk wait for the next process.
    /// - Returns: batches in memory that were not delivered.
    public func stop(by deadline: Timestamp, leavesBuffers: Bool = false) -> Int {
        for target in targets { target.stop(by: deadline) }
        return targets.reduce(0) { $0 + $1.finish(leavesBuffer: leavesBuffers) }
    }

    /// After ``stop(by:leavesBuffers:)``: the batches that are neither delivered nor on disk.
    var unsentCount: Int { targets.reduce(0) { $0 + $1.unsent.count } }

    /// - Throws: if a buffer with undelivered batches would be left behind.
    func requireBuffers(in next: [TargetOptions]) throws(ConfigError) {
        let kept = next.compactMap(\.bufferFolder).map(Nearby.realpath)
        for target in targets where target.needsBuffer {
            guard let folder = target.options.bufferFolder, !kept.contains(Nearby.realpath(folder)) else { continue }
            throw ConfigError(
                "the buffer of target \(target.options.name) has undelivered batches: keep `buffer: {dir: \(folder)}` until it is empty")
        }
    }

    /// Takes the batches that the delivery before a reload did not send, and that no source reads again.
    func adopt(from old: Delivery) {
        for target in targets { target.resume() }
        for previous in old.targets {
            let name = previous.options.name
            if let folder = previous.options.bufferFolder, let renamed = targets.first(where: { $0.options.bufferFolder == folder }) {
                metrics.movePending(from: name, to: renamed.options.name)
            }
            let heir = targets.first { $0.options.name == name } ?? targets.first
            for batch in previous.unsent {
                func drop(_ reason: DropReason) {
                    let change = RecordCounts(dropped: [reason.rawValue: batch.entries], pending: -batch.entries)
                    metrics.account(change, source: batch.source, target: name)
                }
                guard !batch.comesAgain, let heir else {
                    drop(.reread)
                    continue
                }
                heir.adopt(batch)
                if heir.options.name == name { continue }
                drop(.targetRemoved)
                metrics.account(RecordCounts(read: batch.entries, pending: batch.entries), source: batch.source, target: heir.options.name)
            }
        }
    }
}

/// Calls something when so many things are done.
final class CountDown: Sendable {
    private let left: Atomic<Int>
    private let done: @Sendable () -> Void

    init(_ count: Int, _ done: @escaping @Sendable () -> Void) {
        left = Atomic(count)
        self.done = done
    }

    func step() {
        if left.subtract(1, ordering: .acquiringAndReleasing).newValue == 0 { done() }
    }
}
