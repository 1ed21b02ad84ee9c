import LogModel
import Synchronization

/// Dates entries by their arrival, and remembers the latest ones, so that a retry gets the
/// timestamps of its first attempt and is deduplicated.
public final class ArrivalTimes: Sendable {
    private struct State {
        /// The earliest timestamp that no entry has taken.
        var next = Timestamp.min
        /// By the hash of an entry. `recent` becomes `older` when it is full.
        var recent: [Int: Timestamp] = [:]
        var older: [Int: Timestamp] = [:]
    }

    /// Each generation then takes 4 MiB.
    private static let generationSize = 196_000

    private let state = Mutex(State())

    public init() {}

    /// Returns a timestamp for each entry. Those of new entries ascend, also from call to call.
    ///
    /// - Parameter hashes: nil for an entry whose retry cannot be told from a repetition.
    func times(for hashes: [Int?], now: Timestamp) -> [Timestamp] {
        state.withLock { state in
            // After the server's clock was set back, entries must not stay in the future.
            if state.next > now.saturatingAdd(.nanosecondsPerSecond) { state.next = now }
            state.next = max(state.next, now)
            var times: [Timestamp] = []
            for hash in hashes {
                let known = hash.flatMap { state.recent[$0] ?? state.older[$0] }
                let time = known ?? state.next
                if known == nil { state.next = time.saturatingAdd(1) }
                if let hash { state.recent[hash] = time }
                if state.recent.count >= Self.generationSize {
                    state.older = exchange(&state.recent, with: [:])
                }
                times.append(time)
            }
            return times
        }
    }
}
