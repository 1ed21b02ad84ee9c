import LogCatalog
import LogHead
import LogModel
import LogWAL
import ObjectStores

/// The one thread that writes the log: it takes all pushes that wait, writes them, syncs once, puts them into the head, and only
/// then answers. What arrives during a sync rides the next one (group commit).
final class LogCommitter: Sendable {
    /// A push on its way.
    struct Append: Sendable {
        var record: [UInt8]
        var tenant: String
        var entries: PushedEntries
        var use = DiskPlan.Use.push
        var done: @Sendable (StorageError?) -> Void
    }

    /// A push is rejected when it has waited this long, and no write has succeeded meanwhile.
    static let stallMax: Int64 = 8 * .nanosecondsPerSecond

    /// The client of a push, and the monotonic time since which it waits.
    private struct Waiter {
        var since: Int64
        var done: @Sendable (StorageError?) -> Void
    }

    private struct Queue {
        var appends: [Append] = []
        /// One for each of `appends`.
        var waiters: [Waiter] = []
        /// The clients of the pushes that are being written, unless they have had their response.
        var writing: [Waiter] = []
        var lastWrite = Int64.min
        var bytes = 0
        /// The uncompressed size of their entries.
        var rawBytes = 0
        /// Callers that want the head sealed; they are told the last log file of what was sealed.
        var seals: [@Sendable () -> Void] = []
        /// While the thread pauses for more pushes: the `bytes` that end the pause. Fewer do not wake it.
        var pauseBytes: Int?
        var stopping = false
        var stopped = false

        /// The oldest pushes, no more bytes than these or one.
        ///
        /// - Parameter ofOneUse: a full disk admits some uses and rejects others, so they must not share a write.
        mutating func take(_ bytesMax: Int, ofOneUse: Bool) -> [Append] {
            let otherUse = ofOneUse ? appends.firstIndex { $0.use != appends[0].use } : nil
            let taken = remove(min(count(within: bytesMax), otherUse ?? .max))
            writing = taken.waiters
            return taken.appends
        }

        private func count(within bytesMax: Int) -> Int {
            if bytes <= bytesMax { return appends.count }
            var (count, taken) = (0, 0)
            while count < appends.count, count == 0 || taken + appends[count].record.count <= bytesMax {
                taken += appends[count].record.count
                count += 1
            }
            return count
        }

        /// Removes the oldest pushes.
        mutating func remove(_ count: Int) -> (appends: [Append], waiters: [Waiter]) {
            let removed = (appends: Array(appends.prefix(count)), waiters: Array(waiters.prefix(count)))
            appends.removeFirst(count)
            waiters.removeFirst(count)
            bytes -= removed.appends.reduce(0) { $0 + $1.record.count }
            rawBytes -= removed.appends.reduce(0) { $0 + $1.entries.byteCount }
            return removed
        }
    }

    private let queue = Monitor(Queue())
    private let failures: FailureRecord
    private let state: Monitor<StoreState>
    private let options: StorageOptions
    private let clock: WallClock
    private let report: @Sendable (StorageEvent) -> Void
    /// Told when another server has taken the log over.
    private let onTakenOver: @Sendable () -> Void

    init(
        state: Monitor<StoreState>, options: StorageOptions, clock: WallClock, failures: FailureRecord,
        report: @escaping @Sendable (StorageEvent) -> Void, onTakenOver: @escaping @Sendable () -> Void
    ) {
        self.state = state
        self.options = options
        self.clock = clock
        self.failures = failures
        self.report = report
        self.onTakenOver = onTakenOver
    }

    /// - Parameter log: makes the writer, on the thread that uses it.
    func start(_ log: @escaping @Sendable () -> any LogWriter) {
        OwnThread.start { [self] in
            var work = Work(log: log())
            while step(&work) {}
            queue.change { $0.stopped = true }
        }
    }

    /// Refuses at once when too much waits already.
    func enqueue(_ append: Append) -> StorageError? {
        var wakes = false
        defer { if wakes { queue.change { _ in } } }
        return queue.withLock { queue in
            if queue.stopping { return StorageError(.unavailable, "the server is stopping") }
            guard queue.appends.isEmpty || queue.bytes + append.record.count <= options.queueBytesMax else {
                return StorageError(
                    .overloaded, "the WAL queue is full (\(queue.bytes) bytes): retry later, or raise storage.push_queue_max")
            }
            queue.bytes += append.record.count
            queue.rawBytes += append.entries.byteCount
            queue.appends.append(append)
            queue.waiters.append(Waiter(since: clock.monotonic(), done: append.done))
            wakes = !isPausing(queue)
            return nil
        }
    }

    private func isPausing(_ queue: Queue) -> Bool {
        guard let bytesMax = queue.pauseBytes else { return false }
        return queue.bytes < bytesMax && queue.rawBytes < options.logObjectFullBytes && queue.seals.isEmpty && !queue.stopping
    }

    /// Responds to the pushes that wait for a write that hangs. Those in that write may still be stored; a retry adds only duplicates.
    func rejectStalled() {
        // Waiting for a long interval is not a stall.
        let limit = clock.monotonic() - max(Self.stallMax, 2 * options.logObjectInterval)
        let rejected = queue.withLock { queue -> [Waiter] in
            if queue.lastWrite > limit { return [] }
            let writing = Array(queue.writing.prefix { $0.since <= limit })
            queue.writing.removeFirst(writing.count)
            return writing + queue.remove(queue.waiters.prefix { $0.since <= limit }.count).waiters
        }
        if rejected.isEmpty { return }
        state.withLock { $0.metrics.refusedAppends += rejected.count }
        let error = StorageError(.unavailable, "cannot write the WAL (timed out): retry this push; duplicates are removed")
        for waiter in rejected { waiter.done(error) }
    }

    /// The monotonic time of the last successful write.
    var lastWrite: Int64 { queue.withLock { $0.lastWrite } }

    var queuedBytes: Int { queue.withLock { $0.bytes } }

    /// Seals the head (unless it is empty), then calls `done`.
    func seal(_ done: @escaping @Sendable () -> Void) {
        let late = queue.change { queue in
            if queue.stopped { return true }
            queue.seals.append(done)
            return false
        }
        if late { done() }
    }

    /// Writes what waits, then ends the thread; blocks until it has.
    func stop() {
        queue.change { $0.stopping = true }
        _ = queue.wait { $0.stopped ? true : nil }
    }

    // MARK: on the thread

    private struct Work {
        let log: any LogWriter
        /// Pushes that were refused, and may be in the log all the same.
        var undecided: [Append] = []
    }

    private func step(_ work: inout Work) -> Bool {
        let bytesMax = work.log.bytesMax
        let isOnDisk = work.log.plan != nil
        let pause = work.log.pause
        if pause > 0 {
            queue.withLock { $0.pauseBytes = bytesMax }
            _ = queue.wait(nanoseconds: pause) { isPausing($0) ? nil : true }
            queue.withLock { $0.pauseBytes = nil }
        }
        let patience = work.undecided.isEmpty ? work.log.patience : Timestamp.nanosecondsPerSecond
        let due = queue.wait(nanoseconds: patience) { queue -> ([Append], [@Sendable () -> Void], Bool)? in
            guard !queue.appends.isEmpty || !queue.seals.isEmpty || queue.stopping else { return nil }
            defer { queue.seals = [] }
            return (queue.take(bytesMax, ofOneUse: isOnDisk), queue.seals, queue.stopping)
        }
        let failure = work.undecided.isEmpty ? nil : settle(&work)
        guard let (appends, seals, stopping) = due else {
            work.log.idle()
            return true
        }
        if let failure { refuse(failure) } else if !appends.isEmpty { commit(appends, &work) }
        if !seals.isEmpty {
            sealHead(work.log)
            for done in seals { done() }
        }
        if stopping && appends.isEmpty {
            work.log.idle()
            return false
        }
        return true
    }

    private func commit(_ appends: [Append], _ work: inout Work) {
        let use = appends.lazy.map(\.use).min() ?? .push
        if use != .remedy { keepPace() }
        failures.begin(.wal)
        // A delete request may be what lets flushes succeed again.
        if let refusal = use == .remedy ? state.withLock({ $0.fault }) : waitForRoom() {
            failures.record(.wal, error: refusal.message)
            state.withLock { $0.metrics.refusedAppends += appends.count }
            respond(refusal)
            return
        }
        if let shortage = work.log.plan?.makeRoom(for: use, bytes: appends.reduce(0) { $0 + $1.record.count }) {
            refuse(LogFailure(shortage))
            return
        }
        do throws(LogFailure) { try work.log.write(appends.map(\.record)) } catch {
            if error.kind == .unknown { work.undecided = appends }
            refuse(error)
            return
        }
        insert(appends, work.log) { respond(nil) }
    }

    /// Responds to the pushes that were last taken from the queue.
    private func respond(_ failure: StorageError?) {
        for waiter in queue.withLock({ exchange(&$0.writing, with: []) }) { waiter.done(failure) }
    }

    /// What may be in the log already comes before anything else.
    private func settle(_ work: inout Work) -> LogFailure? {
        failures.begin(.wal)
        do throws(LogFailure) { try work.log.settle() } catch {
            failures.record(.wal, error: error.message)
            return error
        }
        insert(work.undecided, work.log) {}
        work.undecided = []
        return nil
    }

    private func refuse(_ failure: LogFailure) {
        failures.record(.wal, error: failure.message)
        state.withLock { $0.metrics.walFailures += 1 }
        report(StorageEvent(.error, "WAL write failed", ["error": failure.message]))
        respond(StorageError(.unavailable, failure.message))
        if failure.kind == .takenOver { onTakenOver() }
    }

    /// Puts what the log has into the head, where queries find it.
    private func insert(_ appends: [Append], _ log: any LogWriter, done: () -> Void) {
        let end = log.end
        failures.record(.wal, error: nil)
        queue.withLock { $0.lastWrite = clock.monotonic() }
        let now = clock.now()
        var readers: [CheckedContinuation<Void, Never>] = []
        let full = state.withLock { state in
            for append in appends {
                state.wal.active.insert(append.entries, tenant: append.tenant, now: now, end: state.cluster.node > 0 ? end : nil)
                readers += state.subscribers.tell(append.entries, tenant: append.tenant)
                state.wal.active.walBytes += append.record.count
                state.metrics.appendedRecords += 1
                state.metrics.walBytesWritten += append.record.count
                state.metrics.appendedEntries += append.entries.count
                state.metrics.appendedBytes += append.entries.byteCount
            }
            (state.wal.active.lastLog, state.wal.active.lastLogBytes) = (end.number, end.length)
            return state.wal.active.size >= options.headBytesMax
        }
        done()
        for reader in readers { reader.resume() }
        if full { sealHead(log) }
    }

    /// While flushes work but do not keep up, pushes wait the longer the fuller the last head is: filling it at once would only end in a long wait, with more memory.
    private func keepPace() {
        func isBehind(_ state: inout StoreState) -> Bool {
            state.wal.sealed.count >= max(2, options.sealedHeadsMax) && state.wal.flushFailure == nil
        }
        let pause = state.withLock { isBehind(&$0) ? Self.pause(headBytes: $0.wal.active.size, of: options.headBytesMax) : 0 }
        if pause > 0 && options.background { _ = state.wait(nanoseconds: pause) { isBehind(&$0) ? nil : true } }
    }

    /// Nanoseconds, up to half a second. The first quarter of the head is free: a flush that is a little late holds nobody up.
    static func pause(headBytes: Int, of headBytesMax: Int) -> Int64 {
        let share = min(1, Double(headBytes) / Double(headBytesMax))
        return Int64(max(0, share - 0.25) / 0.75 * 500e6)
    }

    /// Heads that cannot be flushed must not fill the memory: waits while a flush is under way, refuses when flushes fail.
    private func waitForRoom() -> StorageError? {
        state.wait(nanoseconds: options.roomWaitMax) { state -> StorageError?? in
            if let fault = state.fault { return .some(fault) }
            let isFull =
                state.wal.active.size >= options.headBytesMax && state.wal.sealed.count >= options.sealedHeadsMax
                || !state.wal.sealed.isEmpty && state.wal.memoryBytes >= options.allHeadsBytesMax
            if !isFull { return .some(nil) }
            if let failure = state.wal.flushFailure {
                return .some(
                    StorageError(
                        .unavailable,
                        "cannot flush segments (\(failure)), and the flush queue is full: fix the cause, then retry this push"
                    ))
            }
            return nil
        }
            ?? StorageError(
                .unavailable,
                "pushes arrive faster than they can be flushed (storage.heads_waiting_max): retry later")
    }

    private func sealHead(_ log: any LogWriter) {
        let sealed = state.change { state in
            guard !state.wal.active.isEmpty && state.wal.sealed.count < options.sealedHeadsMax else { return false }
            state.wal.seal(lastLog: log.end.number)
            return true
        }
        // The next generation begins in a file of its own, so that this one can go once its head is in segments.
        if sealed { log.endFile() }
    }
}
