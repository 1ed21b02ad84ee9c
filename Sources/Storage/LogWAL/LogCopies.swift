import LogModel
import Synchronization

/// Records of a server's log that were written together.
public struct LogPiece: Equatable, Sendable {
    /// Behind them.
    public var end: LogPlace
    public var records: [UInt8]

    public init(end: LogPlace, records: [UInt8]) {
        self.end = end
        self.records = records
    }
}

/// What a server tells others of its log.
public struct LogExcerpt: Equatable, Sendable {
    /// Files up to this number are in segments, and the catalog names them.
    public var flushedLog: UInt64
    /// In their order; some may be in segments already.
    public var pieces: [LogPiece]

    public init(flushedLog: UInt64, pieces: [LogPiece]) {
        self.flushedLog = flushedLog
        self.pieces = pieces
    }
}

/// What stands in this server's log and in no segment, as the bytes that were written: for peers of an older release.
public final class LogCopies: Sendable {
    private struct Held {
        var end: LogPlace
        /// As they came: put together when somebody asks.
        var records: [[UInt8]]
    }

    private struct State {
        var flushedLog: UInt64
        var pieces: [Held]
        /// Files that are in segments, and since when.
        var leaving: [(log: UInt64, since: Timestamp)] = []

        mutating func forget(at now: Timestamp) {
            let gone = leaving.prefix { now - $0.since >= LogCopies.staysFor }
            guard let last = gone.last else { return }
            leaving.removeFirst(gone.count)
            pieces.removeAll { $0.end.number <= last.log }
        }
    }

    /// Tails of other servers ask for what is new several times a second: what was flushed between two questions is to be there for them.
    private static let staysFor = 10 * Timestamp.nanosecondsPerSecond

    private let clock: WallClock
    private let state: Mutex<State>
    private let isEnabled: Atomic<Bool>

    /// - Parameter isEnabled: false where no such peer can join.
    public init(flushedLog: UInt64, clock: WallClock, isEnabled: Bool = true) {
        self.isEnabled = Atomic(isEnabled)
        self.clock = clock
        state = Mutex(State(flushedLog: flushedLog, pieces: []))
    }

    /// To be called before anybody hears that the records are there.
    public func add(_ records: [[UInt8]], end: LogPlace) {
        guard isEnabled.load(ordering: .relaxed) else { return }
        let now = clock.monotonic()
        state.withLock { state in
            state.pieces.append(Held(end: end, records: records))
            state.forget(at: now)
        }
    }

    /// Segments have what stood in files up to this number.
    public func flushed(through log: UInt64) {
        let now = clock.monotonic()
        state.withLock { state in
            state.flushedLog = max(state.flushedLog, log)
            state.leaving.append((log, now))
            state.forget(at: now)
        }
    }

    /// Call it when the last older node has gone.
    public func disable() { if isEnabled.exchange(false, ordering: .relaxed) { state.withLock { $0.pieces = [] } } }

    public func excerpt(behind place: LogPlace) -> LogExcerpt? {
        guard isEnabled.load(ordering: .relaxed) else { return nil }
        let (flushedLog, held) = state.withLock { state in
            (state.flushedLog, state.pieces[state.pieces.partition { $0.end <= place }...])
        }
        return LogExcerpt(flushedLog: flushedLog, pieces: held.map { LogPiece(end: $0.end, records: Array($0.records.joined())) })
    }
}
