import LogCatalog
import LogModel
import LogScan
import LogWAL
import Synchronization

/// Committed pushes of one tenant on their way to one reader, in the order of the log.
///
/// The store never waits for the reader: what does not fit any more is dropped, and named in the next delivery.
public final class BatchFeed: Sendable {
    private struct State {
        var delivery = TailBatch()
        var bytes = 0
        var reader: CheckedContinuation<Void, Never>?
        var isClosed = false
        /// By peer, the place in its WAL up to which its entries are in the snapshot or published.
        var peerPlaces: [UInt64: LogPlace] = [:]
    }

    /// Dropped entries that a delivery names at most.
    public static let droppedNamedMax = 1000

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

    /// The next delivery; waits for it. Nil once the feed is closed, or the task that waits is cancelled. For one reader.
    public func next() async -> TailBatch? {
        while true {
            let (delivery, isClosed) = state.withLock { state -> (TailBatch, Bool) in
                defer { (state.delivery, state.bytes) = (TailBatch(), 0) }
                return (state.delivery, state.isClosed)
            }
            if isClosed { return nil }
            if !delivery.isEmpty { return delivery }
            await wait()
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
                for stream in push.streams {
                    let room = Self.droppedNamedMax - state.delivery.dropped.count
                    state.delivery.dropped += push.columns.timestamps[stream.rows].prefix(max(room, 0)).map { (stream.labels, $0) }
                }
            }
            defer { state.reader = nil }
            return state.reader
        }
    }

    var peerPlaces: [UInt64: LogPlace] { state.withLock { $0.peerPlaces } }

    /// Continues after a snapshot that has these rows and these peers' segments.
    func follow(_ rows: PeerRows, among peers: [OtherServer]) {
        let places = peers.map { ($0.node, max(rows.logs[$0.node]?.end ?? LogPlace(after: 0), LogPlace(after: $0.flushedLog))) }
        state.withLock { $0.peerPlaces = Dictionary(places) { $1 } }
    }

    func publish(_ rows: PeerRows, among peers: [OtherServer]) {
        state.withLock { state in state.peerPlaces = rows.logs.mapValues(\.end).filter { node, _ in peers.contains { $0.node == node } } }
        for (_, log) in rows.logs.sorted(by: { $0.key < $1.key }) { for piece in log.pieces { publish(piece.entries)?.resume() } }
    }

    func close() {
        let reader = state.withLock { state in
            defer { state.reader = nil }
            state.isClosed = true
            state.delivery = TailBatch()
            return state.reader
        }
        reader?.resume()
    }
}
