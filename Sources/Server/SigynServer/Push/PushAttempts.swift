import LogModel
import LogStorage
import LokiAPI
import Synchronization

/// Reports pushes to the failure record, and what they lose to ``LostEntries``.
///
/// A 429 or 503 loses nothing if the sender retries. So the rejected batches of each service are
/// remembered, and only one that is not stored in time counts as lost.
final class PushAttempts: Sendable {
    private struct Batch {
        var entries: Int
        /// The monotonic times of its rejections.
        var first: Int64
        var last: Int64
    }

    /// The rejections of one service for one reason.
    private struct Waiting {
        /// By fingerprint.
        var batches: [Int: Batch] = [:]
        var rejections = Attempts()
    }

    /// The wait for a first retry. It grows with the batch's age, as the backoff of senders does.
    private static let retryWait: Int64 = 45 * .nanosecondsPerSecond
    /// A batch that a limit still rejects at this age is stuck.
    private static let ageMax: Int64 = 120 * .nanosecondsPerSecond
    /// A service that is throttled for so long is reported, even if its retries succeed.
    private static let throttlingMax: Int64 = 900 * .nanosecondsPerSecond
    private static let throttlingGap: Int64 = 30 * .nanosecondsPerSecond
    private static let batchesMax = 64
    private static let servicesMax = 2000

    let losses: LostEntries
    private let failures: FailureRecord
    /// Each fingerprint names one batch, so a stored one is found without its service.
    private let awaited = Mutex<
        (services: [LostEntries.Key: Waiting], keys: [Int: LostEntries.Key])
    >(
        ([:], [:]))

    init(_ failures: FailureRecord) {
        self.failures = failures
        losses = LostEntries(clock: failures.clock)
    }

    func record(_ push: RejectedPush) {
        let (reason, tenant) = (push.part.reason, push.origin.tenant)
        // The limit on recorded series rejects no logs.
        if push.origin.isInternal && reason == .streamLimit { return }
        if Self.isOutage(reason) {
            let suffix = tenant.isEmpty ? "" : " (tenant \(tenant))"
            return failures.record(.push, error: reason.explanation + suffix)
        }
        if reason.status == 429 {
            failures.record(.limits(tenant), error: reason.explanation)
            // No sender retries until the quota is renewed.
            guard reason == .quota else { return }
        }
        if reason == .requestTooLarge && push.origin.dividesLargePushes { return }
        let source = Rejection.Source(push.origin, reason: nil)
        let sender = [source.credential, source.address].filter { !$0.isEmpty }.joined(
            separator: " at ")
        let detail =
            (sender.isEmpty ? "" : "The last sender was \(sender). ")
            + "See Admin › Rejected pushes"
        for (service, entries) in push.entriesByService {
            losses.record(
                LostEntries.Key(tenant: tenant, service: service, reason: reason), entries: entries,
                detail: detail)
        }
    }

    /// Remembers streams that were rejected with 429 or 503.
    func awaitRetry(
        of streams: [PushedEntries.Stream], in columns: EntryColumns, _ reason: RejectionReason,
        tenant: String
    ) {
        let now = failures.clock.monotonic()
        awaited.withLock { awaited in
            for stream in streams {
                let fingerprint = stream.fingerprint(in: columns, tenant: tenant)
                let service = LostEntries.service(of: stream.labels)
                var key =
                    awaited.keys[fingerprint]
                    ?? LostEntries.Key(tenant: tenant, service: service, reason: reason)
                if awaited.services[key] == nil && awaited.services.count >= Self.servicesMax {
                    key.service = ""
                    if awaited.services.count >= 2 * Self.servicesMax { key.tenant = "" }
                }
                var waiting = awaited.services.removeValue(forKey: key) ?? Waiting()
                waiting.rejections.fail(reason.rawValue, at: now, gapMax: Self.throttlingGap)
                if waiting.batches[fingerprint] != nil {
                    waiting.batches[fingerprint]?.last = now
                } else if waiting.batches.count < Self.batchesMax {
                    waiting.batches[fingerprint] = Batch(
                        entries: stream.rows.count, first: now, last: now)
                    awaited.keys[fingerprint] = key
                }
                awaited.services[key] = waiting
            }
        }
    }

    func stored(_ entries: PushedEntries, tenant: String) {
        failures.record(.push, error: nil)
        failures.record(.limits(tenant), error: nil)
        if awaited.withLock({ $0.keys.isEmpty }) { return }
        let stored = entries.streams.map { $0.fingerprint(in: entries.columns, tenant: tenant) }
        awaited.withLock { awaited in
            for fingerprint in stored {
                guard let key = awaited.keys.removeValue(forKey: fingerprint) else { continue }
                awaited.services[key]?.batches[fingerprint] = nil
            }
        }
    }

    /// Reports the batches that their senders have given up, those that are stuck, and long throttling.
    ///
    /// - Parameter seesRetries: false if another node may store them.
    func reportOverdue(seesRetries: Bool) {
        let now = failures.clock.monotonic()
        awaited.withLock { awaited in
            for (key, waiting) in awaited.services {
                // An outage has its own alert for as long as senders retry.
                let isLimit = !Self.isOutage(key.reason)
                let isCurrent = waiting.rejections.quietTime(at: now) <= Self.throttlingGap
                let throttlingMax = seesRetries ? Self.throttlingMax : Self.ageMax
                if isLimit && isCurrent && waiting.rejections.episode >= throttlingMax {
                    losses.record(key, entries: 0, detail: "Its pushes keep being throttled")
                }
                for (fingerprint, batch) in waiting.batches {
                    let age = batch.last - batch.first
                    let isGivenUp =
                        now - batch.last > Self.retryWait + min(age, FailureRecord.silenceMax)
                    if seesRetries && (isGivenUp || isLimit && age > Self.ageMax) {
                        losses.record(
                            key, entries: isGivenUp ? batch.entries : 0,
                            detail: "No retry has stored them")
                    }
                    guard isGivenUp else { continue }
                    awaited.services[key]?.batches[fingerprint] = nil
                    awaited.keys[fingerprint] = nil
                }
                if waiting.batches.isEmpty && !isCurrent { awaited.services[key] = nil }
            }
        }
    }

    private static func isOutage(_ reason: RejectionReason) -> Bool {
        reason == .unavailable || reason == .overloaded
    }
}

extension PushedEntries.Stream {
    /// A hash of its labels and first line. Timestamps are left out: a retry may get new ones.
    fileprivate func fingerprint(in columns: EntryColumns, tenant: String) -> Int {
        let line = rows.first.map {
            columns.lines[columns.lineRange($0)].withUnsafeBytes(KeyedHash.of)
        }
        return hash ^ tenant.hashValue ^ (line ?? 0)
    }
}
