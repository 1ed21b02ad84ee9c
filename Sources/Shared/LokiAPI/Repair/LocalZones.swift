import LogModel
import Synchronization

/// Fits timestamps without a zone to the arrival of their push.
///
/// All such entries of a stream get the UTC offset that puts the newest of them just before the
/// arrival. The offset is remembered, and applies to the stream's late pushes and retries.
public final class LocalZones: Sendable {
    private struct Key: Hashable {
        var tenant: String
        var stream: Int
    }

    private struct Learned {
        var offset: Int64
        /// The newest local time of the last push.
        var newest: Timestamp
        /// The last arrival that the offset has fitted.
        var confirmed: Timestamp
    }

    private static let minute = 60 * Timestamp.nanosecondsPerSecond
    /// All offsets that are in use somewhere.
    private static let offsets: [Int64] = {
        let others = [-9.5, -3.5, -2.5, 3.5, 4.5, 5.5, 5.75, 6.5, 8.75, 9.5, 10.5, 12.75, 13.75]
        let hours = Array(stride(from: -12.0, through: 14, by: 1)) + others
        return hours.map { Int64($0 * 60) * minute }
    }()
    /// For a clock that is ahead.
    private static let skew = minute
    /// The delay of a push that still shows its zone. It is short west of UTC, where a local time
    /// cannot be told from an older one in UTC.
    private static let delayEast = 10 * minute
    private static let delayWest = 3 * minute
    /// A local time that goes back further shows a clock change.
    private static let reorderingMax = 10 * minute
    private static let lifetime = UTCDay.nanoseconds
    private static let streamsMax = 20_000

    private let learned = Mutex<[Key: Learned]>([:])

    public init() {}

    /// Call it before rows are joined or removed.
    public func apply(
        to push: inout DecodedPush, tenant: String, limits: PushLimits, now: Timestamp
    ) {
        let isLocal = exchange(&push.hasLocalTime, with: [])
        guard limits.repairEntries, !isLocal.isEmpty else { return }
        var columns = push.entries.columns
        var marks: [Labels?] = []
        for stream in push.entries.streams {
            let rows = stream.rows.filter { isLocal[$0] }
            guard let newest = rows.lazy.map({ columns.timestamps[$0] }).max() else { continue }
            let offset = offset(of: Key(tenant: tenant, stream: stream.hash), newest, now: now)
            if offset == 0 { continue }
            if marks.isEmpty { marks = Array(repeating: nil, count: columns.count) }
            let mark = Labels([Label(RepairMark.zoneName, Self.text(offset))])
            for row in rows {
                columns.timestamps[row] = columns.timestamps[row].saturatingSubtract(offset)
                marks[row] = mark
            }
            push.repairs[.zone, default: 0] += rows.count
        }
        if marks.isEmpty { return }
        if limits.allowStructuredMetadata { columns.mark(as: .zone) { marks[$0] } }
        push.entries = PushedEntries(streams: push.entries.streams, columns: columns)
    }

    private func offset(of key: Key, _ newest: Timestamp, now: Timestamp) -> Int64 {
        let lead = newest.saturatingSubtract(now)
        let fitting = Self.offsets.first { offset in
            (offset - (offset < 0 ? Self.delayWest : Self.delayEast)...offset + Self.skew).contains(
                lead)
        }
        return learned.withLock { learned in
            if let known = learned[key], known.offset != fitting, lead <= known.offset + Self.skew,
                now.saturatingSubtract(known.confirmed) < Self.lifetime
            {
                // A backlog passes through the offsets of other zones, but its times ascend.
                let hasGoneBack = newest < known.newest.saturatingSubtract(Self.reorderingMax)
                if fitting == nil || !hasGoneBack {
                    learned[key]?.newest = newest
                    return known.offset
                }
            }
            guard let fitting else { return 0 }
            if learned.count >= Self.streamsMax && learned[key] == nil { learned = [:] }
            learned[key] = Learned(offset: fitting, newest: newest, confirmed: now)
            return fitting
        }
    }

    /// `+05:30`
    private static func text(_ offset: Int64) -> String {
        let minutes = abs(offset) / minute
        let parts = [minutes / 60, minutes % 60].map { $0 < 10 ? "0\($0)" : "\($0)" }
        return (offset < 0 ? "-" : "+") + parts.joined(separator: ":")
    }
}
