import LogModel
import LogParsing
import Synchronization

/// Until when each stream has had stack traces, so that other pushes need no look at the store.
///
/// Streams share the slots of a fixed table. That adds lookups, and omits none.
final class TraceTimes: Sendable {
    private static let slotCount = 1 << 16
    /// A push with more such streams is joined by itself in the others.
    private static let streamsMax = 1024
    /// After a restart, agents resend or continue lines of this long before it.
    private static let unknownNanoseconds = 3600 * Timestamp.nanosecondsPerSecond

    private let latest = Mutex([Timestamp](repeating: .min, count: slotCount))
    /// The time whose traces an earlier process may have stored.
    private let unknown: TimeRange
    private let clock: WallClock

    init(isStoreEmpty: Bool, clock: WallClock) {
        let now = clock.now()
        let end = now.saturatingAdd(PushJoiner.gapNanosecondsMax)
        unknown = TimeRange(start: isStoreEmpty ? end : now - Self.unknownNanoseconds, end: end)
        self.clock = clock
    }

    /// Returns the positions of the streams whose rows may continue or repeat a stored trace.
    ///
    /// - Parameter open: the streams that have a part of a trace in this push.
    func streamsNearTraces(in entries: PushedEntries, open: Set<Int>, tenant: String) -> [Int] {
        let times = entries.columns.timestamps
        let tenantHash = tenant.hashValue
        var near: [Int] = []
        latest.withLock { latest in
            for (position, stream) in entries.streams.enumerated() where !stream.rows.isEmpty {
                let slot = (stream.hash ^ tenantHash) & (Self.slotCount - 1)
                let first = times[stream.rows.lowerBound]
                if open.contains(position) {
                    // A timestamp in the future must not cause lookups until then.
                    let limit = clock.now().saturatingAdd(Self.unknownNanoseconds)
                    latest[slot] = max(latest[slot], min(times[stream.rows.upperBound - 1], limit))
                } else if unknown.contains(first)
                    || first.saturatingSubtract(PushJoiner.gapNanosecondsMax) < latest[slot]
                {
                    near.append(position)
                }
            }
        }
        let all = open.sorted().filter { !entries.streams[$0].rows.isEmpty } + near
        return Array(all.prefix(Self.streamsMax))
    }
}
