import LogModel
import Synchronization

/// Dates entries by their arrival, and remembers the latest ones, so that a retry gets the
/// timestamps of its first attempt and is deduplicated.
public final class ArrivalTimes: Sendable {
    /// The entries to which a sender has given one timestamp.
    struct Group {
        /// A hash of their stream and timestamp; nil if a retry cannot be told from a repetition.
        var key: Int?
        var hashes: [Int] = []
        /// The timestamps with which the store has them.
        var stored: [Timestamp?] = []
    }

    private struct State {
        /// The earliest timestamp that no entry has taken.
        var next = Timestamp.min
        /// By the hash of an entry, or of its group for the last one. `recent` becomes `older` when
        /// it is full.
        var recent: [Int: Timestamp] = [:]
        var older: [Int: Timestamp] = [:]

        func time(of hash: Int) -> Timestamp? { recent[hash] ?? older[hash] }

        /// Returns the timestamps of the first entries, as far as they were sent before.
        ///
        /// Two traces of one second share lines. So a group is resent only if all of it is known,
        /// or if its known beginning reaches the last entry so far.
        func knownTimes(of group: Group) -> [Timestamp] {
            guard let key = group.key else { return [] }
            if !group.stored.contains(nil) { return group.stored.compactMap(\.self) }
            let known = group.hashes.map(time).prefix { $0 != nil }.compactMap(\.self)
            return known.count == group.hashes.count || known.last == time(of: key) ? known : []
        }

        mutating func remember(_ time: Timestamp, for hash: Int) {
            recent[hash] = time
            if recent.count >= generationSize { older = exchange(&recent, with: [:]) }
        }
    }

    /// Each generation then takes 4 MiB.
    private static let generationSize = 196_000

    private let state = Mutex(State())

    public init() {}

    /// Returns a timestamp for each entry. Those of new entries ascend, also from call to call.
    func times(for groups: [Group], now: Timestamp) -> [Timestamp] {
        state.withLock { state in
            // After the server's clock was set back, entries must not stay in the future.
            if state.next > now.saturatingAdd(.nanosecondsPerSecond) { state.next = now }
            state.next = max(state.next, now)
            var times: [Timestamp] = []
            for group in groups {
                let known = state.knownTimes(of: group)
                times += known
                for _ in known.count..<group.hashes.count {
                    times.append(state.next)
                    state.next = state.next.saturatingAdd(1)
                }
                guard let key = group.key, let last = times.last else { continue }
                for (hash, time) in zip(group.hashes, times.suffix(group.hashes.count)) {
                    state.remember(time, for: hash)
                }
                state.remember(max(last, state.time(of: key) ?? last), for: key)
            }
            return times
        }
    }
}
