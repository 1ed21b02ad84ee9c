import LogModel
import LogStorage
import LokiAPI
import Synchronization

/// Reports pushes to the failure record.
///
/// A limit loses nothing if the sender retries. So a sample of the rejected batches is remembered,
/// and only one that is not stored in time counts as a failure of `retries`.
final class PushAttempts: Sendable {
    private struct Batch {
        var reason: RejectionReason
        /// The monotonic times of its rejections.
        var first: Int64
        var last: Int64
    }

    /// The wait for a first retry. It grows with the batch's age, as the backoff of senders does.
    private static let retryWait: Int64 = 45 * .nanosecondsPerSecond
    /// A batch that is still rejected at this age is stuck.
    private static let ageMax: Int64 = 120 * .nanosecondsPerSecond
    private static let sampleInterval: Int64 = 2 * .nanosecondsPerSecond
    private static let batchesMax = 32
    private static let tenantsMax = 1000

    private let failures: FailureRecord
    /// By tenant and fingerprint.
    private let awaited = Mutex<[String: [Int: Batch]]>([:])

    init(_ failures: FailureRecord) { self.failures = failures }

    func record(_ push: RejectedPush) {
        let (reason, tenant) = (push.part.reason, push.origin.tenant)
        // The limit on recorded series rejects no logs.
        if push.origin.isInternal && reason == .streamLimit { return }
        if [.unavailable, .overloaded].contains(reason) {
            let suffix = tenant.isEmpty ? "" : " (tenant \(tenant))"
            return failures.record(.push, error: reason.explanation + suffix)
        }
        if tenant.isEmpty || [.invalidRequest, .blocked].contains(reason) { return }
        if [.quota, .rateLimited, .streamRateLimited, .streamLimit].contains(reason) {
            failures.record(.limits(tenant), error: reason.explanation)
        } else if [400, 413].contains(reason.status) {
            failures.record(.validation(tenant), error: reason.explanation)
        }
    }

    func awaitRetry(of fingerprint: Int, _ reason: RejectionReason, tenant: String) {
        let now = failures.clock.monotonic()
        awaited.withLock { awaited in
            guard awaited[tenant] != nil || awaited.count < Self.tenantsMax else { return }
            awaited[tenant]?[fingerprint]?.last = now
            let batches = awaited[tenant] ?? [:]
            guard batches[fingerprint] == nil && batches.count < Self.batchesMax else { return }
            if batches.values.contains(where: { now - $0.first < Self.sampleInterval }) { return }
            awaited[tenant, default: [:]][fingerprint] = Batch(
                reason: reason, first: now, last: now)
        }
    }

    func stored(_ entries: PushedEntries, tenant: String) {
        failures.record(.push, error: nil)
        failures.record(.limits(tenant), error: nil)
        failures.record(.validation(tenant), error: nil)
        guard awaited.withLock({ $0[tenant] != nil }) else { return }
        let stored = Set(entries.streams.map { $0.fingerprint(in: entries.columns) })
        awaited.withLock { $0[tenant] = $0[tenant]?.filter { !stored.contains($0.key) } }
    }

    /// Reports the batches that their senders have given up, and those that are stuck.
    func reportOverdue() {
        let now = failures.clock.monotonic()
        awaited.withLock { awaited in
            for (tenant, batches) in awaited {
                for (fingerprint, batch) in batches {
                    let age = batch.last - batch.first
                    let isGivenUp = now - batch.last > Self.retryWait + min(age, Self.ageMax)
                    guard isGivenUp || age > Self.ageMax else { continue }
                    failures.record(.retries(tenant), error: batch.reason.explanation)
                    if isGivenUp { awaited[tenant]?[fingerprint] = nil }
                }
                if batches.isEmpty { awaited[tenant] = nil }
            }
        }
    }
}

extension PushedEntries.Stream {
    /// A hash of its labels and first line. Timestamps are left out: a retry may get new ones.
    func fingerprint(in columns: EntryColumns) -> Int {
        guard let row = rows.first else { return hash }
        let checksum = columns.lines[columns.lineRange(row)].withUnsafeBytes { CRC32C.checksum($0) }
        return hash ^ Int(checksum)
    }
}
