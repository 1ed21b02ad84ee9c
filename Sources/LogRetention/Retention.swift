import LogCatalog
import LogModel

/// Which segments have had their time: a pure choice over what the catalog names. It looks only at the days that are old enough.
enum Retention {
    /// Segments that go as a whole, oldest first: those in which no tenant's rule keeps anything, and the oldest while all take too much.
    static func expired(_ segments: SegmentIndex, bytesMax: Int, horizon: (_ tenant: String) -> RetentionHorizon) -> [SegmentRecord] {
        var expired: [SegmentRecord] = []
        for (tenant, days) in segments.tenants {
            let horizon = horizon(tenant)
            for day in days.prefix(while: { horizon.isPastAll($0.first) }) {
                expired += day.records.filter { horizon.isPastAll($0.lastTime) }
            }
        }
        expired.sort(by: isOlder)
        var excess = bytesMax > 0 ? expired.reduce(segments.totals.storedBytes - bytesMax) { $0 - $1.storedBytes } : 0
        if excess <= 0 { return expired }
        let ids = Set(expired.map(\.id))
        let limit = time(holding: segments.totals.storedBytes - bytesMax, of: segments)
        let old = segments.tenants.values.flatMap { $0.records(from: .min, through: limit) }.filter { $0.lastTime <= limit }
        for oldest in old.sorted(by: isOlder) where excess > 0 && !ids.contains(oldest.id) {
            expired.append(oldest)
            excess -= oldest.storedBytes
        }
        return expired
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
