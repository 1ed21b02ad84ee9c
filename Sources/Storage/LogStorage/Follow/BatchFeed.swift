import LogModel
import LogScan
import Synchronization

/// Committed pushes of one tenant on their way to one reader, in the order of the log.
///
/// The store never waits for the reader: what does not fit any more is dropped, and counted in the next delivery.
public final class BatchFeed: Sendable {
    private struct State {
        var delivery = TailBatch()
        var bytes = 0
        var reader: CheckedContinuation<Void, Never>?
        var isClosed = false
        var gap: TailGap?
        var position: TailPosition?
    }

    let tenant: String
    /// What peers are asked for.
    let demand: RowDemand
    private let bytesMax: Int
    private let pool: MemoryPool
    private let state = Mutex(State())

    public init(tenant: String, demand: RowDemand = .everything, bytesMax: Int, pool: MemoryPool = MemoryPool()) {
        (self.pool, self.demand) = (pool, demand)
        self.tenant = tenant
        self.bytesMax = bytesMax
    }

    /// Why the feed was closed, if entries of peers may be missing from it.
    public var gapReason: String? { state.withLock { $0.gap?.reason } }

    /// The next delivery; waits for it. Nil once the feed is closed, or the task that waits is cancelled. For one reader.
    public func next() async -> TailBatch? {
        while true {
            guard let delivery = take() else { return nil }
            if !delivery.isEmpty { return delivery }
            await wait()
        }
    }

    /// Returns the delivery as it is, or nil once the feed is closed.
    func take() -> TailBatch? {
        state.withLock { state in
            defer { (state.delivery, state.bytes) = (TailBatch(), 0) }
            return state.isClosed ? nil : state.delivery
        }
    }

    private func wait() async {
        await withTaskCancellationHandler {
            await withCheckedContinuation { continuation in
                let isDue = state.withLock { state in
                    if state.isClosed || !state.delivery.isEmpty { return true }
                    state.reader = continuation
                    return false
                }
                if isDue { continuation.resume() }
            }
        } onCancel: {
            close()
        }
    }

    /// Takes what was committed; called under the store's lock, so that the order is that of the log. The answer is to be resumed behind it.
    func publish(_ push: PushedEntries) -> CheckedContinuation<Void, Never>? {
        let bytes = push.memoryBytes
        return state.withLock { state in
            if state.isClosed { return nil }
            let memory = state.delivery.memory ?? Reservation(in: pool)
            state.delivery.memory = memory
            // One push may exceed the buffer: else a large one could never be followed.
            if (state.bytes == 0 || state.bytes + bytes <= bytesMax) && memory.reserveIfPossible(bytes) {
                state.delivery.pushes.append(push)
                state.bytes += max(bytes, 1)
            } else {
                state.delivery.drop(push)
            }
            defer { state.reader = nil }
            return state.reader
        }
    }

    /// How far the entries of peers are in the snapshot or published; nil once the feed is closed.
    var position: TailPosition? {
        get { state.withLock { $0.isClosed ? nil : $0.position } }
        set { state.withLock { $0.position = newValue } }
    }

    func close(gap: TailGap? = nil) {
        let reader = state.withLock { state in
            defer { state.reader = nil }
            state.isClosed = true
            state.gap = state.gap ?? gap
            state.delivery = TailBatch()
            return state.reader
        }
        reader?.resume()
    }
}
