import LogModel
import Synchronization

/// The failures of one node. Components report their attempts, and readiness, heartbeats and
/// self-alerts read them (decision 0085).
public final class FailureRecord: Sendable {
    public enum Operation: Hashable, Sendable {
        case push, wal, walDirectory, diskSpace, diskForecast, flush, backup, readiness
        /// A failure is a scheduled backup that has deleted older ones to make room.
        case backupSpace
        case maintenance(MaintenanceTask)
        /// Only in a cluster.
        case bucketRead, bucketWrite, sharedCatalog, clock, failover
        /// The pushes of a tenant, as its rate limits, stream limits and quota see them.
        case limits(String)

        /// Its failures are over when there has been none for this time.
        public var recoveryTime: Int64 {
            switch self {
            case .push, .wal, .limits: 30 * .nanosecondsPerSecond
            case .diskForecast, .failover: FailureRecord.silenceMax
            case .backupSpace: 3600 * .nanosecondsPerSecond
            default: 0
            }
        }

        public var tenant: String? {
            switch self {
            case .limits(let tenant): tenant
            default: nil
            }
        }
    }

    /// The longest pause between the retries of common agents.
    public static let silenceMax: Int64 = 300 * .nanosecondsPerSecond
    private static let entriesMax = 3000

    public let clock: WallClock
    /// Monotonic.
    public let startedAt: Int64
    private let entries = Mutex<[Operation: Attempts]>([:])

    public init(clock: WallClock) {
        self.clock = clock
        startedAt = clock.monotonic()
    }

    public subscript(operation: Operation) -> Attempts {
        entries.withLock { $0[operation] } ?? Attempts()
    }

    /// Reports the start of an attempt that counts as failing if it hangs.
    public func begin(_ operation: Operation) {
        let now = clock.monotonic()
        entries.withLock { $0[operation, default: Attempts()].runningSince = now }
    }

    /// - Parameters:
    ///   - error: nil for a success.
    ///   - start: the monotonic time at which the attempt began.
    public func record(_ operation: Operation, error: String?, since start: Int64? = nil) {
        entries.withLock { entries in
            let isNewTenant = operation.tenant != nil && entries[operation] == nil
            if isNewTenant && (error == nil || entries.count >= Self.entriesMax) { return }
            guard let error else { return entries[operation, default: Attempts()].succeed() }
            entries[operation, default: Attempts()].fail(
                error, since: start, at: clock.monotonic(), gapMax: operation.recoveryTime)
        }
    }

    /// Returns the tenants with recent failures, and forgets the others.
    public func sweepTenants() -> Set<String> {
        let now = clock.monotonic()
        return entries.withLock { entries in
            entries = entries.filter {
                $0.key.tenant == nil || $0.value.quietTime(at: now) <= Self.silenceMax
            }
            return Set(entries.keys.compactMap(\.tenant))
        }
    }
}
