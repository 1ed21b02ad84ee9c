import LogModel
import LokiAPI

/// The ``TenantProgress`` of this node's pushes, in bounded memory.
struct ProgressTable: Sendable {
    private struct Tenant {
        var progress = TenantProgress()
        /// An index, so that an evaluation does not visit every stream.
        var notable: Set<StreamKey> = []
    }

    /// The tenant under which the outages of the whole node are saved.
    static let allTenants = ""
    static let tenantStreamsMax = 10_000
    private static let streamsMax = 20_000
    private static let tenantsMax = 10_000
    private static let notableMax = 2000
    private static let savedStreamsMax = 200
    private static let unstoredBytesMax = 1 << 20
    private static let clockStepMax = 60 * Timestamp.nanosecondsPerSecond

    /// Those of the whole node.
    var outages: [Outage] = []
    /// Whether a stream has become late, or an outage has ended, since the last ``checkpoint(at:)``.
    var hasNews = false
    private var tenants: [String: Tenant] = [:]
    private var streamCount = 0
    private var unstoredBytes = 0
    private var awakeAt: Timestamp?

    /// Detects the sleep of a machine, during which the monotonic clock stands still. A forward
    /// step of the clock looks the same, until the clock is set back.
    mutating func noteAwake(at now: Timestamp) {
        let elapsed = now.saturatingSubtract(awakeAt ?? now)
        if let awakeAt, elapsed > Self.clockStepMax {
            outages.record(Outage(cause: .freeze, start: awakeAt, end: now))
        }
        if elapsed < -Outage.second { removeExpired(at: now) }
        awakeAt = now
    }

    mutating func store(
        _ pushed: [(key: StreamKey, lines: TimeRange, ages: LineAges)], from client: Int64,
        tenant: String, at now: Timestamp
    ) {
        change(tenant) { table, own in
            own.progress.storedAt = now
            own.progress.outages.close(at: now)
            let outages = table.outages + own.progress.outages
            for (key, lines, ages) in pushed {
                var hasBecomeLate = false
                table.update(key, in: &own) { stream in
                    let isLate = now.saturatingSubtract(lines.start) >= StreamProgress.latenessMin
                    let isUnmeasured = isLate && stream.lateness == 0
                    stream.client = client
                    stream.store(lines, ages: ages, at: now, after: outages)
                    hasBecomeLate = isUnmeasured && stream.lateness >= StreamProgress.latenessMin
                }
                if hasBecomeLate { table.hasNews = true }
            }
        }
    }

    /// - Parameter streams: empty if the push was rejected before it was decoded.
    mutating func reject(
        _ streams: [Labels], for reason: RejectionReason, from client: Int64, tenant: String,
        at now: Timestamp
    ) {
        guard let cause = Outage.Cause(reason), tenant != Self.allTenants else { return }
        change(tenant) { table, own in
            if !cause.isAboutStream {
                let open = own.progress.outages.last.flatMap { $0.isOpen ? $0 : nil }
                // Pushes that queue behind a failing one are throttled, in the same outage.
                let ongoing = open.flatMap { now <= $0.retryDeadline ? $0.cause : nil }
                let general = cause.isThrottling ? ongoing ?? cause : cause
                let outage = Outage(cause: general, start: now, end: now, isOpen: true)
                own.progress.outages.record(outage)
            }
            for labels in streams {
                let key = StreamKey(labels)
                let isKnown = own.progress.streams[key].map { $0.storedAt > 0 } ?? false
                guard isKnown || table.keep(labels, in: &own) else { continue }
                table.update(key, in: &own) { stream in
                    stream.client = client
                    stream.reject(for: cause, at: now)
                }
            }
        }
    }

    /// Forgets the labels of a tenant, which a delete request may be about.
    mutating func removeLabels(of tenant: String) { tenants[tenant]?.progress.unstored = [] }

    /// - Parameter keys: nil: the notable streams.
    func progress(of tenant: String, keys: [StreamKey]? = nil) -> TenantProgress {
        let own = tenants[tenant] ?? Tenant()
        var progress = own.progress.selecting(keys ?? Array(own.notable))
        progress.outages += outages
        return progress
    }

    /// Forgets what has expired or lies in the future.
    private mutating func removeExpired(at now: Timestamp) {
        outages = TenantProgress(outages: outages).recent(at: now).outages
        tenants = tenants.compactMapValues { tenant in
            let recent = tenant.progress.recent(at: now)
            let notable = tenant.notable.filter { recent.streams[$0]?.isNotable == true }
            return recent.isEmpty ? nil : Tenant(progress: recent, notable: notable)
        }
        streamCount = tenants.values.reduce(0) { $0 + $1.progress.streams.count }
        unstoredBytes = tenants.values.flatMap(\.progress.unstored).reduce(0) {
            $0 + $1.memoryBytes
        }
    }

    /// Forgets what has expired, and returns what the catalog should keep, by tenant.
    mutating func checkpoint(at now: Timestamp) -> [String: TenantProgress] {
        hasNews = false
        removeExpired(at: now)
        var saved = tenants.mapValues { tenant in
            let ranked = tenant.notable.map { ($0, tenant.progress.streams[$0]?.lateness ?? 0) }
            let latest = ranked.sorted { $0.1 > $1.1 }.prefix(Self.savedStreamsMax)
            var part = tenant.progress.selecting(latest.map(\.0))
            part.unstored = []
            return part
        }
        saved[Self.allTenants] = TenantProgress(outages: outages)
        return saved
    }

    /// Continues from a checkpoint of the previous process.
    mutating func restore(_ saved: TenantProgress, tenant: String) {
        var saved = saved
        saved.outages.close(at: saved.outages.last?.end ?? 0)
        if tenant == Self.allTenants {
            outages = saved.outages
            return
        }
        tenants[tenant] = Tenant(progress: saved, notable: Set(saved.streams.keys))
        streamCount += saved.streams.count
    }

    private mutating func change(_ name: String, _ body: (inout Self, inout Tenant) -> Void) {
        var tenant = tenants.removeValue(forKey: name) ?? Tenant()
        guard tenants.count < Self.tenantsMax else { return }
        body(&self, &tenant)
        tenants[name] = tenant
    }

    /// Does nothing for a new stream beyond the limits, which then counts as prompt and quiet.
    private mutating func update(
        _ key: StreamKey, in tenant: inout Tenant, _ body: (inout StreamProgress) -> Void
    ) {
        if tenant.progress.streams.index(forKey: key) == nil {
            guard tenant.progress.streams.count < Self.tenantStreamsMax,
                streamCount < Self.streamsMax
            else { return }
            streamCount += 1
        }
        func isNotable(afterChanging stream: inout StreamProgress) -> Bool {
            body(&stream)
            return stream.isNotable
        }
        guard isNotable(afterChanging: &tenant.progress.streams[key, default: StreamProgress()])
        else { return }
        if tenant.notable.count < Self.notableMax { tenant.notable.insert(key) }
    }

    /// Returns false if there is no room for the labels.
    private mutating func keep(_ labels: Labels, in tenant: inout Tenant) -> Bool {
        if tenant.progress.unstored.contains(labels) { return true }
        guard tenant.progress.unstored.count < Self.notableMax / 2,
            unstoredBytes + labels.memoryBytes <= Self.unstoredBytesMax
        else { return false }
        unstoredBytes += labels.memoryBytes
        tenant.progress.unstored.insert(labels)
        return true
    }
}
