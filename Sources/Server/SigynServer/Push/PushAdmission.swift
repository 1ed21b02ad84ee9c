import LogModel
import LogStorage
import LokiAPI
import ServerConfig

/// The limits of a push that depend on what came before it: rates and the number of streams.
final class PushAdmission: Sendable {
    /// Labels are not kept: a bucket may outlive its stream's push. Their hash has 64 bits and is keyed per process.
    private struct StreamKey: Hashable {
        var tenant: String
        var hash: Int
    }

    private let tenantRates = RateLimits<String>()
    private let streamRates = RateLimits<StreamKey>()

    /// Whether the tenant may push anything at this time.
    ///
    /// - Returns: the refusal; one with status 200 means that the push is dropped without a word.
    func blocked(_ limits: Config.Limits, tenant: String, now: Timestamp) -> APIError? {
        if now >= limits.blockIngestionUntil { return nil }
        return PushRefusal.blocked(tenant: tenant, until: limits.blockIngestionUntil, status: limits.blockIngestionStatusCode)
    }

    /// Whether the tenant may push so much now; if not, nothing of the push is stored.
    ///
    /// - Parameter servers: that share the tenant's pushes. A burst may come to one of them.
    func admit(_ verdict: PushVerdict, _ limits: Config.Limits, tenant: String, servers: Int = 1, now: Timestamp) -> APIError? {
        let rate = limits.ingestionRateMB * 1_048_576
        let ours = RateLimits<String>.Rate(rate: rate / Double(max(1, servers)), burst: limits.ingestionBurstSizeMB * 1_048_576)
        if tenantRates.take(verdict.bytes, tenant, ours, now: now) {
            return nil
        }
        return PushRefusal.ingestionRate(tenant: tenant, bytesPerSecond: Int(rate), lines: verdict.lines, bytes: verdict.bytes)
    }

    /// Takes out the streams that may not be stored; the others are.
    ///
    /// - Returns: the first reason.
    func removeRefused(
        _ push: inout DecodedPush, _ limits: Config.Limits, tenant: String, store: LogStore, now: Timestamp,
        onRejected: (RejectionReason, PushedEntries.Stream, EntryColumns) -> Void
    ) -> APIError? {
        let rate = RateLimits<StreamKey>.Rate(rate: Double(limits.perStreamRateLimit), burst: Double(limits.perStreamRateLimitBurst))
        var error: APIError?
        let streamsMax = [limits.maxGlobalStreamsPerUser, limits.maxStreamsPerUser].filter { $0 > 0 }.min() ?? 0
        var free = freeStreams(push, streamsMax, tenant, store)
        if free == nil && rate.isOff { return nil }
        let columns = push.entries.columns
        let activeSince = LogStore.activeSince(now: now)
        push.removeStreams { stream in
            var refusal: (reason: RejectionReason, error: APIError)?
            let bytes = columns.byteCount(of: stream.rows)
            if !streamRates.take(bytes, StreamKey(tenant: tenant, hash: stream.hash), rate, now: now) {
                refusal = (
                    .streamRateLimited, PushRefusal.perStreamRate(stream: stream.labels, bytesPerSecond: Int(rate.rate), bytes: bytes)
                )
            } else if let left = free, columns.timestamps[stream.rows].contains(where: { $0 >= activeSince }),
                !store.hasActiveStream(stream.labels, tenant: tenant)
            {
                if left <= 0 { refusal = (.streamLimit, PushRefusal.streamLimit(stream: stream.labels, tenant: tenant)) }
                free = left - 1
            }
            guard let refusal else { return nil }
            error = error ?? refusal.error
            onRejected(refusal.reason, stream, columns)
            return refusal
        }
        return error
    }

    /// How many new streams the tenant may have; nil when this push cannot reach the limit.
    private func freeStreams(_ push: DecodedPush, _ streamsMax: Int, _ tenant: String, _ store: LogStore) -> Int? {
        if streamsMax == 0 { return nil }
        let free = streamsMax - store.activeStreams(tenant: tenant)
        return push.entries.streams.count <= free ? nil : free
    }
}
