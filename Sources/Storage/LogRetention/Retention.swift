import LogCatalog
import LogModel

/// The segments that retention takes entries from, oldest first.
public struct Removals: Sendable {
    /// No rule keeps anything in them.
    public var expired: [SegmentRecord] = []
    /// Their entries exceed the size limit, except for those that are kept forever.
    public var evicted: [SegmentRecord] = []
    /// Set if evicting everything else is not enough.
    public var excess: SizeLimitExcess?

    public var all: [SegmentRecord] { expired + evicted }
}

/// The lines that are kept forever take more than the size limit on their own.
public struct SizeLimitExcess: Equatable, Sendable, CustomStringConvertible {
    public var keptBytes: Int
    public var bytesMax: Int

    public var description: String {
        "lines that retention rules keep forever take \(keptBytes) bytes, more than retention.size_max (\(bytesMax) bytes): "
            + "raise the limit to resume pushes at once; or give these lines a retention period, or delete some of them, but pushes stay "
            + "blocked until the delete request is processed, after deletes.cancel_period (24h by default)"
    }
}

/// Which segments have had their time: a pure choice over what the catalog names. It looks only at the days that are old enough.
enum Retention {
    /// Returns the segments in which no tenant's rule keeps anything, and the oldest while all take too much.
    static func removals(
        _ segments: SegmentIndex, bytesMax: Int, tenantBytesMax: (_ tenant: String) -> Int = { _ in 0 },
        horizon: (_ tenant: String) -> RetentionHorizon, kept: (SegmentRecord) -> KeptShare,
        evictableBytes: (SegmentRecord) -> Int = { $0.storedBytes }
    ) -> Removals {
        var removals = Removals()
        for (tenant, days) in segments.tenants {
            let horizon = horizon(tenant)
            for day in days.prefix(while: { horizon.isPastAll($0.first) }) {
                removals.expired += day.records.filter { horizon.isPastAll($0.lastTime) }
            }
            let limit = tenantBytesMax(tenant)
            guard limit > 0 else { continue }
            let unexpired = days.flatMap(\.records).filter { !horizon.isPastAll($0.lastTime) }
            removals.evicted += evictions(from: unexpired, limit, evictableBytes)
        }
        removals.expired.sort(by: isOlder)
        removals.evicted.sort(by: isOlder)
        if bytesMax == 0 { return removals }
        let exempt = segments.tenants.filter { !RetentionPolicy.isWithinSizeLimit($0.key) }.flatMap { $0.value.flatMap(\.records) }
        let outside = Set(exempt + removals.all)
        var excess = outside.reduce(segments.totals.storedBytes - bytesMax) { $0 - $1.storedBytes }
        if excess <= 0 { return removals }
        var examined = Set(outside.map(\.id))
        var keptBytes = 0
        // Later segments are needed only if some of the oldest are kept.
        for limit in [time(holding: segments.totals.storedBytes - bytesMax, of: segments), .max] where excess > 0 {
            let old = segments.tenants.values.flatMap { $0.records(from: .min, through: limit) }.filter { $0.lastTime <= limit }
            for oldest in old.sorted(by: isOlder) where excess > 0 && examined.insert(oldest.id).inserted {
                if kept(oldest) == .everything {
                    keptBytes += oldest.storedBytes
                    continue
                }
                // A partly kept segment frees less than this. The next choice knows how much, so nothing newer is evicted in vain.
                removals.evicted.append(oldest)
                excess -= oldest.storedBytes
            }
        }
        if keptBytes > bytesMax { removals.excess = SizeLimitExcess(keptBytes: keptBytes, bytesMax: bytesMax) }
        return removals
    }

    /// Returns the oldest segments beyond a tenant's size limit. Lines kept forever do not count, or they would evict new ones.
    private static func evictions(from segments: [SegmentRecord], _ bytesMax: Int, _ evictableBytes: (SegmentRecord) -> Int)
        -> [SegmentRecord]
    {
        if segments.reduce(0, { $0 + $1.storedBytes }) <= bytesMax { return [] }
        let counted = segments.sorted(by: isOlder).map { (segment: $0, bytes: evictableBytes($0)) }
        var excess = counted.reduce(-bytesMax) { $0 + $1.bytes }
        var evicted: [SegmentRecord] = []
        for oldest in counted where excess > 0 && oldest.bytes > 0 {
            evicted.append(oldest.segment)
            excess -= oldest.bytes
        }
        return evicted
    }

    private static func isOlder(_ a: SegmentRecord, _ b: SegmentRecord) -> Bool { (a.lastTime, a.id) < (b.lastTime, b.id) }

    /// Returns a time by which segments of at least so many stored bytes have ended.
    private static func time(holding bytes: Int, of segments: SegmentIndex) -> Timestamp {
        var left = bytes
        for day in segments.tenants.values.joined().sorted(by: { $0.last < $1.last }) {
            left -= day.records.reduce(0) { $0 + $1.storedBytes }
            if left <= 0 { return day.last }
        }
        return .max
    }
}
