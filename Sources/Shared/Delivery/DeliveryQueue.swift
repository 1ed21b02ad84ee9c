import LogModel

/// What a ``DeliveryQueue`` carries.
public protocol QueuedMessage: Sendable {
    /// The messages of a lane are sent in order. A lane that is paused holds up no other.
    var lane: String { get }
    /// Its size in memory.
    var byteCount: Int { get }
    /// Called on a message read from a file, for formats that do not store the lane.
    mutating func restore(lane: String)
}

extension QueuedMessage {
    public mutating func restore(lane: String) {}
}

/// The result of one attempt to send a message.
public enum DeliveryOutcome<Message> {
    public enum Scope: Sendable { case lane, receiver }

    /// It was delivered, or never will be and the sender has reported that.
    case done
    /// It is sent again after a pause of the lane or of all lanes.
    case retry(Scope, afterSeconds: Double? = nil)
    /// These are sent in its place, such as its halves.
    case replace([Message])
}

/// The messages for one receiver, in memory or in files. They are sent at least once, and retried until the sender is done with them.
///
///     OwnThread.start { queue.run { message, _ in post(message) ? .done : .retry(.receiver) } }
///     try queue.append([message])
///
/// The owner bounds it, either with ``waitForRoom(for:bytesMax:)`` or with ``dropOldest(above:)``.
public final class DeliveryQueue<Message: QueuedMessage>: Sendable {
    /// Called once the queue needs the messages no more; false: they were dropped.
    public typealias Completion = @Sendable (_ wasSent: Bool) -> Void

    public enum Problem: Sendable {
        /// The file was renamed, and its messages are lost.
        case corruptFile(number: UInt64, bytes: Int)
        /// Reading is retried. A file that cannot be removed is sent again by the next process.
        case disk(DiskError)
    }

    private struct State {
        var retry: RetryPolicy
        var backlog = Backlog<Message>()
        var nextNumber: UInt64 = 1
        var stopAt: Int64?
        var isFinished = false

        mutating func takeNumber() -> UInt64 { exchange(&nextNumber, with: nextNumber &+ 1) }
    }

    private let files: QueueFiles<Message>?
    private let clock: WallClock
    private let random: @Sendable () -> Double
    private let report: @Sendable (Problem) -> Void
    private let state: Monitor<State>

    /// - Parameter files: nil keeps messages in memory.
    public init(
        files: QueueFiles<Message>?, retry: RetryPolicy, clock: WallClock, random: @escaping @Sendable () -> Double,
        report: @escaping @Sendable (Problem) -> Void
    ) throws(DiskError) {
        (self.files, self.clock, self.random, self.report) = (files, clock, random, report)
        state = Monitor(State(retry: retry))
        for file in try files?.existing() ?? [] {
            state.withLock { state in
                state.backlog.add(Backlog.Entry(bytes: file.bytes), number: file.number, lanes: nil)
                state.nextNumber = file.number &+ 1
            }
        }
    }

    public var bytes: Int { state.withLock { $0.backlog.bytes } }

    /// The disk space that the files take.
    public var fileBytes: Int { state.withLock { $0.backlog.fileBytes } }

    /// The messages that are in no file, in no order.
    public var messagesInMemory: [Message] { state.withLock { $0.backlog.entries.values.flatMap { $0.messages ?? [] } } }

    /// Removes the messages in memory, oldest first, without calling their completions.
    public func takeUnsent() -> [Message] {
        state.change { state in
            let numbers = state.backlog.entries.filter { $0.value.messages != nil }.keys.sorted()
            return numbers.flatMap { state.backlog.remove($0)?.messages ?? [] }
        }
    }

    /// Adds messages; with files they are durable when this returns. Returns false if the queue has finished without them.
    @discardableResult
    public func append(_ messages: [Message], completion: Completion? = nil) throws(DiskError) -> Bool {
        guard let files, !messages.isEmpty else { return appendInMemory(messages, completion: completion) }
        let file = try files.write(messages, number: state.withLock { $0.takeNumber() })
        state.change {
            $0.backlog.add(Backlog.Entry(bytes: file.bytes, completion: completion), number: file.number, lanes: messages.map(\.lane))
        }
        return true
    }

    /// - Parameter onDisk: allows ``spill(_:)``, which calls it.
    @discardableResult
    public func appendInMemory(_ messages: [Message], completion: Completion? = nil, onDisk: (@Sendable () -> Void)? = nil) -> Bool {
        var entry = Backlog.Entry(bytes: messages.reduce(0) { $0 + $1.byteCount }, messages: messages, completion: completion)
        if let onDisk, files != nil { entry.spill = Backlog<Message>.Spill(addedAt: clock.monotonic(), onDisk: onDisk) }
        return state.change { state in
            if state.isFinished { return false }
            if !messages.isEmpty { state.backlog.add(entry, number: state.takeNumber(), lanes: messages.map(\.lane)) }
            return true
        }
    }

    /// Blocks while the memory is full, and returns false if the queue finishes first. A lane with nothing in memory always has room.
    public func waitForRoom(for message: Message, bytesMax: Int) -> Bool {
        state.wait { state in
            if state.isFinished { return false }
            let fits = state.backlog.memoryBytes + message.byteCount <= bytesMax
            return fits || state.backlog.memoryCounts[message.lane] == nil ? true : nil
        } == true
    }

    /// Blocks until messages in memory should move to a file: they have waited for `patience` nanoseconds, or the receiver is behind.
    ///
    /// - Returns: nil once the queue has finished.
    public func waitForOverdue(patience: Int64) -> (number: UInt64, bytes: Int)? {
        while true {
            _ = state.wait { $0.isFinished || $0.backlog.oldestSpillable != nil ? true : nil }
            let (isFinished, isBehind, number, entry) = state.withLock { state in
                let number = state.backlog.oldestSpillable
                return (state.isFinished, state.backlog.isBehind, number, number.flatMap { state.backlog.entries[$0] })
            }
            if isFinished { return nil }
            guard let number, let entry, let spill = entry.spill else { continue }
            let left = spill.addedAt.saturatingAdd(patience) - clock.monotonic()
            if isBehind || left <= 0 { return (number, entry.bytes) }
            _ = state.wait(nanoseconds: left) { $0.isFinished || $0.backlog.isBehind || $0.backlog.oldestSpillable != number ? true : nil }
        }
    }

    /// Moves an entry from memory to its file, where it keeps its place in the order. One thread at a time may call this.
    public func spill(_ number: UInt64) throws(DiskError) {
        guard let files, let entry = state.withLock({ $0.backlog.entries[number] }), let messages = entry.messages else { return }
        let file = try files.write(messages, number: number)
        entry.spill?.onDisk()
        // It may have been sent meanwhile.
        if !state.change({ $0.backlog.spilled(number, bytes: file.bytes) }) { try files.remove(number) }
    }

    /// The entries in memory that ``spill(_:)`` can move, oldest first.
    public func spillable(where isWanted: (Message) -> Bool) -> [UInt64] {
        state.withLock { $0.backlog.entries.filter { $0.value.spill != nil && $0.value.messages?.contains(where: isWanted) == true } }
            .keys.sorted()
    }

    /// Blocks until no message is in memory. Returns false if the queue finishes first.
    public func waitUntilMemoryIsEmpty() -> Bool {
        state.wait { $0.backlog.memoryCounts.isEmpty ? true : $0.isFinished ? false : nil } == true
    }

    /// Drops the oldest messages, but never those of the last ``append(_:completion:)``. Returns their number.
    public func dropOldest(above bytesMax: Int) -> Int {
        var count = 0
        while let (number, entry) = state.change({ state -> (UInt64, Backlog<Message>.Entry)? in
            guard state.backlog.bytes > bytesMax, state.backlog.entries.count > 1, let oldest = state.backlog.oldest else { return nil }
            return state.backlog.remove(oldest).map { (oldest, $0) }
        }) {
            count += max(1, entry.unsent)
            complete(entry, number, wasSent: false)
        }
        return count
    }

    /// Makes ``run(_:)`` end when nothing waits, at the latest after so many nanoseconds.
    public func stop(within nanoseconds: Int64) { state.change { $0.stopAt = clock.monotonic().saturatingAdd(nanoseconds) } }

    /// Makes a finished queue ready for another ``run(_:)``, which begins without a pause.
    public func resume(retry: RetryPolicy) {
        state.change { ($0.retry, $0.stopAt, $0.isFinished, $0.backlog.backoff) = (retry, nil, false, Backlog.Backoff()) }
    }

    /// Returns whether ``run(_:)`` has ended within the time.
    @discardableResult
    public func waitUntilFinished(nanoseconds: Int64? = nil) -> Bool {
        state.wait(nanoseconds: nanoseconds) { $0.isFinished ? true : nil } != nil
    }

    /// Sends one message at a time until the queue is stopped.
    ///
    /// - Parameter send: also gets how often the message's lane has been paused for it.
    public func run(_ send: (Message, _ failures: Int) -> DeliveryOutcome<Message>) {
        defer { state.change { $0.isFinished = true } }
        var loaded: (number: UInt64, messages: [Message])?
        func messages(of number: UInt64) -> [Message]? {
            if loaded?.number != number { loaded = load(number).map { (number, $0) } }
            return loaded?.messages
        }
        while let next = waitForNext() {
            if case .open(let number) = next, let messages = messages(of: number) {
                state.change { $0.backlog.opened(number, lanes: messages.map(\.lane)) }
            }
            guard case .send(let item, let lane, let failures) = next,
                var message = item.parts.first ?? messages(of: item.entry)?.dropFirst(item.index).first
            else { continue }
            message.restore(lane: lane)
            var parts: [Message] = []
            switch send(message, failures) {
            case .retry(let scope, let seconds):
                pause(lane: scope == .lane ? lane : nil, retryAfter: seconds)
                continue
            case .replace(let replacements): parts = replacements
            case .done: break
            }
            let finished = state.change { state in
                state.backlog.backoff = Backlog.Backoff()
                return state.backlog.advance(item, lane: lane, to: parts)
            }
            if let finished { complete(finished, item.entry, wasSent: true) }
        }
    }

    /// Returns nil when it is time to stop.
    private func waitForNext() -> Backlog<Message>.Next? {
        while true {
            let now = clock.monotonic()
            let (next, stopAt, number) = state.withLock { ($0.backlog.next(at: now), $0.stopAt, $0.backlog.changes) }
            if now >= stopAt ?? .max { return nil }
            var timeout: Int64?
            switch next {
            case .send, .open: return next
            case .nothing: if stopAt != nil { return nil }
            case .wait(let until): timeout = min(until, stopAt ?? .max) - now
            }
            _ = state.wait(nanoseconds: timeout) { $0.backlog.changes != number || $0.stopAt != stopAt ? true : nil }
        }
    }

    /// - Parameter lane: nil pauses all.
    private func pause(lane: String?, retryAfter: Double?) {
        let (now, random, retry) = (clock.monotonic(), random(), state.withLock { $0.retry })
        func extend(_ backoff: inout Backlog<Message>.Backoff) {
            backoff.failures += 1
            let seconds = retry.pauseSeconds(afterFailures: backoff.failures, retryAfter: retryAfter, random: random)
            backoff.until = now.saturatingAdd(Int64(min(seconds, 1e9) * 1e9))
        }
        state.change { if let lane { $0.backlog.pause(lane: lane, extend) } else { extend(&$0.backlog.backoff) } }
    }

    /// Returns nil after removing a corrupt file, or pausing for one that cannot be read.
    private func load(_ number: UInt64) -> [Message]? {
        guard let entry = state.withLock({ $0.backlog.entries[number] }) else { return nil }
        guard entry.messages == nil, let files else { return entry.messages }
        do throws(DiskError) { if let messages = try files.read(number), !messages.isEmpty { return messages } } catch {
            report(.disk(error))
            pause(lane: nil, retryAfter: 1)
            return nil
        }
        guard let removed = state.change({ $0.backlog.remove(number) }) else { return nil }
        do throws(DiskError) { try files.setAside(number) } catch { if !error.isNotFound { report(.disk(error)) } }
        report(.corruptFile(number: number, bytes: removed.bytes))
        removed.completion?(false)
        return nil
    }

    private func complete(_ entry: Backlog<Message>.Entry, _ number: UInt64, wasSent: Bool) {
        do throws(DiskError) { if entry.messages == nil { try files?.remove(number) } } catch { report(.disk(error)) }
        entry.completion?(wasSent)
    }
}
