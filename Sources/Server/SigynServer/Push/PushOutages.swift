import LogModel
import LokiAPI
import Rules
import Synchronization

/// Follows the pushes that the server rejects for its own state or limits, and not for an error of
/// the client. Self-alerts report them, and alerts do not resolve for lack of their lines.
final class PushOutages: Sendable {
    struct Episodes {
        var refused: FailureEpisode?
        /// By tenant.
        var limited: [String: FailureEpisode]
        /// By tenant, since its last stored push.
        var invalid: [String: FailureEpisode]
    }

    private struct Gap: Hashable {
        var reason: RejectionReason
        /// Nil: any stream.
        var stream: Labels?
    }

    private struct Tenant {
        /// The time of the last rejection, for the gaps after which no push has been stored.
        var open: [Gap: Timestamp] = [:]
        /// The time at which a push was stored again.
        var closed: [Gap: Timestamp] = [:]
        var limited: FailureEpisode?
        /// The rejections by validation, which hold no alert.
        var invalid: FailureEpisode?
    }

    private struct State {
        /// The empty name has the pushes that were rejected before their tenant was known.
        var tenants: [String: Tenant] = [:]
        var refused: FailureEpisode?
        var hasStored = false
    }

    private static let serverFaults: Set<RejectionReason> = [.unavailable, .overloaded]
    private static let limits: Set<RejectionReason> = [
        .quota, .rateLimited, .streamRateLimited, .streamLimit,
    ]
    /// Beyond this number, a tenant's further gaps apply to all its streams.
    private static let gapsMax = 1000
    private static let tenantsMax = 1000
    /// No alert is held for an older gap.
    private static let retention = 2 * FailureEpisode.silenceMax

    private let startedAt: Timestamp
    private let state = Mutex(State())

    init(now: Timestamp) { startedAt = now }

    /// Whether a rejection for this reason can leave any stream of its tenant without lines.
    static func affectsAllStreams(_ reason: RejectionReason) -> Bool {
        serverFaults.contains(reason) || [.quota, .rateLimited, .blocked].contains(reason)
    }

    /// - Parameter streams: for a limit on streams, those that it has rejected.
    func rejected(
        _ reason: RejectionReason, tenant: String, streams: [Labels] = [], at now: Timestamp
    ) {
        let gaps = Self.affectsAllStreams(reason) ? [nil] : streams.map(Optional.some)
        let isClientError = [400, 413].contains(reason.status)
        let isAboutEntries = isClientError && ![.invalidRequest, .blocked].contains(reason)
        let isInvalid = isAboutEntries && !tenant.isEmpty
        if gaps.isEmpty && !isInvalid { return }
        state.withLock { state in
            if Self.serverFaults.contains(reason) {
                let text = reason.explanation + (tenant.isEmpty ? "" : " (tenant \(tenant))")
                FailureEpisode.fail(&state.refused, reason: text, at: now)
            }
            guard state.tenants[tenant] != nil || state.tenants.count < Self.tenantsMax else {
                return
            }
            var own = state.tenants.removeValue(forKey: tenant) ?? Tenant()
            if Self.limits.contains(reason) {
                FailureEpisode.fail(&own.limited, reason: reason.explanation, at: now)
            }
            if isInvalid { FailureEpisode.fail(&own.invalid, reason: reason.explanation, at: now) }
            for stream in gaps {
                let gap = Gap(reason: reason, stream: stream)
                let isKnown = own.open[gap] != nil || own.closed[gap] != nil
                let hasRoom = own.open.count + own.closed.count < Self.gapsMax
                own.open[isKnown || hasRoom ? gap : Gap(reason: reason)] = now
            }
            state.tenants[tenant] = own
        }
    }

    func stored(tenant: String, at now: Timestamp) {
        state.withLock { state in
            state.hasStored = true
            state.refused?.succeed()
            for name in [tenant, ""] {
                guard var own = state.tenants.removeValue(forKey: name) else { continue }
                own.limited?.succeed()
                own.invalid = nil
                for (gap, last) in exchange(&own.open, with: [:]) {
                    own.closed[gap] = Self.end(ofOpenGap: last, now: now)
                }
                state.tenants[name] = own
            }
        }
    }

    private static func end(ofOpenGap last: Timestamp, now: Timestamp) -> Timestamp {
        min(now, last + FailureEpisode.silenceMax)
    }

    /// False while this process has seen too little to know that pushes are stored.
    func isSettled(at now: Timestamp) -> Bool {
        now - startedAt > FailureEpisode.silenceMax || state.withLock { $0.hasStored }
    }

    /// The gaps that have lasted until `since` or later.
    func gaps(of tenant: String, since: Timestamp, now: Timestamp) -> [IngestGap] {
        let tenants = state.withLock { [$0.tenants[tenant], $0.tenants[""]] }.compactMap(\.self)
        let found = tenants.flatMap { own in
            let openEnds = own.open.mapValues { Self.end(ofOpenGap: $0, now: now) }
            let ends = openEnds.merging(own.closed, uniquingKeysWith: max)
            return ends.filter { $0.value >= since }.keys
        }
        let gaps = found.map { IngestGap(stream: $0.stream, reason: $0.reason.explanation) }
        return isSettled(at: now) ? gaps : gaps + [IngestGap(stream: nil, reason: nil)]
    }

    /// Returns the episodes that go on, and forgets what is old.
    func episodes(at now: Timestamp) -> Episodes {
        state.withLock { state in
            if state.refused?.isOver(at: now) == true { state.refused = nil }
            state.tenants = state.tenants.compactMapValues { tenant in
                var own = tenant
                own.open = own.open.filter { now - $0.value <= Self.retention }
                own.closed = own.closed.filter { now - $0.value <= Self.retention }
                if own.limited?.isOver(at: now) == true { own.limited = nil }
                if own.invalid?.isOver(at: now) == true { own.invalid = nil }
                return own.open.isEmpty && own.closed.isEmpty && own.invalid == nil ? nil : own
            }
            let tenants = state.tenants
            return Episodes(
                refused: state.refused, limited: tenants.compactMapValues(\.limited),
                invalid: tenants.compactMapValues(\.invalid))
        }
    }
}
