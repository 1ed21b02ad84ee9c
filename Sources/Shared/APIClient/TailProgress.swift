import LogModel
import LokiAPI

/// Tells new rows of a tail from those seen before, when it had to connect again: a pure value.
///
/// It continues some minutes before the newest row, to get what has arrived late in between. So rows come again; each is skipped as often as
/// it was seen.
public struct TailProgress: Sendable {
    static let overlap = 300 * Timestamp.nanosecondsPerSecond
    static let rememberedMax = 50_000

    private struct Key: Hashable {
        let time: Timestamp
        let hash: Int
    }

    /// Time of the newest row; nil before the first.
    public private(set) var newest: Timestamp?
    /// All rows from this time on were received or are yet to come, and `seen` has the former.
    private var floor: Timestamp?
    private var seen: [Key: Int] = [:]
    private var again: [Key: Int] = [:]

    public init() {}

    /// Where to go on; nil: nothing was seen yet.
    ///
    /// - Parameters:
    ///   - now: a row from the future must not move it beyond what is being written.
    ///   - isUnlimited: the server sends all history, so everything that is remembered can be requested again.
    public mutating func connectsAgain(now: Timestamp, isUnlimited: Bool = false) -> Timestamp? {
        again = seen
        guard let newest, let floor else { return nil }
        return isUnlimited ? min(floor, now) : max(floor, min(newest, now).saturatingSubtract(Self.overlap))
    }

    /// The new rows of a message, ascending by time.
    public mutating func received(_ streams: [ResultStream]) -> [LogRow] {
        let fresh = LogRow.sorted(streams, .forward).filter { row in
            let key = Key(time: row.entry.time, hash: row.entry.id.map { Int(truncatingIfNeeded: $0) } ?? row.hashValue)
            if let times = again[key], times > 0 {
                again[key] = times - 1
                return false
            }
            (floor, newest) = (floor ?? key.time, max(newest ?? .min, key.time))
            seen[key, default: 0] += 1
            return true
        }
        if seen.count > Self.rememberedMax {
            // Of one timestamp all are kept, or none.
            let oldest = seen.keys.map(\.time).sorted()[seen.count / 2]
            let next = seen.keys.count { $0.time >= oldest } > Self.rememberedMax * 3 / 4 ? oldest.saturatingAdd(1) : oldest
            floor = max(floor ?? next, next)
            seen = seen.filter { $0.key.time >= next }
        }
        return fresh
    }
}
